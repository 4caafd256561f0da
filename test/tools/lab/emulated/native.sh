#!/bin/bash
# Runs a program of the guests' root file system on this machine, in a PID namespace of its own. It has no /dev/kvm, so QEMU can only
# emulate. The lab's directory is its /mnt, and the cache its /media.
# usage: native.sh ROOT LAB-DIRECTORY CACHE COMMAND...
# shellcheck disable=SC2016
exec unshare --mount --propagation private --pid --fork --kill-child sh -ec '
  mount --bind -o ro "$1" "$1"
  cd "$1"
  mount --bind "$2" mnt
  mount --bind "$3" media
  shift 3
  mount -t proc proc proc
  for directory in dev run tmp var/log var/tmp; do mount -t tmpfs tmpfs "$directory"; done
  mkdir dev/net run/ceph run/ovn
  for node in null zero random urandom net/tun; do cp -a "/dev/$node" "dev/$node"; done
  exec chroot . env -i PATH=/usr/sbin:/usr/bin HOME=/tmp CEPH_CONF=/mnt/image/ceph.conf "$@"' sh "$@"
