#!/bin/sh
# own-system.sh FOLDER CHECKOUT NODE: boots an overlay copy of the host with systemd as init and only a loopback network. Requires root.
# All changes are kept in memory and discarded when this process exits. FOLDER must be empty and remains empty on the host.
set -eu
folder=$1 checkout=$2 node=$3
if [ "${4:-}" != inside ]; then
  # systemd requires its own cgroup for the services it starts.
  groups=/sys/fs/cgroup
  [ ! -d $groups/unified ] || groups=$groups/unified
  group=$groups/$(basename "$folder")
  mkdir "$group"
  echo $$ > "$group/cgroup.procs"
  exec unshare --mount --pid --uts --ipc --cgroup --net --fork --kill-child --propagation private "$0" "$@" inside
fi

mount -t tmpfs -o mode=755 tmpfs "$folder"
mkdir "$folder/upper" "$folder/work" "$folder/root"
mount -t overlay -o "lowerdir=/,upperdir=$folder/upper,workdir=$folder/work" overlay "$folder/root"
cd "$folder/root"
mount -t proc proc proc
mount -t sysfs sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
for device in null zero full random urandom tty; do
  touch dev/$device
  mount --bind /dev/$device dev/$device
done
mkdir dev/pts dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=1777 tmpfs tmp

# The originals may be in /tmp or in a home directory, which the service cannot see.
mkdir -p opt/test/checkout
touch opt/test/node
mount --bind -o ro "$checkout" opt/test/checkout
mount --bind -o ro "$node" opt/test/node

# Do not start the host's services, or any unit that would touch its hardware or kernel.
rm -rf etc/systemd/system/*.wants
# policy-rc.d would prevent packages from starting and stopping services.
rm -f usr/sbin/policy-rc.d
: > etc/fstab
ln -sf /lib/systemd/system/basic.target etc/systemd/system/default.target
for unit in systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \
  systemd-sysctl.service systemd-modules-load.service systemd-binfmt.service systemd-remount-fs.service \
  proc-sys-fs-binfmt_misc.automount dev-hugepages.mount; do
  ln -sf /dev/null etc/systemd/system/$unit
done

mkdir -p old
pivot_root . old
umount -l /old
# Use shared propagation, as on a real host, so that services can see the credentials mounted for them.
mount --make-rshared /
ip link set lo up
exec env -i container=lockstep-test PATH="$PATH" /lib/systemd/systemd --system --log-target=null --show-status=0
