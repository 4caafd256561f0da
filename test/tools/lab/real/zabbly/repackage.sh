# Runs in a chroot that has Debian's Incus 6.0 installed and 7.0 in /opt/lab/newer. Replaces both with packages like Zabbly's.
# shellcheck shell=bash
set -euo pipefail
umask 022
HERE=$(dirname "$0")
REPOSITORY=/opt/lab/newer
LIBRARIES=/usr/lib/$(uname -m)-linux-gnu
WORK=$(mktemp -d)
# Debian's packages whose files move into incus-base.
BUNDLED=(lxcfs liblxc1t64 liblxc-common libcowsql0 libraft0)
DEPENDENCIES='attr, ca-certificates, fuse3, iproute2, libsqlite3-0, libuv1t64, nftables, rsync, squashfs-tools, uidmap, xz-utils'

format_version() { # DEBIAN_VERSION BUILD_MINUTE
  local release=${1%%-*}
  echo "1:${release%.0}-debian13-$2"
}

# Builds a package from the files in $WORK/NAME, and adds it to the repository.
pack() { # NAME VERSION DEPENDENCIES
  local root=$WORK/$1
  mkdir -p "$root/DEBIAN" "$root/opt/incus/share"
  echo "$2" > "$root/opt/incus/share/$1.version"
  cat > "$root/DEBIAN/control" << END
Package: $1
Source: incus
Version: $2
Architecture: $(dpkg --print-architecture)
Maintainer: Lockstep lab <lab@example.invalid>
Installed-Size: $(du -sk "$root" | cut -f1)
Depends: $3
Description: Incus for the Lockstep lab
END
  dpkg-deb -Zzstd -z1 --build "$root" "$REPOSITORY"
  rm -r "$root"
}

add_client() { # ROOT DEBIAN_FILES
  install -D -t "$1/opt/incus/bin" "$2/usr/bin/incus"
  install -D -t "$1/usr/bin" "$HERE/wrappers/incus"
}

add_daemon() { # ROOT DEBIAN_FILES
  install -D -t "$1/opt/incus/bin" "$2"/usr/libexec/incus/{incusd,incus-user}
  install -D -t "$1/opt/incus/lib/systemd" "$HERE/wrappers/incusd"
  install -D -m 644 -t "$1/usr/lib/systemd/system" "$HERE"/units/*
  install -D -t "$1/DEBIAN" "$HERE"/maintainer-scripts/*
  mkdir -p "$1/etc/default"
  echo 'INCUS_OPTS=' > "$1/etc/default/incus"
  echo /etc/default/incus > "$1/DEBIAN/conffiles"
}

add_bundled_files() { # ROOT
  install -t "$1/opt/incus/bin" /usr/bin/lxcfs
  cp -a -t "$1/opt/incus/lib" "$LIBRARIES"/lib{lxc,cowsql,raft}.so.* "$LIBRARIES/lxcfs/liblxcfs.so"
  # Debian's binaries look for these at fixed paths.
  cp -a --parents -t "$1" /usr/share/lxc/config /usr/share/lxcfs /usr/libexec/lxc "$LIBRARIES/lxc"
  sed -i 's,/var/lib/lxcfs,/var/lib/incus-lxcfs,g' "$1/usr/share/lxcfs/lxc.mount.hook"
}

build_release() { # DEBIAN_FILES VERSION DEPENDENCIES
  add_client "$WORK/incus-client" "$1"
  pack incus-client "$2" libc6
  add_daemon "$WORK/incus-base" "$1"
  add_bundled_files "$WORK/incus-base"
  pack incus-base "$2" "incus-client (= $2), $3"
  # Only the dependencies of these matter: members run neither virtual machines nor the web interface.
  pack incus "$2" "incus-base (= $2)"
  pack incus-extra "$2" libc6
  pack incus-ui-canonical "$2" incus
}

# systemd does not run in the chroot, so the units are enabled afterward.
replace_installed_packages() { # FILE...
  mount --bind /usr/bin/true /usr/bin/systemctl
  install <(echo 'exit 101') /usr/sbin/policy-rc.d
  dpkg --purge incus-base incus-client "${BUNDLED[@]}"
  dpkg --install "$@"
  rm -r /usr/sbin/policy-rc.d /etc/systemd/system/lxcfs.service.d
  umount /usr/bin/systemctl
  systemctl enable incus-lxcfs.service incus.socket incus-user.socket incus-startup.service
}

older=$(format_version "$(dpkg-query -W -f '${Version}' incus-base)" 202611020202)
newer=$(format_version "$(dpkg-deb -f "$REPOSITORY"/incus-base_7*.deb Version)" 202612030303)
for file in "$REPOSITORY"/incus-{base,client}_7*.deb; do dpkg-deb -x "$file" "$WORK/debian-7"; done
rm "$REPOSITORY"/{incus,qemu}*.deb

build_release / "$older" "$DEPENDENCIES"
build_release "$WORK/debian-7" "$newer" "$DEPENDENCIES, skopeo"

# As with Debian's packaging, the installed build is not offered.
mv "$REPOSITORY"/incus-{base,client}_6*.deb "$WORK"
replace_installed_packages "$WORK"/*.deb
rm -r "$WORK"
