# Restarts the services of $RESTARTABLE_SERVICES that run replaced files, or that a package of this run wanted to restart,
# and checks that each stays up. With unless-reboot=yes, it restarts none if the host needs a reboot in any case.
. lib/daemon.sh
. lib/outdated-services.sh

RESTART_TIMEOUT_S=60
# A service that fails soon after its start has another process by then, or none.
RESTART_SETTLE_S=2

define_restart_services() {
  describe packages change
  required run is_run_id; record_dir="$LOCKSTEP_DIR/$value"
  optional unless-reboot is_one_of yes; is_unless_reboot=$value
}

needs_reboot_anyway() {
  [ -e "$ROOT/var/run/reboot-required" ] || print_outdated_services | grep -qvxE "$RESTARTABLE_SERVICES"
}

# print_main_pid SERVICE: fails unless the service is running.
print_main_pid() {
  [ "$(print_unit_property "$1.service" ActiveState)" = active ] && print_unit_property "$1.service" MainPID | grep '^[1-9]'
}

# A service that an earlier attempt has left stopped runs no replaced file, so the record names it.
print_due_services() {
  { print_outdated_services; cat "$record_dir/services-requested" "$record_dir/services-restarted" 2>/dev/null; } |
    grep -xE "$RESTARTABLE_SERVICES" | sort -u
}

# systemd stops sshd before it tests the configuration, which would leave the host without a way in.
require_valid_sshd_config() {
  sshd_error=$(timeout -k 1 20 sshd -t 2>&1) && return 0
  # shellcheck disable=SC2046 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && refused reason=sshd-config $(print_error_values "$sshd_error")
}

run_restart_services() {
  if [ -n "$is_unless_reboot" ] && needs_reboot_anyway; then already; fi
  services=$(print_due_services)
  [ -n "$services" ] || already
  ! echo "$services" | grep -qx ssh || require_valid_sshd_config
  mkdir -p "$record_dir" && echo "$services" >"$record_dir/services-restarted" || failed reason=write
  started=
  for service in $services; do
    timeout -k 1 "$RESTART_TIMEOUT_S" systemctl restart "$service.service" && main_pid=$(print_main_pid "$service") ||
      failed reason=service-down "service=$service"
    started="$started $service=$main_pid"
  done
  sleep "$RESTART_SETTLE_S"
  for entry in $started; do
    [ "$(print_main_pid "${entry%=*}")" = "${entry#*=}" ] || failed reason=service-down "service=${entry%=*}"
  done
  finish_done "restarted=$(echo "$services" | paste -s -d ,)"
}

# Another restart does no harm, so the step is sent again if its result was lost.
check_restart_services() { not_done; }
