#!/usr/bin/env bash
# Replaces a Java NameServer with the lines of docs/migrate.md, and goes back, in the guest of the rehearsal.
# The folder java has its units and its start script.
# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
[ "$EUID" -eq 0 ] || exec sudo --preserve-env=POLL bash "$0"
settings=/opt/namesrv/namesrv.properties
PATIENCE=1800 # two JVMs start at once
owner=rocketmq
units=(rocketmq-broker rocketmq-namesrv second-node)

clean_up() {
  [ "$1" = 0 ] || journalctl --no-pager --lines 60 "${units[@]/#/--unit=}"
  systemctl stop "${units[@]}" || true
  systemctl disable --now fingerpost || true
  if listener >/dev/null; then kill "$(listener)"; fi
  rm -f /etc/default/fingerpost
  apt-get -qqy purge fingerpost >/dev/null
}
trap 'clean_up $?' EXIT

# listener prints the ID of the process that has the node's port.
listener() { ss -Hltnp 'sport = :9876' | grep -oP 'pid=\K\d+'; }

served_by() { ps -o user:20=,comm= "$(listener)" | contains "^$owner +$1\$"; }

# run_of UNIT prints the state of a unit, and an ID that changes with each start.
run_of() { systemctl show -p ActiveState,InvocationID "$1"; }

has_restarted() { systemctl is-active "$1" && [ "$(run_of "$1")" != "$2" ]; }

