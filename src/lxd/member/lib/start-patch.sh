# The patch files that make LXD's next start safe. Each may replace an earlier one of these, but no other patch file.
. lib/patch-file.sh

# print_healing_deferral ROW_IDS: after an outage, every heartbeat is old, and a new leader starts healing before its
# first heartbeat round. It would evacuate working members, and start their instances on shared storage a second time.
# The setting cannot be read without a leader, so the statement tests it. No IDs means all rows that are not locked out.
print_healing_deferral() {
  printf '%s %s %s;\n' "UPDATE nodes SET heartbeat=datetime('now','+5 minutes') WHERE address NOT LIKE '%:1'" \
    "${1:+AND id IN ($1) }AND EXISTS (SELECT 1 FROM config WHERE key='cluster.healing_threshold'" \
    'AND CAST(value AS INTEGER)>0)'
}

has_lockout_patch() {
  case $(first_line "$patch_file") in '-- lockstep lockout '*) ;; *) return 1 ;; esac
}

require_replaceable_patch() {
  has_any_patch || return 0
  has_lockout_patch && return 0
  awk 'NR == 1 && !/^-- lockstep / || NR == 2 && !/^UPDATE nodes SET heartbeat=/ { other = 1 }
    END { exit other || NR != 2 }' "$patch_file" || foreign reason=patch-exists
}

# install_patch FILE TEXT
install_patch() {
  printf '%s\n' "$2" >"$patch_draft" && sync "$patch_draft" && mv -fT "$patch_draft" "$1" && sync "$DATABASE_DIR" ||
    failed reason=write
}
