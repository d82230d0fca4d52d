#!/usr/bin/env bash
# Runs container.sh and image-rocketmq.sh without a Docker engine or a registry: buildah builds the Dockerfiles from
# stand-ins for the images of golang and RocketMQ, and a stand-in for docker runs the results.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"
needs_root
needs buildah mmdebstrap unshare ip ss python3 make jq curl dpkg java mvn busybox openssl
umask 022
work=$(mktemp -d)
export TMPDIR=$work STANDIN_STATE=$work CONTAINERS_STORAGE_CONF=$work/storage.conf
trap 'buildah umount --all >/dev/null || true; rm -rf "$work"' EXIT
GOTOOLCHAIN=$(bash "$root/.ci/release-go")
export GOTOOLCHAIN
golang=docker.io/library/$(grep -o 'golang:[0-9.]*' "$root/Dockerfile")
rocketmq_version=5.5.0
rocketmq=docker.io/apache/rocketmq:$rocketmq_version

# use_storage DRIVER fails if buildah cannot mount containers with that driver here.
use_storage() {
  cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "$1"
graphroot = "$work/$1-images"
runroot = "$work/$1-run"
[storage.options.overlay]
skip_mount_home = "true"
END
  buildah mount "$(buildah from scratch)" >/dev/null && buildah rm --all >/dev/null
}

commit() { buildah commit --quiet --rm --format=docker "$@" >/dev/null; }

create_golang() {
  local container
  container=$(buildah from scratch)
  golang_standin "$(buildah mount "$container")"
  buildah config --env PATH=/usr/local/bin:/usr/bin:/bin "$container"
  commit "$container" "$golang"
}

# Like Apache's image, with this machine's JDK. Its folder belongs to the user, to show that owners are kept.
create_rocketmq() {
  local container files jdk jars home=/home/rocketmq/rocketmq
  jdk=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')
  jars=$(bash "$root/interop/lab/fetch.sh" $rocketmq_version)
  container=$(buildah from --pull-never "$golang")
  files=$(buildah mount "$container")
  mkdir -p "$files/opt/java" "$files/home/rocketmq/store"
  tar -c --dereference --ignore-failed-read --exclude=src.zip -C "$jdk" bin conf lib | tar -x -C "$files/opt/java"
  cp -r "$root/deploy/check/standins/rocketmq" "$files$home"
  cp -r "$jars" "$files$home/lib"
  cp "$(command -v busybox)" "$files/usr/bin/"
  echo 'rocketmq:x:3000:3000::/home/rocketmq:/bin/bash' >>"$files/etc/passwd"
  chown -R 3000:3000 "$files/home/rocketmq" "$files/opt/java"
  buildah config --env JAVA_HOME=/opt/java --env ROCKETMQ_HOME=$home --env PATH=/opt/java/bin:/usr/bin:/bin --user rocketmq \
    --workingdir $home/bin --volume /home/rocketmq/store --entrypoint '["env"]' --cmd 'sh mqnamesrv' "$container"
  commit "$container" $rocketmq
}

# Like the image of Apache's operator: root, busybox for all tools, and the second java of JDK 8.
create_operator() {
  local container files
  container=$(buildah from --pull-never $rocketmq)
  files=$(buildah mount "$container")
  mkdir -p "$files/busybox" "$files/opt/java/jre/bin"
  busybox --list | xargs -I TOOL ln -s /usr/bin/busybox "$files/busybox/TOOL"
  ln -sf busybox "$files/usr/bin/sh"
  cp "$files/opt/java/bin/java" "$files/opt/java/jre/bin/"
  ln -s ../lib "$files/opt/java/jre/lib"
  buildah config --env JAVA_HOME=/opt/java/jre --env PATH=/busybox --user '' "$container"
  commit "$container" localhost/operator:busybox
}

use_storage overlay || use_storage vfs # vfs works everywhere, but copies all files for each container
create_golang
create_rocketmq
create_operator
go mod download -C "$root"

# The stand-in runs often, and the shim of a version manager would take longer than Python itself.
mkdir "$work/bin"
ln -s "$(python3 -c 'import sys; print(sys.executable)')" "$work/bin/python3"
export PATH=$root/deploy/check/standins:$work/bin:$PATH
# shellcheck disable=SC2016 # expanded by the inner shell
isolated bash -c 'bash "$1/container.sh" && bash "$1/image-rocketmq.sh"' bash "$root/deploy/check"