# ask SCHEME CODE FIELDS sends a remoting request, and prints the response, or "closed" if the connection ends first.
ask() {
  local header="{\"code\":$2,\"flag\":0,\"opaque\":1,\"language\":\"JAVA\",\"version\":0,\"extFields\":{$3}}"
  local size lengths address=TCP:127.0.0.1:9876
  if [ "$1" = tls ]; then address=OPENSSL:127.0.0.1:9876,cafile=/opt/namesrv/server.pem,commonname=namesrv; fi
  printf -v lengths '\\x00\\x00\\x00\\x%02x' $((${#header} + 4)) ${#header}
  {
    size=$(head -c 4 | od -An -tu4 --endian=big | tr -d ' ')
    if [ -n "$size" ]; then head -c "$size" | tr -cd '[:print:]'; else echo closed; fi
    kill $! 2>/dev/null || true
  } < <(exec socat -T "$PATIENCE" -,ignoreeof "$address" < <(printf '%b%s' "$lengths" "$header"))
}

put_city() { ask "$1" 100 "\"namespace\":\"shop\",\"key\":\"city\",\"value\":\"$2\"" | contains '"code":0'; }
has_city() { ask tls 101 '"namespace":"shop","key":"city"' | contains "\"value\":\"$1\""; }
has_route() { ask tls 105 '"topic":"TBW102"' | contains broker-a; }
reaches_peer() { curl -fsS 'localhost:8877/api/v1/peers?format=text' | contains ':9886 +reachable'; }
broker_is_live() { as_java fingerpost brokers | contains 'broker-a.* live'; }

# serves PROGRAM CITY checks the node's user, certificate, routes and table, that it refuses a plain write, and that the
# broker has never stopped.
serves() {
  await served_by "$1"
  await has_route
  refused 'in: closed$' put_city plain Nowhere >/dev/null
  await has_city "$2"
  [ "$(run_of rocketmq-broker)" = "$broker_run" ] || fail 'the broker has stopped'
}

check 'Requires= passes on even an automatic restart, as the guide says'
systemd-run --quiet --unit required --property Restart=on-failure sleep infinity
systemd-run --quiet --unit requiring --property Requires=required.service --property After=required.service sleep infinity
first_run=$(run_of requiring)
systemctl kill --signal KILL required
await has_restarted requiring "$first_run"
systemctl stop required

check 'a Java node that enforces TLS, and a broker that requires it'
useradd --create-home rocketmq
cp -r "$root/deploy/check/rehearsal/java" /opt/namesrv
mv /opt/namesrv/*.service /etc/systemd/system/
echo orderMessageEnable=true >$settings
openssl req -quiet -x509 -newkey rsa:2048 -nodes -subj /CN=namesrv -keyout /opt/namesrv/server.key -out /opt/namesrv/server.pem
chown -R rocketmq: /opt/namesrv
systemctl daemon-reload
systemctl start rocketmq-broker
broker_run=$(run_of rocketmq-broker)
await put_city tls Hangzhou
serves java Hangzhou

check 'the package, and a second node that has the default HTTP port'
apt-get -qqy install "$root/dist/fingerpost_$(manual_version)_amd64.deb" </dev/null >/dev/null 2>&1
systemctl disable --now fingerpost
systemd-run --quiet --unit second-node --uid rocketmq --working-directory /opt/namesrv --service-type notify \
  --setenv 'JAVA_OPT=-Dtls.server.mode=enforcing -Dtls.config.file=tls.properties' fingerpost --listen-port 9886

check 'step 1 shows the options and the obstacles while Java runs'
follow java-options
echo 'peers=127.0.0.1:9876;127.0.0.1:9886' >>$settings
chown root /opt/namesrv/server.key
report=$(follow java-check 2>&1)
echo "$report"
for finding in 'set http.listen' 'set peers.tls' 'server.key: permission denied' 'mode +enforcing' 'orderMessageEnable +true'; do
  contains "$finding" <<<"$report"
done
chown rocketmq /opt/namesrv/server.key
printf '%s\n' http.listen=127.0.0.1:8877 peers.tls=unverified >>$settings
warnings=$(follow java-check 2>&1 >/dev/null)
[ -z "$warnings" ] || fail "$warnings"

check 'steps 2 and 3 with systemd'
systemctl show -p RequiredBy rocketmq-namesrv | contains rocketmq-broker
follow unit-loosen >/tmp/dependents
if grep '=.' /tmp/dependents; then fail 'these units would stop with the node'; fi
systemctl show -p Requires rocketmq-broker | contains local-fs.target
follow unit-replace
await broker_is_live
await reaches_peer
tr '\0' '\n' <"/proc/$(listener)/environ" | contains '-Dnote="two words"'
serves fingerpost Hangzhou
await put_city tls Suzhou

check 'a repeated step 1, a restart and a crash'
follow java-options | contains 'No Java NameServer' # and it must keep the saved options
systemctl restart rocketmq-namesrv
first_run=$(run_of rocketmq-namesrv)
systemctl kill --signal KILL rocketmq-namesrv
await has_restarted rocketmq-namesrv "$first_run"
serves fingerpost Suzhou

check 'the way back'
follow unit-back
serves java Suzhou

check 'a node that was started by hand'
systemctl stop rocketmq-namesrv
runuser -u rocketmq sh /opt/namesrv/start.sh &>/dev/null &
await served_by java
follow java-options
follow java-replace
await broker_is_live
serves fingerpost Suzhou

check "the package's service"
cat $settings >>/etc/fingerpost/fingerpost.properties
cp '/opt/namesrv/our data/namesrv/kvConfig.json' /var/lib/fingerpost/
refused 'tls.properties, which does not exist' follow java-package >/dev/null
install -m 0640 /opt/namesrv/{tls.properties,server.pem,server.key} /etc/fingerpost/
sed -Ei 's,=(tls.properties|server\.),=/etc/fingerpost/\1,' /etc/namesrv-9876.env /etc/fingerpost/tls.properties
chown fingerpost /var/lib/fingerpost/kvConfig.json
follow java-package | contains 'mode +enforcing'
follow node-stop
wait
systemctl enable --now fingerpost
await broker_is_live
owner=fingerpost
serves fingerpost Suzhou
echo 'the migration works as the manual says: the broker never stopped, and plain connections were refused'
