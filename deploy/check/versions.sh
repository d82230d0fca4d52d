#!/usr/bin/env bash
# Checks with dpkg that each package of this source is an upgrade of those before it.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
needs dpkg git
next=$(tr -d '[:space:]' <"$root/cmd/fingerpost/next-version.txt")

# package VERSION [COMMIT TIME] prints the version that deploy/release gives the package.
package() { bash "$root/deploy/debian-version" "$1" "${2:-0123456789ab}" "${3:-1}"; }

# ascending VERSION... fails unless each version is valid and above the one before it.
ascending() {
  while [ $# -gt 1 ]; do
    dpkg --validate-version "$2"
    dpkg --compare-versions "$1" lt "$2" || fail "the package $2 is no upgrade of $1"
    shift
  done
}

check 'a development build upgrades every release'
releases=$(bash "$root/.ci/releases")
while read -r number record; do
  if knows_its_number "$record"; then
    built_as=("$(package "$number-dev")" "$(package "$number")")
  else
    # An earlier release was named after its commit, or by the builder: 1.0.0 in its manual, or its number.
    time=$(TZ=UTC git -C "$root" log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S "$record")
    built_as=("0.0~git$time.$record" 1.0.0 "$number")
  fi
  for old in "${built_as[@]}"; do ascending "$old" "$(package "$next-dev")"; done
done <<<"$releases"

check "the packages of $next are in order"
following=${next%.*}.$((${next##*.} + 1))
ascending \
  "$(package "$next-dev" ffffffffffff 1800000000)" \
  "$(package "$next-dev" 000000000000 1800000001)" \
  "$(package "$next-alpha.1")" \
  "$(package "$next-rc.1")" \
  "$(package "$next-rc.2")" \
  "$(package "$next-rc.10")" \
  "$(package "$next")" \
  "$(package "$following-dev")" \
  "$(package "$following")"
echo "the packages upgrade in order"
