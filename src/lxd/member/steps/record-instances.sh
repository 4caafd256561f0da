# Prints the network state of the instances before a change, for Lockstep to store.
. lib/instance-readings.sh

define_record_instances() {
  describe any read
}

run_record_instances() { print_instance_readings; }

# The step changes nothing, so it is sent again if its result was lost.
check_record_instances() { not_done; }
