# Shared by the steps that change the raft files of a stopped member.
. lib/backup.sh
. lib/daemon.sh
. lib/processes.sh
. lib/units.sh

RAFT_DIR="$DATABASE_DIR/global"
# The files that make up a raft log without open segments.
RAFT_LOG_FILE_PATTERN='([0-9]{16}-[0-9]{16}|snapshot-[0-9]+-[0-9]+-[0-9]+(\.meta)?|metadata[12])'

# LXD's own test for a running daemon connects to its socket, which would start it.
require_lxd_stopped() {
  read_unit_state || failed reason=systemctl
  case $state in inactive | failed) ;; *) refused reason=lxd-started "state=$state" ;; esac
  has_no_daemon || refused reason=process
  query_sockets_stopped
  case $? in 0) ;; 1) refused reason=socket-active ;; *) failed reason=systemctl ;; esac
}

# begin_raft_change MARKER: requires that the backup of the run $run_id holds the database as it was before the step's
# first attempt. The marker file records that there has been one.
begin_raft_change() {
  is_backup_intact "$LOCKSTEP_DIR/$run_id" && [ "$(first_line "$LOCKSTEP_DIR/$run_id/database.label")" = yes ] ||
    refused reason=no-verified-backup
  [ ! -e "$1" ] || return 0
  [ "$(print_database_listing)" = "$(cat "$LOCKSTEP_DIR/$run_id/database.listing")" ] ||
    refused reason=changed-since-backup
  : >"$1" && sync "$1" "${1%/*}" || failed reason=mark
}

# Returns 0 if the run $run_id has made this member the only voter, 1 if not, and 2 if LXD cannot tell. The rewrite
# closes all segments, appends one with a single entry, and then replaces the table raft_nodes. Sets $rewrite_index.
query_raft_rewritten() {
  [ -e "$LOCKSTEP_DIR/$run_id/rewrite-raft.begun" ] || return 1
  for raft_file in "$RAFT_DIR"/open-*; do [ ! -e "$raft_file" ] || return 1; done
  for raft_file in "$RAFT_DIR"/????????????????-????????????????; do last_segment=${raft_file##*/}; done
  rewrite_index=${last_segment%-*}
  case $rewrite_index in *[!0-9]*) return 1 ;; esac
  [ "$rewrite_index" = "${last_segment#*-}" ] || return 1
  rewrite_index=${rewrite_index#"${rewrite_index%%[1-9]*}"}
  grep -qF " $last_segment" "$LOCKSTEP_DIR/$run_id/database.listing"
  case $? in 0) return 1 ;; 1) ;; *) return 2 ;; esac
  raft_members=$(timeout -k 1 20 "$DAEMON" cluster show) || return 2
  [ "$(printf '%s\n' "$raft_members" | grep -cx ' *role: voter')" = 1 ]
}

require_raft_rewritten() {
  query_raft_rewritten
  case $? in 0) ;; 1) refused reason=not-rewritten ;; *) failed reason=raft-nodes-unread ;; esac
}
