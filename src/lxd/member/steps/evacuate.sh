# Evacuates this member. LXD moves or stops each instance according to its `cluster.evacuate` setting. With stop=yes, it
# stops them all instead. The request never sets `force`. The step is done when no instance runs here and each one
# that was moved runs again.
. lib/member-state.sh

define_evacuate() {
  describe instances change
  required run is_run_id; run_id=$value
  optional stop is_one_of yes; state_mode=${value:+stop}
  state_action=evacuate
}

run_evacuate() { start_state_change; }

check_evacuate() { verify_state_change; }
