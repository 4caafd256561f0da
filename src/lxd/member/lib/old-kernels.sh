# Makes room in /boot for a new kernel. apt does not check that, and a kernel that does not fit is left without an initrd.
. lib/staging-space.sh

KERNEL_IMAGE_PATTERN='^(linux-image-(unsigned-)?[0-9]|(proxmox|pve)-kernel-[0-9]|linux-image-.*zabbly)'
# The packages of one kernel release, such as its image, its modules and its headers.
KERNEL_PART_PATTERN='^(linux-|(proxmox|pve)-(kernel|headers)-|.*-(modules|kernel)-)(.*-)?[0-9]+\.[0-9]+\.[0-9]'
PURGE_COMMAND='-o APT::Get::AutomaticRemove=false purge -qy'

# has_new_kernel LINES: each line begins with NAME FROM.
has_new_kernel() { printf '%s\n' "$1" | awk '$2 == "-" { print $1 }' | grep -qE "$KERNEL_IMAGE_PATTERN"; }

# print_removals APT_ARGUMENT...: simulates a command, and prints each package that it changes.
print_removals() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  apt-get $query_options --simulate "$@" 2>/dev/null | awk '$1 ~ /^(Remv|Purg|Inst)$/ { print $2 }' | sort -u
}

# print_old_kernels [FILE]: prints the kernel packages that `apt autoremove` would remove, with FILE only those that it
# lists. It never prints a part of the running kernel, and prints nothing if another package would have to go with them.
# shellcheck disable=SC2086 # The command and the names are split on purpose.
print_old_kernels() {
  running_release=$(first_line "$PROC/sys/kernel/osrelease" | sed 's/-[a-z].*//')
  [ -n "$running_release" ] || return 0
  candidates=$(print_removals autoremove | grep -E "$KERNEL_PART_PATTERN" |
    awk -v release="-$running_release-" '!index($0 "-", release)')
  [ $# = 0 ] || candidates=$(echo "$candidates" | grep -xFf "$1")
  if [ -n "$candidates" ] && [ "$(print_removals $PURGE_COMMAND $candidates)" = "$candidates" ]; then echo "$candidates"; fi
}

# print_boot_bytes RELEASE
print_boot_bytes() { stat -c %s "$ROOT"/boot/*"-$1" 2>/dev/null | awk '{ sum += $1 } END { printf "%.0f", sum }'; }

# require_boot_space OLD_KERNELS: the files of the running kernel are the estimate for a new one.
require_boot_space() {
  needed_bytes=$(print_boot_bytes "$(first_line "$PROC/sys/kernel/osrelease")")
  for old_release in $(echo "$1" | grep -E "$KERNEL_IMAGE_PATTERN" | sed -E 's/^[a-z-]*//; s/-(un)?signed$//' | sort -u); do
    needed_bytes=$((needed_bytes - $(print_boot_bytes "$old_release")))
  done
  [ "$needed_bytes" -le 0 ] || require_staging_space "$ROOT/boot" "$needed_bytes" /boot boot-full
}
