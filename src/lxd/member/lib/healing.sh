# Sets cluster.healing_threshold to 0 and back on an online cluster, through LXD's API. SQL alone would not work,
# because each daemon uses an in-memory copy that only the API updates. LXD reverts the change if it cannot notify a
# member, so the response is checked, and then both the database row and the local daemon's copy. A release without the
# cluster_healing API extension has no in-memory copy, so only the row matters there.
#
# The functions change the setting from $threshold_from to $threshold_to, which must be validated numbers.
. lib/api.sh
. lib/daemon.sh
. lib/server-info.sh
. lib/sql.sh

HEALING_KEY=cluster.healing_threshold

is_healing_threshold() { is_integer 1 999999999; }

# Sends the change up to twice, and ends with a result line. Any value other than the two given ones is left alone.
change_healing_threshold() {
  is_ready || refused reason=not-serving
  for attempt in 1 2 3; do
    read_healing_threshold || failed reason=read
    if [ "$threshold_row" = to ] && [ "$threshold_copy" = to ]; then
      if [ "$attempt" = 1 ]; then already; else finish_done; fi
    fi
    [ "$threshold_row" = other ] && refused reason=changed
    [ "$attempt" = 3 ] && break
    if [ "$supports_healing" = no ]; then
      send_sql "INSERT OR REPLACE INTO config (key, value) VALUES ('$HEALING_KEY', '$threshold_to')" ||
        outcome_unknown reason=no-answer
      # LXD's response may not end with a newline, and the result must be on its own line.
      echo
    else
      patch_healing_threshold || outcome_unknown reason=no-answer
      [ "$(select_json_in "$patch_response" status_code)" = 200 ] || sleep 2
    fi
  done
  failed reason=not-taken "row=$threshold_row" "copy=$threshold_copy"
}

# The postcondition check of change_healing_threshold.
verify_healing_threshold() {
  is_ready || cannot_tell reason=not-serving
  read_healing_threshold || cannot_tell reason=read
  [ "$threshold_row" = to ] && [ "$threshold_copy" = to ] && finish_done
  [ "$threshold_row" = from ] && not_done "copy=$threshold_copy"
  cannot_tell "row=$threshold_row" "copy=$threshold_copy"
}

# Sets $threshold_row (the database value) and $threshold_copy (the daemon's in-memory value) to `from`, `to` or
# `other`, and $supports_healing to `yes` or `no`. A missing value counts as 0.
read_healing_threshold() {
  count_rows config "key='$HEALING_KEY' AND value='$threshold_from'" || return 1
  rows_with_from=$row_count
  count_rows config "key='$HEALING_KEY' AND value='$threshold_to'" || return 1
  rows_with_to=$row_count
  count_rows config "key='$HEALING_KEY'" || return 1
  threshold_row=other
  [ "$row_count" = 0 ] && threshold_row=$(classify_threshold 0)
  [ "$rows_with_from" = 1 ] && threshold_row=from
  [ "$rows_with_to" = 1 ] && threshold_row=to

  server_config=$(request_lxd 7 GET /1.0) || return 1
  select_json_in "$server_config" metadata/config >/dev/null || return 1
  cached_threshold=$(select_json_in "$server_config" "metadata/config/$HEALING_KEY") || cached_threshold=0
  if has_api_extension "$server_config" cluster_healing; then
    supports_healing=yes threshold_copy=$(classify_threshold "$cached_threshold")
  else
    supports_healing=no threshold_copy=$threshold_row
  fi
}

# classify_threshold SECONDS: prints `from`, `to` or `other`.
classify_threshold() {
  case $1 in "$threshold_from") echo from ;; "$threshold_to") echo to ;; *) echo other ;; esac
}

# Sends the PATCH request, then prints LXD's response and stores it in $patch_response. Fails if there is no response.
# The client reports an error of LXD with the exit code 1, which curl does not use here.
patch_healing_threshold() {
  patch_response=$(request_lxd 17 PATCH /1.0 "{\"config\":{\"$HEALING_KEY\":\"$threshold_to\"}}" 2>&1)
  patch_status=$?
  printf '%s\n' "$patch_response"
  [ "$patch_status" -le 1 ]
}
