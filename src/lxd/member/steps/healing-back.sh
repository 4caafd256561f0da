# Restores cluster.healing_threshold from 0 to its value from before the run.
. lib/healing.sh

define_healing_back() {
  describe database change
  required threshold is_healing_threshold; threshold_to=$value
  threshold_from=0
}

run_healing_back() { change_healing_threshold; }

check_healing_back() { verify_healing_threshold; }
