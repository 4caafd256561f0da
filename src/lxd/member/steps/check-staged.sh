# Makes the final check before an upgrade: the staged file is the approved one, and snapd or apt would accept it. It runs
# on all members before any is changed, because a member that refused later would be left on the old version.
. lib/apt-checks.sh
. lib/snap-change.sh
. lib/upgrade-paths.sh

define_check_staged() {
  describe snap read
  required revision is_revision; target_revision=$value
  required sha256 is_sha256; approved_sha256=$value
  required wait is_wait_seconds; wait_s=$value
}

run_check_staged() {
  is_snap || check_staged_packages
  staged_snap="$STAGING_DIR/lxd_$target_revision.snap"
  read_snap_state || failed reason=snapd
  is_target_installed && already "revision=$installed_revision"
  [ -s "$staged_snap" ] || refused reason=not-staged
  staged_sha256=$(sha256sum "$staged_snap") || failed reason=sha256
  [ "${staged_sha256%% *}" = "$approved_sha256" ] || refused reason=other-file
  deadline=$(($(date +%s) + wait_s))
  while :; do
    find_change_blocker
    [ -n "$blocker" ] || finish_done "revision=$installed_revision"
    [ "$(date +%s)" -lt "$deadline" ] || refused "reason=$blocker"
    sleep 1
  done
}

# The step changes nothing, so it is sent again if its result was lost.
check_check_staged() {
  not_done
}
