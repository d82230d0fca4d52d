#!/usr/bin/env bash
# Real RocketMQ brokers, clients and admin tools of four versions against this server. Needs a JDK, Maven (the first
# time), Go, curl, Node.js 20.10 and Python 3.9 or later.
#   interop/run.sh [ARGS of scenarios/run.py]     INTEROP_SET=full (all of it), ci (a part, with 4.9.7 and 5.5.0), short (messages,
#                                                 REST and the websocket) or compatibility (other versions and clients)
# The last line is "N passed, N failed"; exit status 1 on a failure.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
. "$root/interop/tools.sh"
need java javac mvn go python3 node curl
scratch
build_server
python3 "$root/interop/scenarios/run.py" --fingerpost "$server" --set "${INTEROP_SET:-full}" "$@"
