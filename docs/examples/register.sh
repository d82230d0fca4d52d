#!/bin/sh
# Keeps a broker registered at every name server until it is told to end. See README.md.
: "${TOKEN_FILE:=${XDG_STATE_HOME:-$HOME/.local/state}/fingerpost/admin-token}"
if [ -z "$TOKEN" ] && [ ! -r "$TOKEN_FILE" ]; then
  echo "cannot read $TOKEN_FILE: set TOKEN or TOKEN_FILE" >&2
  exit 1
fi
max_delay=$((${TTL:-60000} / 3000)) # seconds; no longer than between heartbeats
max_delay=$((max_delay > 15 ? 15 : max_delay < 1 ? 1 : max_delay))
place=/api/v1/brokers/${BROKER:-bridge-1}/members/0
address=${ADDRESS:-127.0.0.1:10911}
mine="?brokerAddr=$address" # another program may have registered the name since
statement='{"clusterName":"DefaultCluster","brokerAddr":"'$address'","heartbeatTimeoutMillis":'${TTL:-60000}',
  "topicConfigTable":{"Bridged":{"readQueueNums":4,"writeQueueNums":4}}}'

# ask METHOD URL [BODY] prints the answer and, after a blank, its status. The token stays
# out of the list of processes.
ask() {
  printf 'header = "Authorization: Bearer %s"\nheader = "Content-Type: application/json"\n' "${TOKEN:-$(cat "$TOKEN_FILE")}" |
    curl -gsK - -m 10 -w ' %{http_code}' -X "$1" "$2" --data-binary "${3-}"
}

# keep SERVER
keep() {
  known='' delay=1
  trap 'ask DELETE "$1$place$mine" >/dev/null; exit 0' TERM
  while :; do
    if [ -n "$known" ]; then
      answer=$(ask POST "$1$place/heartbeat$mine")
    else
      answer=$(ask PUT "$1$place" "$statement")
    fi
    code=${answer##* }
    millis=$(printf %s "$answer" | sed -n 's/.*"nextHeartbeatMillis":\([0-9][0-9]*\)[,}].*/\1/p')
    case $code/$known/$answer in
      2*) [ -n "$millis" ] && outcome=ok || outcome=retry ;;
      408/* | 429/* | 5*) outcome=retry ;;
      401/*'"urn:problem:'*) [ -n "$TOKEN" ] && outcome=refused || outcome=retry ;;
      404/yes/*'"urn:problem:'*) outcome=lost ;;
      *'"urn:problem:'*) outcome=refused ;;
      *) outcome=retry ;; # no response, or a proxy's, which can have any status
    esac
    case $outcome in
      ok)
        [ -n "$known" ] || echo "$1 registered"
        known=yes delay=1
        pause=$(awk -v m="$millis" 'BEGIN { srand(); print m / 1000 * (0.9 + rand() / 5) }')
        ;;
      lost) # forgotten, or restarted: register again
        echo "$1 has lost the registration"
        known=''
        continue
        ;;
      retry)
        echo "$1 status $code; retrying in $delay s"
        pause=$delay delay=$((delay * 2 > max_delay ? max_delay : delay * 2))
        ;;
      refused) # 409: another has the place
        echo "$1 $answer"
        [ "$code/$known" != 409/yes ] || kill -USR1 $$ # taken over: leave the other servers to the successor too
        exit 1
        ;;
    esac
    sleep "$pause" &
    wait $! # unlike sleep itself, a signal ends it
  done
}

kids=''
trap 'kill -TERM $kids' INT TERM
trap 'taken=1; kill -TERM $kids 2>/dev/null' USR1
for server in ${NAMESERVERS:-http://127.0.0.1:8876}; do
  keep "${server%/}" &
  kids="$kids $!"
done
for kid in $kids; do
  wait "$kid" || status=$? # refused, or a signal came first
done
wait
exit "${taken:-${status:-0}}"
