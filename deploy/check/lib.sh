# Shared by the scripts that try an installation. It also runs in their chroot and guest.
# shellcheck shell=bash
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
export PATH=$PATH:/usr/sbin:/sbin

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# check TITLE announces the next check.
check() { echo "-- $1 (at $SECONDS s)"; }

# contains PATTERN fails unless standard input matches the extended regular expression.
contains() {
  local text
  text=$(cat)
  grep -Eq -- "$1" <<<"$text" || fail "no match for $1 in: $text"
}

# refused PATTERN COMMAND... fails unless the command fails with a matching message, which it prints.
refused() {
  local output
  if output=$("${@:2}" 2>&1); then fail "succeeded: ${*:2}"; fi
  contains "$1" <<<"$output"
  echo "$output"
}

# await COMMAND... repeats a command until it succeeds. The limit only ends a check that hangs.
await() {
  local output deadline=$((SECONDS + ${PATIENCE:-120}))
  until output=$("$@" 2>&1); do
    [ $SECONDS -lt $deadline ] || fail "never succeeded: $*: $output"
    sleep "${POLL:-0.2}"
  done
}

# block NAME prints the lines below the comment <!-- run by deploy/check: NAME --> in the manual.
block() {
  awk -v mark="<!-- run by deploy/check: $1 -->" '
    $0 == mark { found = 1; next }
    found && /^```/ { if (inside) exit; inside = 1; next }
    inside { print }
    END { exit !inside }' "$root"/docs/*.md || fail "the manual has no block $1"
}

# manual_version prints the version that the commands in the manual build and install.
manual_version() {
  block debian | grep -oP 'fingerpost_\K[^_]+(?=_amd64\.deb)' || fail "the manual installs no package"
}

# follow NAME runs a block in this shell, as a reader who pastes it would.
follow() {
  local lines
  lines=$(block "$1")
  eval "${lines//amd64/$(dpkg --print-architecture)}"
}

# ready [PORT] waits for a server, as a reader does between two blocks.
ready() { await curl -fsS "http://127.0.0.1:${1:-8876}/readyz"; }

# register_and_look_up runs the lines with which each method of the manual ends.
register_and_look_up() {
  local output
  output=$(mktemp)
  ready
  follow register >"$output"
  contains '"queueDatas":\[\{"brokerName":"demo"' <"$output"
  follow unregister >"$output"
  curl -fsS http://127.0.0.1:8876/healthz >"$output" # nothing is left that an operator must look at
}
