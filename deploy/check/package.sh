#!/usr/bin/env bash
# Installs the archive and the Debian package with the lines of docs/install.md, and upgrades from each
# release. It changes the system, so only debian.sh and the rehearsal run it, as a user who may sudo.
# shellcheck source=lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
cp -r "$root/dist" ~/dist
cd ~/dist
settings=/etc/fingerpost/fingerpost.properties
api=http://127.0.0.1:8876/api/v1
version=$(manual_version)
package=./fingerpost_${version}_$(dpkg --print-architecture).deb

purge() {
  sudo apt-get -qqy purge fingerpost </dev/null >/dev/null
  if [ -e /etc/fingerpost ] || id fingerpost 2>/dev/null; then fail "purge left settings or the user"; fi
}

check 'the Debian package, as the manual installs it'
follow debian
commit=$(fingerpost version | grep -oP '\(\K[0-9a-f]+')
follow service-token
register_and_look_up
fingerpost ui | contains 'http://127.0.0.1:8876/ui/#/\?signin='

check 'a command without sudo says so'
refused 'runs as user reader, and /etc/fingerpost belongs to root:fingerpost .* with sudo' fingerpost health -c $settings

check 'a file that root creates later can be read by the server'
sudo sh -c 'umask 027 && touch /etc/fingerpost/users'
sudo -u fingerpost cat /etc/fingerpost/users

check 'the cure for a file that the server cannot read works as printed'
sudo systemctl stop fingerpost
sudo chmod 600 /etc/fingerpost/tokens
message=$(refused 'runs as user fingerpost, and /etc/fingerpost/tokens belongs to root:fingerpost with mode 0600' \
  sudo -u fingerpost fingerpost serve -c $settings)
echo "$message"
sudo sh -c "${message##*Run as root: }"
sudo systemctl start fingerpost
register_and_look_up

check 'remove keeps the settings, purge deletes them'
sudo apt-get -qqy remove fingerpost </dev/null >/dev/null
sudo cat $settings | contains '^auth.tokensFile='
purge

for old in released/*.deb; do
  check "an unattended upgrade from $old"
  sudo apt-get -qqy install "./$old" </dev/null >/dev/null
  ready
  admin="Authorization: Bearer $(sudo cat /var/lib/fingerpost/admin-token)"
  curl -fsS -o /dev/null -X PATCH $api/config -H "$admin" -H 'Content-Type: application/merge-patch+json' -d '{"orderMessageEnable":"true"}'
  curl -fsS -o /dev/null -X PUT $api/kv/shop/city -H "$admin" -H 'Content-Type: application/json' -d '{"value":"Hangzhou"}'
  before=$(sudo cat $settings)
  contains '^orderMessageEnable *= *true' <<<"$before"

  sudo apt-get -qqy install "$package" </dev/null >/dev/null # a downgrade would fail, and so would a prompt
  ready
  [ "$(sudo cat $settings)" = "$before" ] || fail "the upgrade changed the settings"
  curl -fsS $api/version | contains "\"version\": ?\"$version\", ?\"commit\": ?\"$commit\""
  curl -fsS -H "$admin" $api/kv/shop/city | contains Hangzhou
  sudo -u fingerpost cat /etc/fingerpost/console.properties | contains '^dataDir='
  purge
done

check 'the archive, as the manual installs it'
follow archive
follow service-token
register_and_look_up
sudo systemctl disable --now fingerpost
echo "the archive and the package work as the manual says"
