#!/bin/bash
# The hardware of the member that boots from its disk: runs QEMU with its BIOS, and starts it again when the power returns.
# usage: hardware.sh ROOT LAB-DIRECTORY CACHE MEMBER TAP ADDRESS
set -u
lab=$2 member=$4 tap=$5 address=$6
# The features that are turned off are slow to emulate.
cpu=max,la57=off,erms=off,fsrm=off,smap=off
while :; do
  bash "$(dirname "$0")/../emulated/native.sh" "$1" "$2" "$3" qemu-system-x86_64 -nodefaults -display none \
    -accel tcg,tb-size=768 -M q35 -cpu "$cpu" -smp 1 -m 2048 -smbios "type=1,serial=ADDRESS=$address" \
    -drive "file=/mnt/$member/disk.qcow2,if=virtio,cache=unsafe" \
    -netdev "tap,id=cluster,ifname=$tap,script=no,downscript=no" \
    -device "virtio-net-pci,netdev=cluster,romfile=,mac=52:54:00:00:00:0${member#m}" \
    -chardev "file,id=console,path=/mnt/$member/journal,append=on" -serial chardev:console
  read -r _ < "$lab/$member/power"
done
