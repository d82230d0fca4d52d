#!/usr/bin/env bash
# The part "kubernetes" of the rehearsal: builds the images and the guest's root, and runs walk.sh in the cluster of cluster.sh.
#   bash deploy/check/kubelet/run.sh [COMMAND...]    COMMAND replaces walk.sh, for example a shell for debugging
# shellcheck source=../host.sh
. "$(dirname "${BASH_SOURCE[0]}")/../host.sh"
here=$root/deploy/check/kubelet
[ $# -gt 0 ] || set -- bash "$here/walk.sh"
needs_root
needs mmdebstrap qemu-system-x86_64 mke2fs buildah ip openssl python3 curl make
conda_tools
conda_packages kubernetes-node=$kubernetes_version coredns
umask 022
work=$(mktemp -d "$cache/rehearsal-XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work" || exit

check "the kubelet's guest"
bootstrap guest --variant=essential \
  --include=linux-image-cloud-amd64,kmod,mount,iproute2,iptables,containerd,crun,containernetworking-plugins,busybox-static trixie
install "$(command -v kubelet)" "$(command -v kube-proxy)" guest/usr/local/bin/
install -D "$here/guest-init.sh" guest/kube/init

check 'the images'
export PATH=$root/deploy/check/standins:$PATH STANDIN_STATE=$work CONTAINERS_STORAGE_CONF=$work/storage.conf
cat >storage.conf <<END
[storage]
driver = "vfs"
graphroot = "$work/images"
runroot = "$work/run"
END

# image_of DIRECTORY NAME OPTION... makes an image from a directory, with options of "buildah config".
image_of() {
  local container
  container=$(buildah from scratch)
  cp -a "$1/." "$(buildah mount "$container")"
  buildah config "${@:3}" "$container"
  buildah commit --quiet --rm --format=docker "$container" "$2" >/dev/null
}

# push NAME:TAG stands in for a registry: the guest imports the archive when it boots.
push() { buildah push --quiet "$1" "docker-archive:guest/kube/${1%:*}.tar:registry.example.com/$1"; }

GOTOOLCHAIN=$(bash "$root/.ci/release-go")
export GOTOOLCHAIN
golang_standin golang
image_of golang "docker.io/library/$(grep -o 'golang:[0-9.]*' "$root/Dockerfile")" --env PATH=/usr/local/bin:/usr/bin:/bin
go mod download -C "$root"
GOPROXY=file:///modules isolated make -s -C "$root" image VERSION="$(manual_version)"
push "fingerpost:$(manual_version)"
install -D guest/usr/bin/busybox pause/bin/busybox
image_of pause pause:1 --user 65535 --cmd '/bin/busybox sleep 9999999'
push pause:1

isolated bash "$here/cluster.sh" "$@"
