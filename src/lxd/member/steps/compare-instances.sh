# Prints the network state of the instances after a change. Lockstep compares it with the stored one, and repeats the call.
. lib/instance-readings.sh

define_compare_instances() {
  describe any read
}

run_compare_instances() { print_instance_readings; }

# The step changes nothing, so it is sent again if its result was lost.
check_compare_instances() { not_done; }
