# Installs the approved updates while the instances keep running. apt may choose only among the approved versions, and
# skips a package that has since been held, pinned, removed or updated further. It runs in a unit of its own, so dpkg is
# not interrupted when Lockstep or its connection goes away. No service is restarted. Before a new kernel, it purges the
# approved old ones that apt would still autoremove.
. lib/host-updates.sh
. lib/outdated-services.sh
# ShellCheck checks this one on its own.
# shellcheck source=/dev/null
. scripts/install-updates.sh

UPDATES_LOCK_WAIT_S=120
# A package script may build ZFS for a new kernel.
UPDATES_SCRIPT_TIMEOUT_S=3000

define_install_updates() {
  describe packages change
  required run is_run_id; run_id=$value
  optional files is_run_id; staging_run=$value
  required sha256 is_sha256; approved_sha256=$value
}

# The run's own directory has these files, which outlast the staged ones.
select_update_records() {
  use_updates_dir "$UPDATES_PARENT/$UPDATES_NAME-${staging_run:-$run_id}"
  record_dir="$LOCKSTEP_DIR/$run_id"
  # NAME FROM VERSION for each package that an attempt was to install. The first attempt creates `updates-began`.
  attempted_file="$record_dir/updates-attempted"
  # The packages that an attempt was to purge.
  purged_file="$record_dir/updates-purged"
  # `running` from just before the unit starts, then apt's exit code.
  outcome_file="$record_dir/updates-outcome"
}

start_updates_installer() {
  write_installer_script "$APT_DIR/install" print_install_updates_script \
    UPDATES_COMMAND "$installer_command" \
    PURGE_COMMAND "${old_kernels:+$PURGE_COMMAND $old_kernels}" \
    OUTCOME_FILE "$outcome_file" \
    RESTART_LOG "$record_dir/updates-restarts" \
    RESTARTABLE_SERVICES "$RESTARTABLE_SERVICES" \
    REQUESTED_FILE "$record_dir/services-requested" \
    REBOOT_FLAG "$ROOT/var/run/reboot-required" \
    DAILY_LOCK "$ROOT/var/lib/apt/daily_lock" \
    SCRIPT_TIMEOUT_S "$UPDATES_SCRIPT_TIMEOUT_S" || failed reason=write
  [ -e "$record_dir/updates-began" ] || : >"$record_dir/updates-began"
  echo "$old_kernels" >>"$purged_file" || failed reason=write
  echo "$installations" >>"$attempted_file" && echo running >"$outcome_file" && sync "$outcome_file" || failed reason=write
  start_transient_unit "$UPDATES_UNIT" sh "$APT_DIR/install" 9<&- || failed reason=systemctl
}

# Prints NAME and one of these for each approved package: `installed` by this run, `present` if it already had this
# version or a later one, or `skipped`. A new dependency that is no longer needed has no line.
print_update_states() {
  # shellcheck disable=SC2016 # dpkg-query expands its own format.
  dpkg-query -W -f '${Package} ${Architecture} ${Version} ${db:Status-Status}\n' |
    awk -v native="$(dpkg --print-architecture)" -v attempted="$attempted_file" '
      FILENAME == "-" { if ($4 == "installed") version[$2 == native || $2 == "all" ? $1 : $1 ":" $2] = $3; next }
      FILENAME == attempted { is_attempted[$1] = 1; next }
      $1 in version { print $1, $2, version[$1], ($1 in is_attempted) }' - "$attempted_file" "$manifest_file" |
    while read -r package_name approved_version current_version is_attempted; do
      if [ "$current_version" = "$approved_version" ] && [ "$is_attempted" = 1 ]; then
        echo "$package_name installed"
      elif dpkg --compare-versions "$current_version" ge "$approved_version"; then
        echo "$package_name present"
      else
        echo "$package_name skipped"
      fi
    done
}

# The images come first, because the result may not have room for all names.
print_purged_packages() {
  remaining_packages=$(print_package_rows | cut -d ' ' -f 1)
  purged=$(grep . "$purged_file" 2>/dev/null | grep -vxF "$remaining_packages" | sort -u)
  echo "$purged" | grep -E "$KERNEL_IMAGE_PATTERN"
  echo "$purged" | grep -vE "$KERNEL_IMAGE_PATTERN"
}

# dpkg and ucf put the package's version beside a configuration file that they keep.
print_kept_files() {
  find "$ROOT/etc" \( -name '*.dpkg-dist' -o -name '*.ucf-dist' \) -newercc "$record_dir/updates-began" 2>/dev/null |
    sort | cut -c "$((${#ROOT} + 1))-"
}

report_installed_updates() {
  update_states=$(print_update_states) kept_files=$(print_kept_files)
  # The result has room for only a few names.
  [ -z "$kept_files" ] || printf '%s\n' "$kept_files" | sed 's/^/Kept the changed file beside /'
  # shellcheck disable=SC2046 # The values have no spaces, and `set -f` prevents wildcard expansion.
  set -f && finish_done "installed=$(echo "$update_states" | grep -c ' installed$')" \
    $(print_list_values present "$(echo "$update_states" | sed -n 's/ present$//p')") \
    $(print_list_values skipped "$(echo "$update_states" | sed -n 's/ skipped$//p')") \
    $(print_list_values removed "$(print_purged_packages)") \
    $(print_list_values kept "$kept_files")
}

await_updates_installer() {
  deadline=$(($(date +%s) + POLL_WAIT_SECONDS))
  while is_unit_busy "$UPDATES_UNIT"; do
    [ "$(date +%s)" -lt "$deadline" ] || still_pending reason=apt-running
    sleep 0.3
  done
  case $(first_line "$outcome_file") in
    0) report_installed_updates ;;
    running) failed reason=updates-interrupted ;;
  esac
  if tail -n 200 "$(print_install_log_path)" | awk '/^== / { is_full = 0 } /No space left on device/ { is_full = 1 } END { exit !is_full }'; then
    finish_with_apt_error "$(print_install_log_path)" failed reason=updates-no-space
  fi
  case $(print_apt_error "$(print_install_log_path)") in
    *dkms* | *'module build'*) finish_with_apt_error "$(print_install_log_path)" failed reason=updates-dkms ;;
  esac
  finish_with_apt_error "$(print_install_log_path)" failed reason=updates-failed
}

run_install_updates() {
  select_update_records
  lock_updates_dir || refused reason=updates-gone
  if ! is_unit_busy "$UPDATES_UNIT" && [ "$(first_line "$outcome_file")" != 0 ]; then
    await_dpkg_lock "$UPDATES_LOCK_WAIT_S" || finish_with_apt_error "$APT_LOG" refused reason=dpkg-locked
    require_approved_files
    simulate_installer updates-conflict
    [ -e "$attempted_file" ] || require_unpack_space
    old_kernels=
    if has_new_kernel "$installations"; then
      old_kernels=$(print_old_kernels "$removals_file")
      require_boot_space "$old_kernels"
    fi
    start_updates_installer
  fi
  exec 9<&-
  await_updates_installer
}

# A call that has lost its connection may still be preparing the installation.
check_install_updates() {
  select_update_records
  [ ! -d "$APT_DIR" ] || flock -n "$APT_DIR" true || cannot_tell reason=updates-busy
  [ -e "$outcome_file" ] || not_done
  await_updates_installer
}
