#!/bin/sh
# The first process of a real member: mounts what systemd expects from a container manager, and becomes systemd. The kernel's global
# settings are read-only, and the capabilities that would reach beyond the member's namespaces are dropped.
# usage: boot.sh MEMBER-DIRECTORY
set -eu
cd "$1/root"

mount -t proc proc proc
for path in proc/sys proc/sysrq-trigger; do [ ! -e "$path" ] || mount --bind -o ro "$path" "$path"; done
# These settings belong to the member's own network namespace, and a managed bridge needs them.
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,rw proc/sys/net
cat /proc/sys/kernel/random/uuid > "$1/boot-id"
mount --bind "$1/boot-id" proc/sys/kernel/random/boot_id
# With this machine's load, Lockstep would take the member for overloaded.
echo 0.00 0.00 0.00 1/1 1 > "$1/loadavg"
mount --bind "$1/loadavg" proc/loadavg
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup

mount -t tmpfs -o mode=755 dev dev
for node in null zero full random urandom tty fuse loop-control; do cp -a "/dev/$node" dev/; done
# Loop devices are numbered per kernel, so a member may get any of them.
for number in $(seq 0 127); do mknod -m 660 "dev/loop$number" b 7 "$number"; done
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx

hostname "$(cat etc/hostname)"
pivot_root . mnt
cd /
umount -l /mnt
mount --make-rshared /
exec setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read,-mac_admin,-wake_alarm \
  env -i container=lab /sbin/init
