# Restores this member after an evacuation. The step is done when every instance that was moved away is back, and each
# one that ran before runs again. With in-service=yes, it treats a member that a failed evacuation or restore has put back
# in service like an evacuated one, which only newer daemons accept.
. lib/member-state.sh

define_restore() {
  describe instances change
  required run is_run_id; run_id=$value
  optional in-service is_one_of yes; restores_in_service=$value
  state_action=restore stop_scope=
}

run_restore() { start_state_change; }

check_restore() { verify_state_change; }
