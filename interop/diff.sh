#!/usr/bin/env bash
# Sends the same requests to the Java NameServer 5.5.0 and to this server and compares the
# responses; then replays the recorded frames. Needs a JDK, Maven (the first time), Go and
# Python 3.9 or later. DIFF_SET is full or ci (shorter, and always the same requests), DIFF_SEED
# replaces the random seed.
# The last line is "N passed, N failed"; the exit status is 1 after a failure.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$root/interop/tools.sh"
need java mvn go python3
scratch
build_server
(cd "$root/interop/nsdiff" && GOWORK=off go test -count=1 .) ||
  { echo "fix interop/nsdiff first: while its own tests fail, it may overlook differences" >&2; exit 1; }
(cd "$root/interop/nsdiff" && GOWORK=off go build -o "$work/nsdiff" .)
jars=$(bash "$root/interop/lab/fetch.sh" 5.5.0)
export NSDIFF_JARS=$jars NSDIFF_SERVER=$server

settings='printf "listenPort={port}\nbindAddress=127.0.0.1\nkvConfigPath={dir}/kv.json\n" > {dir}/ns.conf'
java_server=$settings'; exec java -XX:+UseSerialGC -XX:-OmitStackTraceInFastThrow -Xms128m -Xmx512m -Duser.home={dir} -Drocketmq.home.dir={dir} -cp "$NSDIFF_JARS/*" org.apache.rocketmq.namesrv.NamesrvStartup -c {dir}/ns.conf'
our_server=$settings'; exec "$NSDIFF_SERVER" -c {dir}/ns.conf --http-listen 127.0.0.1:0 --data-dir {dir}/data'

fresh=${DIFF_SEED:-$(($(date +%s) % 1000000))}
passed=0 failed=0
# count COMMAND…: runs a command and adds the numbers of its last line.
count() {
  local out=$work/out last
  "$@" 2>&1 | tee "$out" || true
  last=$(tail -1 "$out")
  case $last in
    *" passed, "*" failed") ;;
    *) echo "no result: $*"; last="0 passed, 1 failed" ;;
  esac
  passed=$((passed + ${last%% passed*})) last=${last#*, }
  failed=$((failed + ${last%% failed*}))
}
port() { python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'; }
compare() {
  count "$work/nsdiff" -a "127.0.0.1:$(port)" -b "127.0.0.1:$(port)" -a-cmd "$java_server" -b-cmd "$our_server" "$@"
}

if [ "${DIFF_SET:-full}" = ci ]; then
  compare -scripts -seed 1 -count 100 -time 10m # always the same ones
else
  compare -scripts -seed 1 -time 4m
  echo "fresh seed: $fresh (DIFF_SEED=$fresh runs it again)"
  compare -seed "$fresh" -time 4m
fi
count python3 "$root/interop/frames/replay.py" --fingerpost "$server" --port "$(port)"
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
