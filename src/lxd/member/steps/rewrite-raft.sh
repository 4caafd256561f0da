# Makes this stopped member the only voter of its raft configuration. Once it leads, LXD adds every other member of the
# nodes table as a spare, and promotes those that are online. The same step locks the dead members out, because LXD
# starts by itself if the host reboots.
#
# `lxd cluster edit` is not used. It cannot leave a single voter, and with several voters the first election could be won
# by a dead member that has returned, because the rewritten entry has term 1.
#
# An attempt that was cut off may have appended its entry without updating raft_nodes. The next one then appends the
# same configuration again, which loses nothing.
. lib/lockout.sh
. lib/maintenance.sh
. lib/raft-rewrite.sh

define_rewrite_raft() {
  describe disaster change
  required run is_run_id; run_id=$value
  define_lockout
}

run_rewrite_raft() {
  require_lxd_stopped
  query_raft_rewritten
  case $? in
    0) [ ! -e "$lockout_marker" ] || already "index=$rewrite_index" ;;
    1) rewrite_raft_log ;;
    *) failed reason=raft-nodes-unread ;;
  esac
  lock_out source
  finish_done "index=$rewrite_index"
}

rewrite_raft_log() {
  begin_raft_change "$LOCKSTEP_DIR/$run_id/rewrite-raft.begun"
  prepare_lockout
  rewrite_output=$("$DAEMON" cluster recover-from-quorum-loss --quiet 2>&1) ||
    failed reason=rewrite-failed "$(print_error_values "$rewrite_output")"
  sync "$RAFT_DIR" || failed reason=write
  query_raft_rewritten
  case $? in
    0) ;;
    1) failed reason=not-rewritten ;;
    *) outcome_unknown reason=raft-nodes-unread ;;
  esac
}

check_rewrite_raft() {
  [ -e "$lockout_marker" ] || not_done
  query_raft_rewritten
  case $? in 0) finish_done "index=$rewrite_index" ;; 1) not_done ;; *) cannot_tell reason=raft-nodes-unread ;; esac
}
