#!/bin/sh
# wrap.sh DIRECTORY runs in the base image, and creates the files that the Dockerfile lays over that image.
# It wraps every java, because a start script may choose its own JAVA_HOME, and JDK 8 has a second one in jre/bin.
set -eu
umask 022
out=$1

# mirror DIRECTORY repeats a directory and its parents below $out. COPY may apply their owners and modes to the image.
mirror() {
  [ ! -d "$out$1" ] || return 0
  mirror "$(dirname "$1")"
  mkdir "$out$1"
  chown "$(stat -c %u:%g "$1")" "$out$1"
  chmod "$(stat -c %a "$1")" "$out$1"
}

# wrap DIRECTORY replaces the java in a directory. The real one stays beside it, where it finds its libraries.
wrap() {
  mirror "$1"
  if [ ! -e "$1/java.real" ]; then # else the base already has Fingerpost inside
    cp -p "$1/java" "$out$1/java.real"
    mkdir "$out$1/unwrapped"
    ln -s ../java.real "$out$1/unwrapped/java"
  fi
  sed "s|@JDK_BIN@|$1|" "$(dirname "$0")/java.sh" >"$out$1/java"
  chmod 755 "$out$1/java"
  echo "wrapped $1/java"
}

launchers=$(find / \( -path /proc -o -path /sys -o -path /dev \) -prune -o -type f -path '*/bin/java' -print)
if [ -z "$launchers" ]; then
  echo "the base image has no bin/java: set BASE to the image that runs your Java NameServer" >&2
  exit 1
fi
mkdir "$out"
echo "$launchers" | while IFS= read -r launcher; do
  wrap "$(dirname "$launcher")"
done

mkdir -p /usr/lib/fingerpost
mirror /usr/lib/fingerpost
ln -s fingerpost "$out/usr/lib/fingerpost/java"
ln -s usr/lib/fingerpost/fingerpost "$out/fingerpost" # where the small image has the program
