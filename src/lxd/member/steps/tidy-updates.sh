# Removes the staged updates, after it has printed the records of what is still pending according to current package
# lists. The result has `counted=yes` if those are complete.
. lib/private-lists.sh

define_tidy_updates() {
  describe packages change
  required run is_run_id; run_id=$value
}

run_tidy_updates() {
  use_run_updates_dir
  lock_updates_dir || already
  records=$(fetch_lists -o Acquire::Retries=0 -o Acquire::http::Timeout=15 -o Acquire::https::Timeout=15 &&
    print_update_records 2>/dev/null) && is_counted=yes || is_counted=
  remove_staged_updates
  [ -n "$is_counted" ] || finish_done
  printf '%s\n' "$records"
  finish_done counted=yes
}

check_tidy_updates() {
  use_run_updates_dir
  [ -e "$APT_DIR" ] || finish_done
  not_done
}
