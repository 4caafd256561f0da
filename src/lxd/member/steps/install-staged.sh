# Installs the staged file over the installed snap. LXD treats this as a refresh, so instances keep running. On a member
# that waits for the others, snapd's change cannot finish until they are upgraded, so success means that the revision is
# installed and LXD responds. The revision is never requested if it is already installed, because snapd would reinstall
# it and restart LXD again.
. lib/apt-installer.sh
. lib/snap-change.sh
. lib/saved-settings.sh
. lib/store-access.sh
. lib/upgrade-health.sh

# With settles=yes, the step waits for snapd to be idle instead, because this LXD is expected to fail until the nodes
# table is corrected.
define_install_staged() {
  describe snap change
  required revision is_revision; target_revision=$value
  required wait is_wait_seconds; wait_s=$value
  optional settles is_one_of yes; awaits_idle_snapd=$value
}

is_install_complete() {
  if [ -n "$awaits_idle_snapd" ]; then is_snapd_idle; else is_daemon_responding; fi
}

# A snap in devmode, such as a local build, can only change revision with --devmode.
request_install() {
  if has_snap_note devmode; then set -- --devmode; fi
  request_snap_change install "$@" "$STAGING_DIR/lxd_$target_revision.snap"
}

# Polls the snap's `current` symlink for a few seconds, which puts no load on snapd. Once the new revision is linked, a
# request to the socket starts LXD sooner than the snap's activation service would. LXD holds the request until it can
# answer, so no polling is needed during startup and the time in $answered_at_ns is exact.
start_new_daemon_early() {
  if [ -n "$is_start_triggered" ] || ! command -v curl >/dev/null; then
    sleep 0.5
    return
  fi
  rounds=0
  while [ "$rounds" -lt 100 ]; do
    # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
    if [ "$SNAP_DIR/current" -ef "$SNAP_DIR/$target_revision" ] && [ -e "$LXD_SOCKET" ]; then
      timeout -k 1 4 curl -q -s -f -o /dev/null -m 3 --unix-socket "$LXD_SOCKET" http://lxd/1.0
      case $? in
        # The socket does not accept connections yet.
        7) ;;
        0) is_start_triggered=yes answered_at_ns=$(date +%s%N); return ;;
        *) is_start_triggered=yes; return ;;
      esac
    fi
    rounds=$((rounds + 1))
    sleep 0.03
  done
}

# Prints how long ago the snap's stop script signaled the previously online LXD, or no time if that is unknown.
print_stop_age() {
  if [ "$was_online" != yes ]; then
    echo "served=$was_online"
    return
  fi
  [ "$failed_changes" = 0 ] || return
  line=$(timeout -k 1 5 journalctl -u "$SERVICE_UNIT" --since "@$started_at" -o short-iso-precise --no-pager -q |
    grep -am1 'Stop reason is')
  [ -n "$line" ] && stopped_at_ns=$(date -d "${line%% *}" +%s%N) || return
  echo "stopped-ms-ago=$((($(date +%s%N) - stopped_at_ns) / 1000000))"
}

# Prints how long ago the new LXD first responded, if that is known.
print_answer_age() {
  [ -z "$answered_at_ns" ] || echo "answered-ms-ago=$((($(date +%s%N) - answered_at_ns) / 1000000))"
}

run_install_staged() {
  is_snap || install_packages
  read_snap_state || failed reason=snapd
  is_target_installed && is_install_complete && already "revision=$installed_revision"
  load_saved_settings || refused reason=not-prepared
  begin_change_attempts
  was_online=unknown is_start_triggered='' answered_at_ns=''
  if ! is_target_installed; then
    block_store_access || failed reason=store
    record_member_state
  fi
  while :; do
    if read_snap_state; then
      if is_target_installed; then
        is_install_complete && break
      elif is_snapd_idle; then
        count_failed_change
        is_start_triggered='' answered_at_ns=''
        request_install
      fi
    fi
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=not-there "change=$change_id" "revision=$installed_revision"
    if [ -n "$requested_change" ]; then start_new_daemon_early; else sleep 0.5; fi
  done
  # shellcheck disable=SC2046 # Each of the two functions prints one word or nothing.
  finish_done "revision=$installed_revision" "change=${requested_change:-none}" \
    "seconds=$(($(date +%s) - started_at))" $(print_stop_age) $(print_answer_age)
}

# The outcome is unknown while a snapd change is in progress and has not reached the target state.
check_install_staged() {
  is_snap || check_packages_installed
  read_snap_state || cannot_tell reason=snapd
  if is_target_installed; then
    is_install_complete && finish_done "revision=$installed_revision"
    cannot_tell reason=not-there "revision=$installed_revision"
  fi
  is_snapd_idle || cannot_tell "change=$change_id" "revision=$installed_revision"
  not_done "revision=$installed_revision"
}
