# Locks the dead members out of a recovered cluster, without deleting their records. Both directions are needed:
#
#   inbound    The survivors stop trusting their server certificates. The old leader's heartbeats would replace raft_nodes.
#   outbound   Their addresses get port 1. They still trust the survivors, whose LXD uses whichever leader it finds first.
#
# local.db is changed at once. The cluster database is changed by a patch file when the source starts, however it is
# started. Until then that file also tells the probe that the new log has never been used.
#
#   rows=ID,...        the survivors' rows in the nodes table, the source first
#   trust=SHA256,...   their server certificates. Names would not do, because a certificate keeps its name after a rename
#   schema=N           the schema version of the cluster database
. lib/start-patch.sh

# From this schema version, LXD's trust store is the table `identities`, which Incus does not have.
IDENTITIES_SCHEMA=70
# From LXD 6.8, a member without an identity cannot be removed, and an identity with a wrong identifier is not trusted.
REQUIRED_IDENTITY_SCHEMA=84

define_lockout() {
  required rows is_list_of 1000 is_integer 1 999999999; survivor_rows=$value
  required trust is_list_of 1000 is_sha256; trusted=$value
  required schema is_integer 1 9999; schema=$value
  select_patch_files "$run_id"
  old_raft_nodes="$LOCKSTEP_DIR/$run_id/raft-nodes.yaml"
  lockout_marker="$LOCKSTEP_DIR/$run_id/locked-out"
}

print_trusted_list() {
  printf '%s\n' "$trusted" | awk -v quote="'" '{ gsub(/,/, quote "," quote); print "(" quote $0 quote ")" }'
}

# print_global_lockout source|copy: a copy must change nothing, because it could reach the old leader through a survivor
# that still has the old log.
print_global_lockout() {
  echo "-- lockstep lockout $run_id $1"
  if [ "$1" = copy ]; then
    echo 'UPDATE nodes SET id=id WHERE 0;'
    return
  fi
  if [ "$CLIENT" = incus ] || [ "$schema" -lt "$IDENTITIES_SCHEMA" ]; then
    echo "DELETE FROM certificates WHERE type=2 AND fingerprint NOT IN $(print_trusted_list);"
  elif [ "$schema" -lt "$REQUIRED_IDENTITY_SCHEMA" ]; then
    echo "DELETE FROM identities WHERE type=3 AND identifier NOT IN $(print_trusted_list);"
  else
    echo "UPDATE identities SET identifier='0000000000000000'||substr(identifier,17)" \
      "WHERE type=3 AND identifier NOT IN $(print_trusted_list);"
  fi
  echo "UPDATE OR IGNORE nodes SET address=rtrim(address,'0123456789')||'1' WHERE id NOT IN ($survivor_rows);"
  print_healing_deferral "$survivor_rows"
}

# Reads the output of `lxd cluster show`. The source becomes the voter, the other survivors stand-bys and the dead spares.
print_local_lockout() {
  echo "DELETE FROM certificates WHERE fingerprint NOT IN $(print_trusted_list);"
  awk -v rows=",$survivor_rows," -v quote="'" '
    { sub(/^[ -]*/, ""); field = $2; gsub(/[^][A-Za-z0-9.:_-]/, "", field) }
    $1 == "id:" { id = field + 0; name = "" }
    $1 == "name:" { name = field }
    $1 == "address:" {
      position = index(rows, "," id ",")
      if (position == 0) sub(/[0-9]+$/, "1", field)
      printf "INSERT OR REPLACE INTO raft_nodes (id, address, role, name) VALUES (%d, %s, %d, %s);\n", id,
        quote field quote, (position == 1 ? 0 : position > 1 ? 1 : 2), quote name quote
    }'
}

# Call this before the log is changed. LXD's rewrite drops the other members from raft_nodes.
prepare_lockout() {
  require_replaceable_patch
  [ ! -s "$old_raft_nodes" ] || return 0
  timeout -k 1 20 "$DAEMON" cluster show >"$old_raft_nodes.new" || failed reason=raft-nodes-unread
  sync "$old_raft_nodes.new" && mv -f "$old_raft_nodes.new" "$old_raft_nodes" || failed reason=write
}

# lock_out source|copy
lock_out() {
  local_lockout=$(print_local_lockout <"$old_raft_nodes") || failed reason=raft-nodes-unread
  install_patch "$patch_file" "$(print_global_lockout "$1")"
  install_patch "$DATABASE_DIR/patch.local.sql" "$local_lockout"
  # Every command that opens local.db applies its patch file.
  timeout -k 1 20 "$DAEMON" cluster show >/dev/null && [ ! -e "$DATABASE_DIR/patch.local.sql" ] || failed reason=not-locked-out
  : >"$lockout_marker" && sync "$lockout_marker" || failed reason=mark
}
