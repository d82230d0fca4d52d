#!/bin/sh
# Measures Fingerpost beside the Java NameServer 5.5.0 and the raw echo on this machine, in one run: all servers of a
# size run at once, each measurement goes round them, medians are compared as ratios. Needs a JDK and, the first time,
# Maven for the jars.
#
#   compare.sh quick           start, lookups and registrations at one size, 3 rounds: some minutes
#   compare.sh full [FLAGS]    start, memory, lookups with each header and advertised, registrations, losses, both at
#                              once and idle connections: about ten minutes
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
mode=${1:-quick}
[ $# -eq 0 ] || shift
case $mode in
quick)
	measure quick -sizes 20x2000 -plan startup,route,reg -rounds 3 -duration 1s -jit 5s
	;;
full)
	set -- -rounds 3 -duration "${DURATION:-1s}" -warmup 300ms -jit "${JIT:-6s}" -quiet-wait 500ms -echo net "$@"
	measure full "$@" -sizes 3x100 -plan startup
	# Many short rounds, because a virtual machine's speed drifts; a long warm-up for Java's JIT compiler.
	measure full "$@" -sizes 20x2000 -plan route,clients,miss -match 'c1 i1|c16|c128 i1$' \
		-rounds 11 -duration "${DURATION:-400ms}" -warmup 100ms -jit "${JIT:-25s}" -quiet-wait 1ms
	measure full "$@" -sizes 20x2000 -plan reg,loss -match 'x1|brokers lost'
	measure full "$@" -sizes 50x10000 -plan route,reg,loss,mixed \
		-match '^route c16|^register changed .* x1|brokers lost|no reg|every 5s|1000/s.*nonstop all'
	measure full "$@" -sizes 3x100 -plan idle -rounds 1 -duration "${DURATION:-10s}" -jit 0s
	;;
run)
	measure run "$@"
	;;
*)
	echo "usage: compare.sh quick|full|run FLAGS..." >&2
	exit 2
	;;
esac
