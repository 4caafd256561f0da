#!/bin/bash
# Writes a line for each virtual machine's process to the serial console, every two seconds: the time, the name, the PID, and whether it
# receives a live migration. The log thus survives a power failure. It starts no process, because that is slow.
exec > /dev/ttyS0 3<> <(:)
[[ $(< /proc/cmdline) =~ lab.product=([a-z]+) ]] && product=${BASH_REMATCH[1]}
while :; do
  # QEMU stays in the daemon's control group, also if the daemon has ended.
  mapfile -t pids 2> /dev/null < "/sys/fs/cgroup/system.slice/$product.service/cgroup.procs" || pids=()
  for entry in "${pids[@]/#//proc/}"; do
    { read -r name < "$entry/comm" && [[ $name == qemu-system-* ]] && mapfile -d '' words < "$entry/cmdline"; } 2> /dev/null || continue
    [[ " ${words[*]} " =~ \ -name\ ([^ ]+) ]] || continue
    name=${BASH_REMATCH[1]}
    [[ " ${words[*]} " == *' -incoming '* ]] && start=incoming || start=cold
    echo "qemu $EPOCHSECONDS $name ${entry#/proc/} $start"
  done
  read -r -t 2 -u 3
done
