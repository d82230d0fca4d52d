#!/bin/sh
# Measures Fingerpost beside the Java NameServer 5.5.0 and the raw echo on this machine, in one run: all servers of a
# size run at once, each measurement goes round them, medians are compared as ratios. Needs a JDK and, the first time,
# Maven for the jars.
#
#   compare.sh quick           start, lookups and registrations at one size, 3 rounds: some minutes
#   compare.sh full [FLAGS]    all of the following parts: about a quarter of an hour
#   compare.sh PART [FLAGS]    start, lookups, headers (of other clients), requests (the CPU time of each kind), growth (of
#                              that time), delays (of lookups by registrations, and memory), losses or idle (connections)
#   compare.sh run FLAGS...    nscompare with these flags (nscompare -h)
#
# OUT=DIR is where the JSON lines and Markdown tables go (default: a new temporary directory), PORT=28100 the first port,
# JAVA_LIB=DIR the jars if they are already somewhere.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
out=${OUT:-$(mktemp -d)}
mkdir -p "$out/bin"
(cd "$here" && go build -o "$out/bin/" ./cmd/...)
(cd "$root" && go build -o "$out/bin/fingerpost" ./cmd/fingerpost)
if [ -z "${JAVA_LIB:-}" ]; then
	bash "$root/interop/lab/fetch.sh" 5.5.0 >&2
	JAVA_LIB=${INTEROP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/nameserver-interop}/5.5.0/lib
fi
echo "results: $out"
ours="fingerpost=$out/bin/fingerpost --listen-port {port} --bind-address 127.0.0.1 --http-listen 127.0.0.1:0"
ours="$ours --kv-config-path {home}/kv.json --config-store-path {home}/ns.properties --data-dir {home}/data --log-level warn"
ours="$ours --advertise-listen 127.0.0.1:{port2} --advertise-addresses *={brokerName}"
measure() {
	name=$1
	shift
	"$out/bin/nscompare" -java-lib "$JAVA_LIB" -server "$ours" -rawecho "$out/bin/rawecho" -port "${PORT:-28100}" \
		-out "$out/$name.jsonl" "$@" | tee -a "$out/$name.md"
}
part() {
	part=$1
	shift
	case $part in
	start) set -- -sizes 3x100 -plan startup "$@" ;;
	lookups) set -- -plan route,clients -match '^route (c1 i1$|c16|c128 i1$|zone)' "$@" ;;
	headers) set -- -plan clients,miss "$@" ;;
	requests) set -- -sizes 10x5000 -plan requests -rounds 5 "$@" ;;
	growth) set -- -sizes 3x2000,3x20000,30x2000 -plan requests -match 'lookup|5.5.0$|each master|its slave' "$@" ;;
	delays) set -- -sizes 50x10000 -plan mixed -jit "${JIT:-20s}" -match 'no reg|every 5s|1000/s.*nonstop all' "$@" ;;
	losses) set -- -sizes 20x2000,50x10000 -plan reg,loss -match 'first|brokers lost' "$@" ;;
	idle) set -- -sizes 3x100 -plan idle -rounds 1 -duration "${DURATION:-10s}" -jit 0s "$@" ;;
	*)
		echo "usage: compare.sh quick|full|start|lookups|headers|requests|growth|delays|losses|idle|run [FLAGS...]" >&2
		exit 2
		;;
	esac
	if [ "$part" = lookups ] || [ "$part" = headers ]; then
		# Many short rounds, because a virtual machine's speed drifts; a long warm-up for Java's JIT compiler.
		set -- -sizes 20x2000 -rounds 11 -duration "${DURATION:-400ms}" -warmup 100ms -jit "${JIT:-25s}" -quiet-wait 1ms "$@"
	fi
	measure "$mode" -rounds 3 -duration "${DURATION:-1s}" -warmup 300ms -jit "${JIT:-6s}" -quiet-wait 500ms -echo net "$@"
}
mode=${1:-quick}
[ $# -eq 0 ] || shift
case $mode in
quick)
	measure quick -sizes 20x2000 -plan startup,route,reg -rounds 3 -duration 1s -jit 5s
	;;
full)
	for each in start lookups headers requests growth delays losses idle; do
		part "$each" "$@"
	done
	;;
run)
	measure run "$@"
	;;
*)
	part "$mode" "$@"
	;;
esac
