#!/usr/bin/env bash
# Runs package.sh in a Debian chroot, with real apt and dpkg and a stand-in for systemctl.
#   bash deploy/check/debian.sh DIST    DIST has the files of deploy/release for the version in the manual
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
needs_root
needs mmdebstrap unshare ip
system=$(mktemp -d)
trap 'rm -rf "$system"' EXIT

unpack_debian "$system"
mkdir -p "$system/run/systemd/system" "$system/src/deploy"
install "$root/deploy/check/standins/systemctl" "$system/usr/bin/"
echo "127.0.0.1 localhost $(hostname)" >"$system/etc/hosts"
cp -r "$root/docs" "$system/src"
cp -r "$root/deploy/check" "$system/src/deploy"
cp -r "$1" "$system/src/dist"
copy_released_packages "$system/src/dist/released"
chmod -R a+rX "$system/src"
chroot "$system" useradd --create-home reader
echo 'reader ALL=(ALL) NOPASSWD: ALL' >"$system/etc/sudoers.d/reader"

# The root is mounted again because /tmp may forbid the devices and setuid programs in it.
# shellcheck disable=SC2016
isolated sh -ec '
  mount --bind "$0" "$0"
  mount -o remount,bind,dev,suid,exec "$0"
  mount -t proc proc "$0/proc"
  mount -t devpts -o newinstance devpts "$0/dev/pts"
  chroot "$0" sudo -i -u reader bash /src/deploy/check/package.sh' "$system"
