#!/usr/bin/env bash
# Prints the licences and notices of the third-party code in the program, as built for GOOS and
# GOARCH. Archives, Debian packages and the image ship the output as THIRD-PARTY-LICENSES.
set -euo pipefail
shopt -s nullglob
export LC_ALL=C # the same order on every machine
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# section TITLE FILE... prints the files under a heading, and fails if there are none.
section() {
  if [ $# -lt 2 ]; then
    echo "licenses: found no licence text for $1" >&2
    exit 1
  fi
  printf '==== %s\n\n' "$1"
  cat "${@:2}"
  echo
}

format='{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{.Dir}}{{end}}{{end}}'
modules=$(go list -buildvcs=false -deps -f "$format" ./cmd/fingerpost | sort -u)
while read -r module version dir; do
  # After "go mod vendor", go list reports no directory.
  section "$module $version" "${dir:-vendor/$module}"/{LICENSE,LICENCE,COPYING,NOTICE}*
done <<<"$modules"

for file in static/vendor/LICENSE-*.txt; do
  library=${file#*/LICENSE-}
  section "${library%.txt} (dashboard)" "$file"
done
