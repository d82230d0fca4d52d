#!/usr/bin/env bash
# Rehearses a release in a Debian guest with systemd and a Docker engine. qemu emulates it, so run nothing
# else meanwhile. The guest has no network: it runs guest.sh at boot, prints to a serial port, and powers off.
#   bash deploy/check/rehearsal/run.sh [kubernetes] [migrate] [package] [container] [compose]    in this order; by default all
# shellcheck source=../host.sh
. "$(dirname "${BASH_SOURCE[0]}")/../host.sh"
needs_root
needs mmdebstrap qemu-system-x86_64 mke2fs mvn git
[ "$(go env GOARCH)" = amd64 ] || skip "the guest needs an amd64 machine"
parts=${*:-kubernetes migrate package container compose}
for part in $parts; do
  [[ $part =~ ^(package|container|compose|migrate|kubernetes)$ ]] || fail "no part $part: there are package, container, compose, migrate and kubernetes"
done

# runs PATTERN succeeds if a chosen part matches. The guest gets only what the chosen parts need.
runs() { [[ $parts =~ $1 ]]; }

if runs '(package|compose).*migrate'; then fail 'migrate must come first: other parts leave files and servers behind'; fi

# The kubelet has a guest of its own, because it needs a network to its control plane.
if runs kubernetes; then bash "$root/deploy/check/kubelet/run.sh"; fi
parts=${parts//kubernetes/}
runs '[a-z]' || exit 0

mkdir -p "$cache"
work=$(mktemp -d "$cache/rehearsal-XXXXXX") # several GB, too much for /tmp
trap 'rm -rf "$work"' EXIT
guest=$work/guest
cd "$root" || exit

check 'the guest'
programs=systemd-sysv,dbus,udev,kmod,linux-image-cloud-amd64,sudo,curl,procps,iproute2,iptables,make,jq
if runs 'container|compose'; then programs+=,docker.io,docker-cli,docker-compose,docker-buildx; fi
if runs migrate; then programs+=,default-jre-headless,openssl,socat; fi
mmdebstrap --quiet --variant=minbase --include="$programs" trixie "$guest"
echo guest >"$guest/etc/hostname"
echo '127.0.0.1 localhost guest' >"$guest/etc/hosts"
: >"$guest/etc/resolv.conf"
chroot "$guest" groupadd --force --system docker
chroot "$guest" useradd --create-home --groups docker reader
echo 'reader ALL=(ALL) NOPASSWD: ALL' >"$guest/etc/sudoers.d/reader"
cat >"$guest/etc/systemd/system/rehearsal.service" <<END
[Unit]
After=multi-user.target docker.service
SuccessAction=poweroff-force
FailureAction=poweroff-force
[Service]
User=reader
ExecStart=bash /src/deploy/check/rehearsal/guest.sh $parts
StandardOutput=file:/dev/ttyS1
[Install]
WantedBy=multi-user.target
END
ln -s ../rehearsal.service "$guest/etc/systemd/system/multi-user.target.wants/"

check 'the source and the release files'
mkdir "$guest/src"
git ls-files -coz --exclude-standard | tar -c --ignore-failed-read --null -T - | tar -x -C "$guest/src"
release_go=$(bash .ci/release-go)
GOTOOLCHAIN=$release_go VERSION=$(manual_version) deploy/release "$guest/src/dist" linux/amd64 >/dev/null
if runs package; then copy_released_packages "$guest/src/dist/released"; fi
if runs migrate; then cp -r "$(bash interop/lab/fetch.sh 5.5.0)" "$guest/rocketmq"; fi
chmod -R a+rX "$guest/src"

check "stand-ins for other people's images"
mkdir "$guest/standins"
if runs 'container|compose'; then
  export GOTOOLCHAIN=$release_go
  goroot=$(go env GOROOT)
  golang=$work/golang
  golang_standin "$golang"
  cp -rL "$goroot" "$golang/usr/local/go"
  rm -rf "$golang"/usr/local/go/{api,test}
  go mod download
  # Another Go would download this one into the empty cache, and ask the checksum database without the module mirror.
  GOPROXY=file://$(go env GOMODCACHE)/cache/download GOMODCACHE=$work/modules "$goroot/bin/go" mod download -modcacherw
  mv "$work/modules/cache/download" "$golang/modules"
  CGO_ENABLED=0 GOCACHE=$golang/gocache go build -trimpath -buildvcs=false -o /dev/null ./cmd/fingerpost
  tar -cf "$guest/standins/golang.tar" -C "$golang" .
fi

# One root serves as RocketMQ's image, with a real broker, and as that of Prometheus, with Debian's.
if runs compose; then
  services=$work/services
  mmdebstrap --quiet --variant=essential --include=default-jre-headless,prometheus bookworm "$services"
  cp -r "$(bash interop/lab/fetch.sh 5.5.0)" "$services/rocketmq"
  install -d -o 3000 -g 3000 "$services/home/rocketmq"
  install -d -o 65534 -g 65534 "$services/prometheus"
  install deploy/check/standins/mqbroker "$services/home/rocketmq/"
  tar -cf "$guest/standins/services.tar" -C "$services" .
fi

check 'the boot'
mke2fs -q -F -t ext4 -d "$guest" "$work/disk" 16G >/dev/null
timeout 2h qemu-system-x86_64 -accel tcg -smp 2 -m 6G -nodefaults -display none -no-reboot \
  -serial "file:$work/console" -serial stdio \
  -kernel "$guest"/boot/vmlinuz-* -initrd "$guest"/boot/initrd.img-* \
  -append 'root=/dev/vda rw console=ttyS0 mitigations=off apparmor=0 panic=-1' \
  -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" </dev/null | tee "$work/output"
if ! grep -q '^the rehearsal passed' "$work/output"; then
  [ -s "$work/output" ] || tail -n 40 "$work/console"
  fail 'the rehearsal'
fi
