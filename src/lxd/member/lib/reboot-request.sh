# The record of a reboot request: one line, `RUN BOOT_ID UNAVAILABLE`. The last field lists the storage pools and
# networks that were unavailable before the reboot.
. lib/maintenance.sh

REBOOT_REQUEST_FILE="$MAINTENANCE_DIR/reboot"

is_boot_id() {
  case $value in *[!0-9a-f-]*) return 1 ;; esac
  [ "${#value}" = 36 ]
}

# Sets $requested_boot and $unavailable_before. Fails unless the run $run_id made the request.
load_reboot_request() {
  requested_boot='' unavailable_before=''
  [ -f "$REBOOT_REQUEST_FILE" ] && read -r requesting_run requested_boot unavailable_before <"$REBOOT_REQUEST_FILE" &&
    [ "$requesting_run" = "$run_id" ] && return 0
  requested_boot='' unavailable_before=''
  return 1
}
