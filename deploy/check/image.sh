#!/usr/bin/env bash
# Runs container.sh without a Docker engine or a registry: buildah builds the Dockerfile from a stand-in
# for the golang image, and a stand-in for docker runs the result.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
needs_root
needs buildah mmdebstrap unshare ip python3 make jq curl dpkg
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export TMPDIR=$work STANDIN_STATE=$work CONTAINERS_STORAGE_CONF=$work/storage.conf
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/images"\nrunroot = "%s/run"\n' "$work" "$work" >"$CONTAINERS_STORAGE_CONF"

base=$(buildah from scratch)
golang_standin "$(buildah mount "$base")"
buildah config --env PATH=/usr/local/bin:/usr/bin:/bin "$base"
buildah commit --quiet --rm "$base" "docker.io/library/golang:$(sed -n 's/^go \([0-9]*\.[0-9]*\).*/\1/p' "$root/go.mod")" >/dev/null
go mod download -C "$root"

PATH=$root/deploy/check/standins:$PATH isolated bash "$root/deploy/check/container.sh"
