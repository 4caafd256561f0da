# Builds a member's root directory: a minimal /etc, a restricted /usr/bin and /usr/sbin, and the host's libraries.
# shellcheck shell=bash

# The tools on a member's PATH in addition to coreutils. These are the only ones Lockstep may use.
TOOLS='sh bash grep sed tar gzip curl sqlite3 pgrep ps sudo env flock openssl'
# What the script from `lockstep member-setup` needs in addition.
ADMIN_TOOLS='bin/getent sbin/useradd sbin/userdel sbin/groupdel sbin/runuser sbin/visudo sbin/sshd'

make_root() {
  local root=$1/root tool
  mkdir -p "$root"/{dev,proc,sys,run,tmp,root,snap/lxd,snap/bin,lab,var/snap,var/log,var/tmp,opt/host/usr,opt/lab/fake,home/ops,.old}
  mkdir -p "$root"/usr/{bin,sbin,local/bin,local/sbin,lib,libexec,share} "$root"/etc/{sudoers.d,pam.d,security,ssh}
  chmod 1777 "$root/tmp" "$root/var/tmp"
  for tool in bin sbin lib; do ln -s "usr/$tool" "$root/$tool"; done
  for tool in lib32 lib64 libx32; do
    if [ -d "/usr/$tool" ]; then
      mkdir -p "$root/usr/$tool"
      ln -s "usr/$tool" "$root/$tool"
    fi
  done
  for tool in $TOOLS $(coreutils); do
    [ ! -x "/usr/bin/$tool" ] || ln -sf "/opt/host/usr/bin/$tool" "$root/usr/bin/$tool"
  done
  ln -s /opt/host/usr/bin/mawk "$root/usr/bin/awk"
  for tool in $ADMIN_TOOLS; do ln -s "/opt/host/usr/$tool" "$root/usr/$tool"; done
  for tool in snap systemctl unsquashfs journalctl logger labctl; do ln -s /lab/member/ask.py "$root/usr/bin/$tool"; done
  make_etc "$root/etc" "$2"
  make_snap "$1"
}

coreutils() { dpkg -L coreutils 2>/dev/null | sed -nE 's,^(/usr)?/s?bin/,,p'; }

make_etc() {
  local etc=$1 member=$2 file
  printf 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\nsshd:x:100:65534::/run/sshd:/bin/false\nops:x:1000:1000:operator:/home/ops:/lab/login\n' > "$etc/passwd"
  printf 'root:x:0:\nlxd:x:101:\nsudo:x:27:\nops:x:1000:\nnogroup:x:65534:\ntty:x:5:\n' > "$etc/group"
  printf 'root:*:19000::::::\nops:*:19000::::::\nsshd:*:19000::::::\n' > "$etc/shadow"
  chmod 600 "$etc/shadow"
  echo "$member" > "$etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$member" > "$etc/hosts"
  printf 'passwd: files\ngroup: files\nshadow: files\nhosts: files\n' > "$etc/nsswitch.conf"
  printf 'ID=debian\nVERSION_ID="12"\nPRETTY_NAME="Lab member"\n' > "$etc/os-release"
  for file in sudo other sudo-i; do
    printf 'auth sufficient pam_permit.so\naccount sufficient pam_permit.so\nsession sufficient pam_permit.so\n' > "$etc/pam.d/$file"
  done
  printf 'Defaults !syslog, logfile=/lab/state/sudo.log\nDefaults secure_path="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"\nroot ALL=(ALL) ALL\n@includedir /etc/sudoers.d\n' > "$etc/sudoers"
  # sudo-rs prefers this file, and complains about settings it does not support, such as logfile.
  grep -v '^Defaults !syslog' "$etc/sudoers" > "$etc/sudoers-rs"
  echo 'ops ALL=(ALL) NOPASSWD: ALL' > "$etc/sudoers.d/ops"
  chmod 440 "$etc/sudoers" "$etc/sudoers-rs" "$etc/sudoers.d/ops"
  ln -s /lab/sshd_config "$etc/ssh/sshd_config"
  cp /etc/ld.so.cache "$etc/" 2>/dev/null || true
  # LXD's group and host name lookups must not wait for a server that members cannot reach.
  : > "$etc/resolv.conf"
}

make_snap() {
  local dir=$1 root=$1/root
  mkdir -p "$dir/commands"
  cp "$HERE"/member/commands/* "$dir/commands/"
  printf '#!/bin/sh\nexport LXD_DIR=/var/snap/lxd/common/lxd\nexec /lab/commands/run-lxd "$@"\n' > "$root/snap/bin/lxd"
  printf '#!/bin/sh\nexport LXD_DIR=/var/snap/lxd/common/lxd\n%s\nexec /opt/host/usr/bin/lxc "$@"\n' \
    '[ ! -x /snap/lxd/current/lib/lxc ] || exec /snap/lxd/current/lib/lxc "$@"' > "$root/snap/bin/lxc"
  chmod +x "$root"/snap/bin/*
  make_first_revision "$root/snap/lxd"
  cp /usr/bin/cat "$root/opt/lab/fake/lxcfs"
  cp /usr/bin/cat "$root/opt/lab/fake/lxd"
}

make_first_revision() {
  mkdir -p "$1/502/bin"
  ln -f "$LAB/store/502/lxd" "$1/502/bin/lxd"
  [ ! -d "$LAB/store/502/lib" ] || [ -d "$1/502/lib" ] || cp -al "$LAB/store/502/lib" "$1/502/"
  ln -sfn /lab/commands "$1/502/commands"
  ln -s 502 "$1/current"
}
