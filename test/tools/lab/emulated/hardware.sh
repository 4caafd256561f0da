#!/bin/bash
# An emulated member's hardware: runs QEMU, and starts it again when the power returns. The first start resumes the saved memory, if any.
# usage: hardware.sh ROOT LAB-DIRECTORY CACHE MEMBER TAP [SAVED-MEMORY]
set -u
lab=$2 member=$4 tap=$5 memory=${6:-}
# The CPU includes AMD's SVM, which gives the guest a /dev/kvm. The features and kernel options that are turned off are slow to emulate.
cpu=max,la57=off,erms=off,fsrm=off,smap=off
options="console=ttyS0 quiet net.ifnames=0 systemd.hostname=$member lab.product=$(cat "$lab/packaging") systemd.show_status=0 tsc=reliable
  mitigations=off nokaslr nowatchdog init_on_alloc=0 hardened_usercopy=off cryptomgr.notests lsm=capability,apparmor"
while :; do
  bash "$(dirname "$0")/native.sh" "$1" "$2" "$3" qemu-system-x86_64 -nodefaults -display none \
    -accel tcg,tb-size=768 -M q35 -cpu "$cpu" -smp 1 -m 2560 -kernel /mnt/image/vmlinuz -initrd /mnt/image/initrd \
    -append "${options//$'\n'/}" \
    -drive "file=/mnt/$member/disk.qcow2,if=virtio,cache=unsafe" \
    -netdev "tap,id=cluster,ifname=$tap,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cluster,romfile=,mac=52:54:00:00:00:0${member#m}" \
    -netdev "tap,id=uplink,ifname=${tap}u,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=uplink,romfile=,mac=52:54:00:00:01:0${member#m}" \
    -chardev "file,id=console,path=/mnt/$member/journal,append=on" -serial chardev:console \
    -qmp "unix:/mnt/$member/qmp,server=on,wait=off" ${memory:+-incoming "file:$memory"}
  memory=
  read -r _ < "$lab/$member/power"
done
