#!/bin/sh
# Moves a member's keys and databases into place, and enables its services.
# usage: first-boot.sh DISK MEMBER PRODUCT
set -eu
cd "$1"
member=$2 product=$3

enable() { # TARGET UNIT [TEMPLATE]
  mkdir -p "etc/systemd/system/$1.wants"
  ln -s "/usr/lib/systemd/system/${3:-$2}" "etc/systemd/system/$1.wants/$2"
}

mv "opt/lab/members/$member" var/lib/lab
mv var/lib/lab/etc/* etc/
mv var/lib/lab/ssh/* etc/ssh/
mv var/lib/lab/mon "var/lib/ceph/mon/ceph-$member"
mv var/lib/lab/osd "var/lib/ceph/osd/ceph-${member#m}"
rm -rf "var/lib/${product:?}"
mv "var/lib/lab/$product" var/lib/
rm -r opt/lab/members
enable sockets.target "$product.socket"
[ "$product" = lxd ] && enable multi-user.target lxd-containers.service || enable multi-user.target incus-startup.service
enable ceph-mon.target "ceph-mon@$member.service" ceph-mon@.service
enable ceph-osd.target "ceph-osd@${member#m}.service" ceph-osd@.service
