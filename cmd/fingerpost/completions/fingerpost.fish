# fish completion for fingerpost: fingerpost completion fish | source
function __fingerpost_complete
    set -l words (commandline -opc) (commandline -ct)
    $words[1] __complete $words[2..-1] 2>/dev/null
end
complete -c fingerpost -a '(__fingerpost_complete)'
