# Keeps automatic healing away from members that come back after an outage. If healing is enabled, the patch file dates
# their heartbeats five minutes ahead, until their first real one.
#
# With mode=cleanup, it removes the patch file again.
#
#   rows=ID,...   their rows in the nodes table. By default, all rows
. lib/start-patch.sh

define_defer_healing() {
  describe service change
  required run is_run_id; run_id=$value
  optional rows is_list_of 1000 is_integer 1 999999999; returning_rows=$value
  select_patch_files "$run_id"
}

run_defer_healing() {
  if [ "$MODE" = cleanup ]; then
    is_own_patch || already
    rm -f "$patch_file" || failed reason=remove
    finish_done
  fi
  if is_own_patch || has_lockout_patch; then already; fi
  require_replaceable_patch
  install_patch "$patch_file" "$(echo "$patch_header" && print_healing_deferral "$returning_rows")"
  finish_done
}

check_defer_healing() {
  if is_own_patch || has_lockout_patch; then finish_done; fi
  not_done
}
