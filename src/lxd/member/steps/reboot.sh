# Reboots this host, provided that it is evacuated, runs no instance, and still has the boot ID that the plan saw. The
# ID changes with every boot, so the same call can never reboot a host twice. The step is done once the ID differs.
# Without `boot`, it is the boot in which this run first requested the reboot.
. lib/inhibitors.sh
. lib/reboot-request.sh
. lib/resources.sh

define_reboot() {
  describe reboot change
  required run is_run_id; run_id=$value
  optional boot is_boot_id; planned_boot=$value
}

# Sets $current_boot, and $planned_boot if the call has none.
read_current_boot() {
  current_boot=$(first_line "$PROC/sys/kernel/random/boot_id")
  load_reboot_request
  planned_boot=${planned_boot:-${requested_boot:-$current_boot}} value=$current_boot
  is_boot_id
}

is_reboot_under_way() {
  load_reboot_request && [ "$requested_boot" = "$planned_boot" ] && return 0
  [ "$(timeout -k 1 5 systemctl is-system-running 2>/dev/null)" = stopping ]
}

run_reboot() {
  read_current_boot || refused reason=boot-id
  [ "$current_boot" = "$planned_boot" ] || already "boot=$current_boot"
  open_maintenance_dir
  flock -w 30 9 || refused reason=maintenance-running
  is_reboot_under_way && waiting reason=rebooting
  read_own_member || refused reason=not-serving
  [ "$is_evacuated" = yes ] || refused reason=not-evacuated
  list_running_here || refused reason=no-answer
  [ -z "$running_here" ] || refused reason=still-running "$(print_label_value running "$running_here")"
  percent_encode_hex "$own_name_hex"
  find_unavailable_resources "$percent_encoded" || refused reason=no-answer

  inhibitors=$(print_inhibitors) || refused reason=inhibitors-unread
  [ -z "$inhibitors" ] || refused reason=inhibited
  echo "$run_id $planned_boot $unavailable" >"$REBOOT_REQUEST_FILE" && sync "$REBOOT_REQUEST_FILE" || failed reason=write
  # The path is absolute, so that a simulated member can never reach the systemctl of the machine that simulates it.
  reboot_output=$(timeout -k 1 30 "$ROOT/bin/systemctl" --no-block reboot 2>&1 9<&-)
  case $? in
    # systemd declined the request, for example because of an inhibitor lock, or systemctl could not be started.
    1 | 126 | 127)
      rm -f "$REBOOT_REQUEST_FILE"
      is_reboot_under_way || failed reason=systemctl-reboot "$(print_error_values "$reboot_output")"
      ;;
  esac
  waiting reason=rebooting
}

check_reboot() {
  read_current_boot || cannot_tell reason=boot-id
  [ "$current_boot" = "$planned_boot" ] || finish_done "boot=$current_boot"
  is_reboot_under_way && cannot_tell reason=rebooting
  not_done
}
