#!/bin/sh
# Names a member, and enables its daemon.
# usage: first-boot.sh DISK MEMBER PRODUCT
set -eu
cd "$1"
member=$2 product=$3

enable() { ln -s "/usr/lib/systemd/system/$2" "etc/systemd/system/$1.wants/"; } # TARGET UNIT

mkdir var/lib/lab
echo "$member" > etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$member" > etc/hosts
enable sockets.target "$product.socket"
[ "$product" = lxd ] && enable multi-user.target lxd-containers.service || enable multi-user.target incus-startup.service
