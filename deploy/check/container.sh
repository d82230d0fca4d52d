#!/usr/bin/env bash
# Builds and runs the image with the lines of docs/install.md. image.sh runs it with a stand-in for
# docker, the rehearsal with Docker itself.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
export GOPROXY=file:///modules # in the stand-in for the golang image
version=$(manual_version)
image=fingerpost:$version
api=http://127.0.0.1:8876/api/v1

# healthy NAME waits until the image's health check passes in a container.
healthy() {
  local command
  mapfile -t command < <(docker inspect "$image" | jq -r '.[0].Config.Healthcheck.Test[]')
  [ "${command[0]:-}" = CMD ] || fail "the image has no health check that runs without a shell"
  await docker exec "$1" "${command[@]:1}"
}

# stops NAME fails unless a container exits with 0 at docker stop.
stops() {
  docker stop "$1" >/dev/null
  [ "$(docker wait "$1")" = 0 ] || fail "$1 exited with $(docker wait "$1"): $(docker logs "$1" 2>&1)"
  docker rm "$1" >/dev/null
}

check 'the image, as the manual builds and runs it'
cd "$root"
follow docker
[ -n "$FINGERPOST_TOKEN" ] || fail "the manual's line created no token"
config=$(docker inspect "$image" | jq -c '.[0].Config | [.User, (.ExposedPorts | keys), .Healthcheck.Test[2:]]')
[ "$config" = '["65532:65532",["8876/tcp","9876/tcp"],["health","--live"]]' ] || fail "the image's user, ports and health check are $config"
cd "$(mktemp -d)"
register_and_look_up
healthy ns
curl -fsS $api/version | contains "\"version\": ?\"$version\""
curl -fsS $api/version | contains "\"goVersion\": ?\"go$(grep -oP 'golang:\K[0-9.]+' "$root/Dockerfile")\\."
curl -fsS $api/version | contains "$(git -C "$root" rev-parse --short=7 HEAD 2>/dev/null || echo unknown)"
curl -fsS http://127.0.0.1:8876/ui/ | contains app.js
refused 'No route for topic' docker exec ns /fingerpost check -n 127.0.0.1:9876 Missing # over the remoting port
for file in LICENSE NOTICE THIRD-PARTY-LICENSES; do docker cp ns:/$file .; done
contains '^==== github.com/go-chi/chi' <THIRD-PARTY-LICENSES

check 'a second token works without a restart, and signs in'
FINGERPOST_TOKEN=$(docker exec ns /fingerpost token new --name second --role admin)
export FINGERPOST_TOKEN
await docker exec -e FINGERPOST_TOKEN ns /fingerpost ui
stops ns

check 'the default command, and those of the Java image'
docker run -d --name ns --read-only --cap-drop ALL "$image"
healthy ns
docker exec ns /fingerpost kv put shop city Hangzhou # finds the admin token, and writes to the volume
stops ns
for command in "$image sh mqnamesrv" "--entrypoint sh $image mqnamesrv" "--entrypoint /bin/bash $image mqnamesrv" \
  "-u 3000 --entrypoint ./mqnamesrv $image"; do
  # shellcheck disable=SC2086
  docker run -d --name ns --read-only -e FINGERPOST_HTTP_LISTEN=127.0.0.1:8877 $command
  healthy ns
  docker logs ns 2>&1 | contains 'The Name Server boot success'
  stops ns
done

check 'a tokens file of another user'
chmod 755 .
follow tokens-file
mounted=(-v ./tokens:/etc/fingerpost/tokens:ro -e FINGERPOST_AUTH_TOKENS_FILE=/etc/fingerpost/tokens)
docker run -d --name ns -p 127.0.0.1:8876:8876 "${mounted[@]}" -e FINGERPOST_HTTP_LISTEN=0.0.0.0:8876 \
  -e FINGERPOST_AUTH_ANONYMOUS_ROLE=viewer "$image"
register_and_look_up
stops ns
chmod 640 tokens
refused "runs as user 65532, and /etc/fingerpost/tokens belongs to $(id -u):$(id -g) with mode 0640.* chown 65532" \
  timeout 120 docker run --rm "${mounted[@]}" "$image"

check "the target's architecture reaches the compiler"
# Go refuses this architecture. A quiet build prints only the step that failed.
refused 'go build' docker build --build-arg GOPROXY --build-arg TARGETARCH=none "$root" >/dev/null
echo "the image works as the manual says"
