# Starts LXD and its sockets. The start is requested immediately, because stopped instances stay down until then. The
# step does not wait for readiness, because a starting member may wait for the others.
. lib/daemon.sh
. lib/units.sh

START_WAIT_S=15

define_start() {
  describe service change
}

# If the unit has failed, for example at systemd's start limit, it is reset and started once more.
run_start() {
  # A start has no effect on a stalled unit.
  if ! is_snap && read_unit_state && [ "$state" = stalled ]; then
    control_units stop "$SERVICE_UNIT" || failed reason=systemctl-start
  fi
  start_lxd_units || failed reason=systemctl-start
  deadline=$(($(date +%s) + START_WAIT_S)) was_reset=no
  while :; do
    read_unit_state || state=unknown
    case $state in active | activating | reloading) finish_done "state=$state" ;; stalled) failed reason=unit-failed ;; esac
    if [ "$state" = failed ] && [ "$was_reset" = no ]; then
      was_reset=yes
      timeout -k 1 5 systemctl reset-failed "$SERVICE_UNIT"
      start_lxd_units || failed reason=systemctl-start
      continue
    fi
    [ "$(date +%s)" -lt "$deadline" ] || failed reason=not-started "state=$state"
    sleep 0.2
  done
}

check_start() {
  read_unit_state || cannot_tell reason=systemctl
  case $state in active | activating | reloading) finish_done "state=$state" ;; esac
  not_done "state=$state"
}
