#!/bin/sh
# Takes the place of a JDK's java. It starts Fingerpost for the name server's class, and Java for everything else.
# Start scripts are often edited or replaced, but all of them end here, with their final options.

# starts_name_server ARGUMENT... runs in a subshell, so that its variables do not change Java's environment.
starts_name_server() (
  class=org.apache.rocketmq.namesrv.NamesrvStartup
  while [ $# -gt 0 ]; do
    case $1 in
      "$class") return 0 ;;
      -cp | -classpath | --class-path | -p | --module-path | --upgrade-module-path | --patch-module | \
        --add-modules | --add-opens | --add-exports | --add-reads | --limit-modules | --enable-native-access)
        [ $# -gt 1 ] || return 1
        shift # the option's value
        ;;
      @*) if [ -f "${1#@}" ] && grep -qF "$class" "${1#@}"; then return 0; fi ;;
      -*) ;;
      *) return 1 ;; # another class, or a jar
    esac
    shift
  done
  return 1
)

# Either process is named java and has all arguments, because mqshutdown and health checks look for them with ps.
if starts_name_server "$@"; then
  exec /usr/lib/fingerpost/java "$@"
fi
exec '@JDK_BIN@/unwrapped/java' "$@"
