#!/bin/sh
# Writes an initrd of the size that the kernel's package names. Like the real program, it leaves none if /boot is full.
# usage: update-initramfs [-c|-u] -k RELEASE
while [ $# -gt 1 ]; do shift; done
initrd=/boot/initrd.img-$1
echo "update-initramfs: Generating $initrd"
if ! head -c "$(cat "/lib/modules/$1/initrd-size")" /dev/zero > "$initrd.new"; then
  rm -f "$initrd.new"
  echo "update-initramfs: failed for $initrd with 1." >&2
  exit 1
fi
mv "$initrd.new" "$initrd"
