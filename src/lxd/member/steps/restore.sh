# Restores this member after an evacuation. The step is done when every instance that was moved away is back, and each
# one that ran before runs again.
. lib/member-state.sh

define_restore() {
  describe instances change
  required run is_run_id; run_id=$value
  state_action=restore stop_scope=
}

run_restore() { start_state_change; }

check_restore() { verify_state_change; }
