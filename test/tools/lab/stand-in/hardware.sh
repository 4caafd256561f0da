#!/bin/bash
# Simulates one member's hardware: holds its mount, network and UTS namespaces, boots it, and boots it again after a reboot or a power cut.
# members.sh starts it inside these namespaces but outside the member's PID namespace, so it survives when the member's init is killed.
# That preserves the disk (a bind-mounted directory), /var/snap (a tmpfs, so that tests can fill it) and the network interface.
# usage: hardware.sh MEMBER-DIRECTORY CODE-DIRECTORY SIZE-OF-VAR-SNAP
set -eu
dir=$1 code=$2 size=$3 root=$1/root

[ -z "${LOCKSTEP_LAB_TOOLS:-}" ] || mount -t overlay -o "ro,lowerdir=$LOCKSTEP_LAB_TOOLS:/usr" tools /usr
hostname "$(cat "$root/etc/hostname")"
mount --bind "$root" "$root"
mount --rbind /usr "$root/opt/host/usr"
for part in lib lib32 lib64 libx32 libexec share; do
  [ ! -d "$root/usr/$part" ] || [ ! -d "/usr/$part" ] || mount --rbind "/usr/$part" "$root/usr/$part"
done
mount --rbind /sys "$root/sys"
mount -t tmpfs -o mode=755 dev "$root/dev"
for node in null zero full random urandom tty; do
  touch "$root/dev/$node"
  mount --bind "/dev/$node" "$root/dev/$node"
done
mkdir "$root/dev/pts" "$root/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
ln -s pts/ptmx "$root/dev/ptmx"
ln -s /proc/self/fd "$root/dev/fd"
mount -t tmpfs shm "$root/dev/shm"
mount -t tmpfs -o "size=$size,mode=755" var-snap "$root/var/snap"
mkdir -p "$root/var/snap/lxd/common/lxd/logs"
mount --bind "$dir" "$root/lab"
mkdir -p "$dir/member"
mount --bind "$code" "$root/lab/member"
mount -t proc proc "$root/proc"
cd "$root"
pivot_root . .old
export PATH=/opt/host/usr/sbin:/opt/host/usr/bin
cd /
umount -l /.old
ip link set lo up
# Wait for up.sh to configure eth0: sshd exits permanently if it cannot bind its address.
until [ -n "$(ip -o -4 addr show dev eth0 2> /dev/null)" ]; do sleep 0.05; done
while :; do
  ip link set eth0 up 2> /dev/null || true
  # A member has its own boot ID and load. With this machine's load, Lockstep would take it for overloaded.
  unshare --pid --fork --kill-child --mount --propagation private --mount-proc \
    sh -c 'mount -t tmpfs -o mode=755 run /run && cat /proc/sys/kernel/random/uuid > /run/boot_id &&
      echo 0.00 0.00 0.00 1/1 1 > /run/loadavg && mount --bind /run/loadavg /proc/loadavg &&
      mount --bind /run/boot_id /proc/sys/kernel/random/boot_id && exec /opt/host/usr/bin/python3 -B /lab/member/init.py' || true
  ip link set eth0 down 2> /dev/null || true
  # The member's init leaves this file when it exits for a reboot.
  if rm /lab/state/boot-again 2> /dev/null; then sleep 2; else read -r _ < /lab/power; fi
done
