# Locks this member for a run. It creates the lock file, renews it if it belongs to the run, or takes it over if it has
# expired. A lock that another run holds is reported as `foreign`, with its owner.
. lib/lock-file.sh
. lib/patch-file.sh

define_acquire_lock() {
  describe any unlocked-change
  required installation is_installation_id; installation=$value
  required run is_run_id; run_id=$value
  # The requester, who is shown to anyone whom the lock blocks.
  required by is_person; requester=$value
  required ttl is_integer 60 21600; ttl_s=$value
  # Only extend the run's own unexpired lock, and never create one.
  optional renew is_one_of yes; renew_only=$value
  # A run of the same installation that has ended. Its lock may be replaced before it expires.
  optional replaces is_run_id; replaced_run=$value
  # Runs of other installations that an operator decided to take over. Their locks may be replaced before they expire.
  optional preempts is_list_of 256 is_lock_owner; preempted_owners=$value
  # The summary of the plan, which read-lock reports.
  optional strategy is_strategy_name; strategy=$value
  optional healing is_integer 1 999999999; healing_s=$value
  [ -n "$strategy" ] || [ -z "$healing_s" ] || reject 'healing requires strategy' reason=bad-argument key=healing
}

# The name is only stored and shown. It is not compared with a list, so that a newer Lockstep can still lock the member.
is_strategy_name() {
  case $value in [!a-z]* | *[!a-z-]*) return 1 ;; esac
  [ "${#value}" -le 40 ]
}

run_acquire_lock() {
  prepare_lock_command
  mkdir -p "$LOCKSTEP_DIR" && chmod 0700 "$LOCKSTEP_DIR" || failed reason=folder
  {
    flock -w 8 9 || failed reason=locked
    read_lock_file
    [ -z "$renew_only" ] || require_unexpired_lock
    decide_lock_acquisition
    write_lock_file
    [ -z "$strategy" ] || echo "$run_id $strategy ${healing_s:-none}" >"$LOCK_PLAN_FILE" || :
    if [ "$acquisition" = outranked ]; then remove_preempted_patch || failed reason=remove; fi
    finish_done "how=$acquisition" "until=$expires_at" "now=$now"
  } 9<"$LOCKSTEP_DIR"
  failed reason=folder
}

# Refuses to renew a missing or expired lock. A damaged file and another run's lock pass, and are reported as `foreign`.
require_unexpired_lock() {
  [ "$lock_present" != damaged ] || return 0
  [ "$lock_present" = yes ] && [ "$holder_until" -gt "$now" ] || refused reason=marker-gone
}

# Sets $acquisition to the way in which the lock is acquired, and the times to write. Exits if the lock is not free.
decide_lock_acquisition() {
  expires_at=$((now + ttl_s)) acquired_at=$now
  if [ "$lock_present" = no ]; then
    acquisition=placed
  elif [ "$lock_present" = damaged ]; then
    foreign reason=unreadable
  elif is_lock_held_by "$installation" "$run_id"; then
    # A renewal keeps the time of the first acquisition, and never shortens the lock.
    acquisition=renewed
    case $holder_since in '' | *[!0-9]*) ;; *) acquired_at=$holder_since ;; esac
    [ "$holder_until" -le "$expires_at" ] || expires_at=$holder_until
  elif is_lock_held_by "$installation" "$replaced_run"; then
    acquisition=replaced
  elif is_holder_preempted; then
    acquisition=outranked
  elif [ "$holder_until" -gt "$now" ]; then
    foreign reason=held "installation=$holder_installation" "run=$holder_run" "by=$holder_requester" \
      "until=$holder_until" "now=$now"
  else
    acquisition=taken-over
  fi
}

is_holder_preempted() {
  case ",$preempted_owners," in *",$holder_installation:$holder_run,"*) return 0 ;; esac
  return 1
}

# The file is written under another name first, so that no reader sees half a line. A new lock is put in place with
# `ln`, which fails instead of overwriting a file. Unlike the shell, `cat` says why a write has failed.
write_lock_file() {
  lock_draft="$LOCKSTEP_DIR/.marker.$run_id"
  rm -f "$lock_draft"
  printf 'lockstep-marker 1 %s %s %s %s %s\n' "$installation" "$run_id" "$expires_at" "$acquired_at" "$requester" |
    cat >"$lock_draft" && chmod 0600 "$lock_draft" && sync "$lock_draft" || discard_lock_draft write
  if [ "$acquisition" = placed ]; then
    ln "$lock_draft" "$LOCK_FILE" || discard_lock_draft link
    rm -f "$lock_draft"
  else
    mv -f "$lock_draft" "$LOCK_FILE" || discard_lock_draft rename
  fi
}

# discard_lock_draft REASON: removes the temporary file and fails.
discard_lock_draft() {
  rm -f "$lock_draft"
  failed "reason=$1"
}

# Removes the files of the preempted run that could still take effect: its unconsumed patch file and the temporary file
# from which that is created.
remove_preempted_patch() {
  select_patch_files "$holder_run"
  rm -f "$patch_draft"
  is_own_patch || return 0
  rm -f "$patch_file"
}
