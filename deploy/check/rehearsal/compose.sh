#!/usr/bin/env bash
# Starts both Compose files with the lines of the manual, in the guest of the rehearsal.
# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
cd "$root"
programs=$(mktemp -d)
tar -xzf "dist/fingerpost_$(manual_version)_linux_amd64.tar.gz" --strip-components=1 -C "$programs"
PATH=$PATH:$programs
compose=(docker compose -f deploy/compose/compose.yaml)
declare -A ports=([ns1]=8876 [ns2]=8877 [ns3]=8878 [console]=8879)

# shows PATTERN URL succeeds if the response matches.
shows() { curl -fsS "$2" | contains "$1"; }

check 'three nodes, a broker, the console and Prometheus'
follow compose-up
for port in "${ports[@]}"; do await shows broker-a "http://127.0.0.1:$port/api/v1/brokers"; done
follow compose-brokers
await fingerpost check -n 127.0.0.1:9876 TBW102
await curl -fsS http://127.0.0.1:8876/healthz
fingerpost status
await shows '"4"' 'http://127.0.0.1:9090/api/v1/query?query=sum(up)'
[ "$("${compose[@]}" ps --status running --quiet | wc -l)" = 7 ] || fail "a service is down: $("${compose[@]}" ps --all)"
if ss -Hltn | awk '{ print $4 }' | grep -v '^127\.0\.0\.'; then fail 'these ports are open to the network'; fi

check 'each link signs in as printed'
for service in "${!ports[@]}"; do
  link=$("${compose[@]}" exec -T "$service" /fingerpost ui --timeout 5m)
  curl -fsS "${link%%/ui/*}/api/v1/session" --json "{\"link\": \"${link##*signin=}\"}" | contains '"role": ?"admin"'
done

check 'a draining node leaves its address list'
list=http://$(docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' fingerpost-ns2-1):8080/rocketmq/nsaddr
shows '^ns1:9876;ns2:9876;ns3:9876$' "$list"
"${compose[@]}" exec -T ns2 /fingerpost drain --no-wait --timeout 5m >/dev/null
shows '^ns1:9876;ns3:9876$' "$list"

check 'each node exits with 0 at docker stop, with a broker connected'
for service in ns3 ns2 ns1; do
  "${compose[@]}" stop "$service"
  status=$(docker wait "fingerpost-$service-1")
  [ "$status" = 0 ] || fail "$service exited with $status: $("${compose[@]}" logs --tail 10 "$service")"
done
follow compose-down

check "Docker builds RocketMQ's image with Fingerpost inside, and one container runs both roles"
make --assume-old=image rocketmq-image VERSION=dev BASE=apache/rocketmq:5.5.0
docker run -d --name both -e JAVA_OPT_EXT=-Xmx512m fingerpost-rocketmq:5.5.0 sh -c \
  'java -Duser.home=/home/rocketmq org.apache.rocketmq.namesrv.NamesrvStartup & sh mqbroker -n localhost:9876'
await docker exec both /fingerpost route TBW102
docker exec both id -u | contains '^3000$'
docker rm --force both

check 'two brokers behind NAT'
follow nat-up
await shows 'broker-a.*broker-b' http://127.0.0.1:8876/api/v1/topics/TBW102/route
await fingerpost check -n 127.0.0.1:9877 TBW102
follow nat-check
echo "both Compose files work as the manual says"
