#compdef fingerpost
# zsh completion for fingerpost: fingerpost completion zsh > "${fpath[1]}/_fingerpost"
_fingerpost() {
    local line about
    local -a found
    while IFS=$'\t' read -r line about; do
        found+=("${line//:/\\:}:$about")
    done < <("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)
    if (( ${#found} )); then
        _describe fingerpost found
    else
        _files
    fi
}
if [ "$funcstack[1]" = "_fingerpost" ]; then
    _fingerpost
else
    compdef _fingerpost fingerpost
fi
