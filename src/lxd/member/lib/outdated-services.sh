# Finds the programs and libraries that the host's services have loaded. Containers and login sessions do not count.
. lib/daemon.sh

# The services whose restart no instance notices. The network, storage, the daemon and LXCFS must never be among them.
RESTARTABLE_SERVICES='ssh|cron|atd|rsyslog|syslog-ng|systemd-journald|systemd-timesyncd|chrony|ntp|ntpsec|irqbalance|smartmontools'

# Prints PID UNIT for systemd and for each process of a system service.
print_service_processes() {
  grep -sHE '^[0-9]+:(name=systemd)?:/(init\.scope$|system\.slice/.*\.service(/|$))' "$PROC"/[0-9]*/cgroup |
    awk '{ pid = $0; sub(/\/cgroup:.*/, "", pid); sub(/.*\//, "", pid) }
      match($0, /[^\/]+\.service/) { print pid, substr($0, RSTART, RLENGTH - length(".service")); next }
      { print pid, "systemd" }' | sort -u | drop_ssh_sessions
}

# Without pam_systemd, a session stays in the unit of sshd, and outlasts its restart. Only the listener is the service.
drop_ssh_sessions() {
  awk -v listener="$(print_unit_property ssh.service MainPID)" '
    $2 !~ /^sshd?@/ && ($2 != "ssh" || listener == "" || $1 == listener)'
}

# Prints UNIT PATH for each executable file that a service has mapped, followed by `(deleted)` if it was replaced.
# A process that ends meanwhile has no lines.
print_loaded_files() {
  print_service_processes | PROC=$PROC awk '{
    unit = $2; maps = ENVIRON["PROC"] "/" $1 "/maps"
    while ((getline < maps) > 0) if ($2 ~ /x/ && $6 ~ /^\/(usr|lib|bin|sbin|opt)/ && !seen[unit, $6, $7]++) print unit, $6, $7
    close(maps) }'
}

# Prints the services that still run a replaced library or program.
print_outdated_services() {
  print_loaded_files | awk '$3 == "(deleted)" { print $1 }' | sort -u
}
