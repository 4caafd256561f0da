# Verifies that the target snap revision is installed, no snapd change is in progress, and LXD is not online.
. lib/daemon.sh
. lib/snapd.sh

# How long to wait for a response. A starting LXD accepts connections before it answers them. The step's timeout in
# check-refreshed.ts allows for this.
REFRESHED_RESPONSE_TIMEOUT_S=60

define_check_refreshed() {
  describe snap read
  required revision is_revision; target_revision=$value
}

run_check_refreshed() {
  read_snap_state || failed reason=snapd
  is_target_installed || refused reason=revision "revision=$installed_revision"
  is_snapd_idle || refused reason=change-in-progress "change=$change_id"
  deadline=$(($(date +%s) + REFRESHED_RESPONSE_TIMEOUT_S))
  while ! is_not_ready; do
    is_ready && refused reason=serving
    [ "$(date +%s)" -lt "$deadline" ] || failed reason=no-answer
    sleep 0.2
  done
  finish_done "revision=$installed_revision"
}

check_check_refreshed() {
  read_snap_state || cannot_tell reason=snapd
  is_target_installed && is_snapd_idle && is_not_ready && finish_done "revision=$installed_revision"
  not_done "revision=$installed_revision"
}
