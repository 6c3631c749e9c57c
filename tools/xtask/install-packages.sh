#!/bin/sh
# Installs Debian packages without starting or enabling their services, because the tests start their
# own servers. `cargo xtask setup` runs this as root, with the packages as arguments.
set -eu

policy=/usr/sbin/policy-rc.d
saved=$(mktemp -d)

# The links that start a service at boot, under systemd or SysV init.
list_boot_links() {
  find /etc/systemd/system/*.wants /etc/rc[2-5].d -type l ! -name 'K*' 2>/dev/null | sort
}

# Also runs after a failed or interrupted installation.
restore() {
  rm -f "$policy"
  if [ -e "$saved/policy" ] || [ -L "$saved/policy" ]; then mv "$saved/policy" "$policy"; fi
  list_boot_links | comm -13 "$saved/links" - | while read -r link; do
    case $link in
      /etc/rc*) mv "$link" "${link%/*}/K${link##*/S}" ;;
      *) rm "$link" && echo "   disabled ${link##*/}" ;;
    esac
  done
  rm -r "$saved"
}

list_boot_links > "$saved/links"
if [ -e "$policy" ]; then mv "$policy" "$saved/policy"; fi
trap restore EXIT
trap 'exit 130' HUP INT TERM
# Exit code 101 forbids a package's scripts to start its service.
printf '#!/bin/sh\nexit 101\n' > "$policy"
chmod 755 "$policy"

apt-get update --quiet
# An argument such as "a|b" names alternatives: the first that this distribution has is installed.
packages=
for alternatives; do
  for package in $(echo "$alternatives" | tr '|' ' '); do
    if LC_ALL=C apt-cache policy "$package" | grep -q 'Candidate: [0-9]'; then
      packages="$packages $package"
      continue 2
    fi
  done
  echo "   this distribution has no package $alternatives"
done
# shellcheck disable=SC2086 # Package names have no spaces.
DEBIAN_FRONTEND=noninteractive apt-get install --yes --quiet --no-install-recommends $packages
