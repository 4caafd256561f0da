# Builds and caches root file systems from Debian's packages.
# shellcheck shell=bash
MEMBER_PACKAGES=systemd,systemd-sysv,dbus,libpam-systemd,openssh-server,iproute2,procps,sudo,curl,openssl,sqlite3
# Units that would change the kernel that all members share, or that need hardware or a network.
MASKED_UNITS='systemd-sysctl.service systemd-modules-load.service systemd-binfmt.service systemd-udevd.service systemd-udevd-control.socket
  systemd-udevd-kernel.socket systemd-udev-trigger.service systemd-remount-fs.service systemd-pstore.service fstrim.timer apt-daily.timer
  apt-daily-upgrade.timer sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount sys-fs-fuse-connections.mount
  dev-hugepages.mount proc-sys-fs-binfmt_misc.automount console-getty.service getty@tty1.service getty-static.service apparmor.service'

# Prints a cache directory whose name changes with the files that it is built from.
cache_of() { # NAME FILE...
  local name=$1
  shift
  echo "$CACHE/$name-$(cat "$@" | sha256sum | cut -c1-12)"
}

# Runs BUILD with a draft directory, unless DIRECTORY exists. A concurrent lab waits for the result.
build_once() { # DIRECTORY DESCRIPTION BUILD ARGUMENT...
  local target=$1 description=$2 build=$3
  shift 3
  [ ! -d "$target" ] || return 0
  mkdir -p "$CACHE"
  (
    flock 9
    [ ! -d "$target" ] || exit 0
    echo "Building $description, which takes a few minutes once. The cache is in $CACHE."
    rm -rf --one-file-system "$target.draft"
    "$build" "$target.draft" "$@" 9>&-
    mv "$target.draft" "$target"
  ) 9> "$target.lock"
}

bootstrap() { # DIRECTORY SUITE PACKAGES [COMPONENT]
  local source
  source="$(source_of "$2") ${4:-}"
  # In its own namespaces, so that an interrupted build leaves no mount and no process.
  unshare --mount --propagation private --pid --fork --kill-child --mount-proc \
    mmdebstrap --quiet --mode=root --variant=apt --include="$3" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' "$2" "$1" "$source"
  : > "$1/etc/resolv.conf"
}

# Debian 13 with systemd, sshd and the user ops, who may use sudo.
build_member_root() { # DIRECTORY MORE_PACKAGES
  local unit
  bootstrap "$1" trixie "$MEMBER_PACKAGES,$2"
  for unit in $MASKED_UNITS; do ln -sf /dev/null "$1/etc/systemd/system/$unit"; done
  : > "$1/etc/fstab"
  : > "$1/etc/machine-id"
  echo template > "$1/etc/hostname"
  rm -f "$1"/etc/ssh/ssh_host_* "$1/var/lib/dbus/machine-id"
  chroot "$1" groupadd --system lxd
  chroot "$1" useradd --create-home --uid 1000 --password '*' --shell /bin/bash ops
  install -m 440 <(echo 'ops ALL=(ALL) NOPASSWD: ALL') "$1/etc/sudoers.d/ops"
}

# An image whose init exits when LXD shuts the container down.
build_container_image() { # FILE STATIC_BUSYBOX
  local work
  work=$(mktemp -d)
  mkdir -p "$work"/rootfs/{bin,sbin,dev,proc,sys,etc,root,tmp}
  cp "$2" "$work/rootfs/bin/busybox"
  chroot "$work/rootfs" /bin/busybox --install -s /bin
  printf '#!/bin/sh\ntrap exit PWR TERM INT\nwhile :; do sleep 3600 & wait; done\n' > "$work/rootfs/sbin/init"
  chmod +x "$work/rootfs/sbin/init"
  printf 'architecture: %s\ncreation_date: 1\n' "$(uname -m)" > "$work/metadata.yaml"
  tar -C "$work" -czf "$1" metadata.yaml rootfs
  rm -rf "$work"
}
