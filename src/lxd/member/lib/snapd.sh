# The state of the LXD snap, as snapd reports it.

# Holds the file of each revision that snapd keeps.
SNAPD_SNAPS_DIR="$ROOT/var/lib/snapd/snaps"
SNAPD_API_SOCKET="$ROOT/run/snapd.socket"

# Sets $change_id to the ID of a snapd change in progress, then $installed_revision and $snap_notes from `snap list`.
# Because of this order, the revision reflects any change that ends between the two queries. A change in status Wait
# counts as finished, since it only waits for a reboot. Fails if snapd does not answer.
read_snap_state() {
  installed_revision='' change_id='' snap_notes=''
  if ! snap_table=$(timeout -k 1 15 snap changes lxd 2>&1); then
    case $snap_table in *'no changes found'*) snap_table= ;; *) return 1 ;; esac
  fi
  while read -r row_id row_status _; do
    case $row_id in '' | *[!0-9]*) continue ;; esac
    case $row_status in Done | Error | Hold | Undone | Wait) ;; *) change_id=$row_id ;; esac
  done <<END
$snap_table
END
  snap_table=$(timeout -k 1 15 snap list lxd) || return 1
  while read -r row_name _ row_revision _ _ row_notes; do
    [ "$row_name" = lxd ] && installed_revision=$row_revision snap_notes=$row_notes
  done <<END
$snap_table
END
  [ -n "$installed_revision" ]
}

# Tests that snapd keeps the signed file of $target_revision. Unlike a refresh to that revision, an installation of the
# file needs no snap store. An unsigned revision, such as x1, would get a new number.
is_target_retained() {
  case $target_revision in x*) return 1 ;; esac
  [ -d "$SNAP_DIR/$target_revision" ] && [ -s "$SNAPD_SNAPS_DIR/lxd_$target_revision.snap" ]
}

# The following tests use the result of the last read_snap_state.

is_snapd_idle() { [ -z "$change_id" ]; }

# $target_revision is the command's `revision` argument.
is_target_installed() { [ "$installed_revision" = "$target_revision" ]; }

# has_snap_note NOTE: tests for a word, such as `held`, in the Notes column of `snap list`.
has_snap_note() {
  case ,$snap_notes, in *,"$1",*) ;; *) return 1 ;; esac
}
