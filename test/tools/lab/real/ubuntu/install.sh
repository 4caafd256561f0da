#!/bin/sh
# Runs in a member's file system while its Ubuntu layer is built. Installs what an Ubuntu server has, and rebuilds some of
# Debian's packages with a higher version, so that an update runs their real maintainer scripts.
set -eu
export DEBIAN_FRONTEND=noninteractive

# rebuild SOURCE SUFFIX: writes the source's installed packages to /opt/lab/rebuilt/SOURCE_SUFFIX.
rebuild() {
  target=/opt/lab/rebuilt/$1_$2
  mkdir -p "$target"
  # shellcheck disable=SC2016 # dpkg-query expands its own format.
  for name in $(dpkg-query -W -f '${source:Package} ${Package}\n' | awk -v source="$1" '$1 == source { print $2 }'); do
    apt-get download -q -o APT::Sandbox::User=root "$name/trixie"
    dpkg-deb --raw-extract "$name"_*.deb package
    version=$(sed -n 's/^Version: //p' package/DEBIAN/control)
    sed -i "s/^Version: .*/&$2/; s/(= $version)/(= $version$2)/g" package/DEBIAN/control
    dpkg-deb -Zgzip -z1 --build package "$target"
    rm -r package "$name"_*.deb
  done
}

printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d
chmod +x /usr/sbin/policy-rc.d
apt-get update -q
apt-get install -qy --no-install-recommends netplan.io unattended-upgrades needrestart

cd /run
for source in systemd netplan.io glibc hostname sudo; do rebuild "$source" +ubuntu1; done
rebuild sudo +ubuntu2

apt-get clean
rm -rf /usr/sbin/policy-rc.d /var/lib/apt/lists/* /etc/apt/sources.list /etc/apt/sources.list.d/*
systemctl unmask apt-daily.timer apt-daily-upgrade.timer
systemctl enable apt-daily.timer apt-daily-upgrade.timer
