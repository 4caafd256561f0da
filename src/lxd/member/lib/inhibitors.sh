# The programs that block a shutdown, such as apt during an upgrade. systemd before 257 does not enforce that for root.

# Prints the command name of each. A host without logind has none. The path is absolute, so that a simulated member never
# asks the machine that simulates it. Fails if logind does not answer in time.
print_inhibitors() {
  [ -x "$ROOT/usr/bin/systemd-inhibit" ] || return 0
  inhibitor_list=$(timeout -k 1 5 "$ROOT/usr/bin/systemd-inhibit" --list --no-pager --no-legend 2>/dev/null </dev/null)
  case $? in 124 | 125 | 137) return 124 ;; esac
  # The columns are WHO, UID, USER, PID, COMM, WHAT, WHY and MODE. WHO and WHY can contain spaces.
  printf '%s\n' "$inhibitor_list" | awk '
    $NF ~ /^block/ { for (i = 6; i < NF; i++) if ($i ~ /(^|:)shutdown(:|$)/ && $(i - 2) ~ /^[0-9]+$/) { print $(i - 1); break } }'
}
