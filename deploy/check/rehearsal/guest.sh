#!/usr/bin/env bash
# Runs the parts of the rehearsal in the guest of run.sh. All of them run, even after a failure.
# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
export PATIENCE=600 POLL=3 BUILDKIT_PROGRESS=quiet GOPROXY=file:///modules

# standin TAG INSTRUCTION... makes an image from the root with the JRE and Prometheus.
standin() { printf '%s\n' 'FROM services' "${@:2}" | docker build --quiet --tag "$1" - >/dev/null; }

import_golang() {
  [ -n "$(docker images --quiet golang)" ] ||
    docker import --change 'ENV PATH=/usr/local/bin:/usr/bin:/bin' /standins/golang.tar "$(grep -o 'golang:[0-9.]*' "$root/Dockerfile")"
}

import_services() {
  local images
  images=$(docker compose -f "$root/deploy/compose/compose.yaml" config --images)
  docker import /standins/services.tar services
  standin "$(grep rocketmq <<<"$images")" 'USER 3000' 'WORKDIR /home/rocketmq'
  standin "$(grep prometheus <<<"$images")" 'USER 65534' \
    'CMD ["prometheus", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]'
  # Debian has no Grafana. This stays up if Grafana's user can read the mounted files.
  standin "$(grep grafana <<<"$images")" 'USER 472' 'STOPSIGNAL SIGKILL' \
    'CMD cat /etc/grafana/provisioning/*/*.yml /var/lib/grafana/dashboards/*.json >/dev/null && sleep infinity'
}

failed=()
for part; do
  echo "==== $part (at $SECONDS s)"
  case $part in
    package) script=package.sh ;;
    container) script=container.sh && import_golang ;;
    compose) script=rehearsal/compose.sh && import_golang && import_services ;;
    migrate) script=rehearsal/migrate.sh ;;
  esac
  if ! bash "$root/deploy/check/$script" 2>&1 | cat; then # programs would animate the serial terminal
    failed+=("$part")
    sudo journalctl --no-pager --lines 20 --unit fingerpost
    # Free the ports for the next part.
    sudo systemctl stop fingerpost || true
    command -v docker >/dev/null || continue
    for container in $(docker ps --all --quiet); do
      docker logs --tail 15 "$container"
      docker rm --force "$container"
    done
  fi
done
[ ${#failed[@]} -eq 0 ] || fail "${failed[*]}"
echo "the rehearsal passed in $SECONDS s"
