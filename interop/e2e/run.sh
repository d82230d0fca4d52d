#!/usr/bin/env bash
# The dashboard in a real browser: unit tests of its modules, then every view against the
# real program. Needs Node 20 and Chromium; builds the program unless FINGERPOST names one.
# nginx.test.mjs also needs nginx, openssl, curl, and Python with urllib3; haproxy.test.mjs needs HAProxy and openssl.
#   run.sh                   everything
#   run.sh live.test.mjs     one file
# The last line is "N passed, N failed". Without Chromium the browser's part is skipped,
# loudly, and that is a failure where CI=true.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
root=$(cd ../.. && pwd)

if [ -z "${FINGERPOST:-}" ]; then
  made=$(mktemp -d)
  trap 'rm -rf "$made"' EXIT
  (cd "$root" && CGO_ENABLED=0 go build -trimpath -o "$made/fingerpost" ./cmd/fingerpost)
  export FINGERPOST=$made/fingerpost
fi
npm ci --no-audit --no-fund --loglevel=error

files=("$@")
if [ $# -eq 0 ]; then
  files=(unit/*.test.mjs *.test.mjs)
fi
skipped=0
export CHROMIUM=${CHROMIUM:-$(command -v chromium || command -v chromium-browser || command -v google-chrome || true)}
if [ -z "$CHROMIUM" ]; then
  echo "e2e: SKIPPED the tests in a browser: Chromium is not installed (Debian: apt-get install chromium)" >&2
  files=(unit/*.test.mjs)
  skipped=1
fi

bash "$root/.ci/loopback-only" node --version # ends the script if there are no network namespaces
out=$(mktemp -d)
export root out

# run_file FILE prints the report of a file when it ends. Each file has its own network, where no other
# takes the port of a server that restarts. Every wait has a time limit; a test that hangs in another
# way is stopped after twenty minutes.
run_file() {
  local report=$out/${1//\//-} status=0
  bash "$root/.ci/loopback-only" node --test --test-timeout=1200000 --test-reporter=spec --test-reporter-destination=stdout \
    --test-reporter=tap --test-reporter-destination="$report.tap" "$1" >"$report.log" 2>&1 || status=1
  flock "$out" cat "$report.log"
  return $status
}
export -f run_file

# Two files run at a time, the longest first. Those that depend on timing run alone.
together=() alone=()
for file in "${files[@]}"; do
  case $file in
    keyboard.test.mjs | scale.test.mjs | trouble.test.mjs) alone+=("$file") ;;
    views.test.mjs) together=("$file" "${together[@]}") ;;
    *) together+=("$file") ;;
  esac
done
status=0
printf '%s\n' "${together[@]}" | xargs -r -P 2 -n 1 bash -c 'run_file "$1"' bash || status=1
for file in "${alone[@]}"; do run_file "$file" || status=1; done
passed=$(awk '/^# pass/ { n += $3 } END { print n + 0 }' "$out"/*.tap)
failed=$(awk '/^# (fail|cancelled)/ { n += $3 } END { print n + 0 }' "$out"/*.tap)
rm -rf "$out"
[ "$status" -eq 0 ] || [ "${failed:-0}" -gt 0 ] || failed=1
if [ "$skipped" -eq 1 ] && [ "${CI:-}" = true ]; then
  failed=$((${failed:-0} + 1))
fi
echo "${passed:-0} passed, ${failed:-1} failed"
[ "${failed:-1}" -eq 0 ]
