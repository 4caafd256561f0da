# Restarts or stops the timer with which this member finishes an upgrade by itself if Lockstep is gone.
. lib/apt-installer.sh
. lib/lock-file.sh
. lib/store-access.sh

# A run that has lost its lock must still be able to stop its timer.
define_upgrade_timer() {
  describe snap unlocked-change
  required installation is_installation_id; installation=$value
  required run is_run_id; run_id=$value
  required action is_one_of restart stop; timer_action=$value
}

is_locked_by_other_run() {
  read_lock_file
  [ "$lock_present" = yes ] && [ "$holder_until" -gt "$now" ] && ! is_lock_held_by "$installation" "$run_id"
}

# The snap store may have been unblocked during a pause. Packages that are already installed need no timer.
restart_upgrade_timer() {
  load_saved_settings || already
  if is_snap; then
    block_store_access
  else
    [ -e "$INSTALLER_SCRIPT" ] && [ ! -e "$SUCCESS_FILE" ] || already
    restart_installer_timer
  fi
}

stop_upgrade_timer() { if is_snap; then stop_store_units; else stop_installer_timer; fi; }

run_upgrade_timer() {
  prepare_lock_command
  # The timer is now that of the other run.
  ! is_locked_by_other_run || already reason=taken-over
  case $timer_action in
    restart) restart_upgrade_timer ;;
    stop) stop_upgrade_timer ;;
  esac || failed reason=systemctl
  finish_done
}
