# Sets cluster.healing_threshold from the given value to 0 for the duration of the run.
. lib/healing.sh

define_healing_off() {
  describe database change
  required threshold is_healing_threshold; threshold_from=$value
  threshold_to=0
}

run_healing_off() { change_healing_threshold; }

check_healing_off() { verify_healing_threshold; }
