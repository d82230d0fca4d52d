#!/usr/bin/env bash
# Checks the GitHub workflow with actionlint, its versions of Go, and which tag it publishes as the latest.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$work" init --quiet
git -C "$work" -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit --quiet --allow-empty -m Start

# latest_after TAG WANT adds a tag, and fails unless WANT is then the latest.
latest_after() {
  local got
  git -C "$work" update-ref "refs/tags/$1" HEAD
  got=$(cd "$work" && bash "$root/.ci/latest-tag")
  [ "$got" = "$2" ] || fail "after $1 the latest tag is '$got', want '$2'"
}

latest_after v0.9.0-rc.1 ''
latest_after v0.9.0 v0.9.0
latest_after v0.10.0-rc.1 v0.9.0
latest_after v0.10.0 v0.10.0
latest_after v0.9.1 v0.10.0
latest_after v0.10.1 v0.10.1
echo "only the highest release is the latest"

workflow=$root/.github/workflows/ci.yml
contains "GO_OLDEST: \"$(grep -oP '^go \K\d+\.\d+' "$root/go.mod")\"" <"$workflow"
contains "GO_RELEASE: \"$(grep -oP 'golang:\K[0-9.]+' "$root/Dockerfile")\"" <"$workflow"
echo "the workflow has the Go of go.mod and that of the Dockerfile"

conda_tools
actionlint "$root"/.github/workflows/*.yml
echo "actionlint accepts the workflow"
