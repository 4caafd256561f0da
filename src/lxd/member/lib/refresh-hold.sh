# The hold on refreshes of the LXD snap.

# Records that Lockstep placed the hold, so that an operator's hold is never replaced or released.
OWN_HOLD_FILE="$LOCKSTEP_DIR/hold"

# Returns 0 if refreshes are held, 1 if not, and 2 if unknown.
query_refresh_hold() {
  snap_table=$(timeout -k 1 15 snap list lxd) || return 2
  while read -r row_name _ _ _ _ row_notes; do
    [ "$row_name" = lxd ] || continue
    case ,$row_notes, in *,held,*) return 0 ;; *) return 1 ;; esac
  done <<END
$snap_table
END
  return 2
}
