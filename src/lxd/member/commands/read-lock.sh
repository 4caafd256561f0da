# Reports since when this member has been locked, what the run that holds the lock planned, and which files it has left.
# An operator reads this before taking over from a lost installation.
. lib/lock-file.sh
. lib/patch-file.sh

define_read_lock() {
  describe none read
}

run_read_lock() {
  prepare_lock_command
  read_lock_file
  [ "$lock_present" = yes ] || already "there=$lock_present"
  case $holder_since in '' | *[!0-9]*) holder_since=unknown ;; esac
  read_holder_plan
  has_backup=no has_hold=no
  [ ! -s "$LOCKSTEP_DIR/$holder_run/database.tgz" ] || has_backup=yes
  read_holder_patch_state
  [ ! -e "$LOCKSTEP_DIR/hold" ] || has_hold=yes
  finish_done "since=$holder_since" "now=$now" "planned=$holder_strategy" "healing=$holder_healing_s" \
    "backup=$has_backup" "patch=$holder_patch" "hold=$has_hold"
}

# Sets $holder_strategy and $holder_healing_s. The plan file may be missing, or be left over from an earlier run.
read_holder_plan() {
  holder_strategy=unknown holder_healing_s=none
  [ -f "$LOCK_PLAN_FILE" ] || return 0
  read -r plan_run plan_strategy plan_healing_s _ <"$LOCK_PLAN_FILE" || :
  [ "$plan_run" = "$holder_run" ] || return 0
  case $plan_strategy in '' | *[!a-z-]*) ;; *) holder_strategy=$plan_strategy ;; esac
  case $plan_healing_s in '' | *[!0-9]*) ;; *) holder_healing_s=$plan_healing_s ;; esac
}

# Sets $holder_patch to `unread` if the run's patch file is in place, to `taken` if the run wrote one that has gone
# without the run removing it, and otherwise to `none`.
read_holder_patch_state() {
  select_patch_files "$holder_run"
  holder_patch=none last_patch_event=''
  if [ -f "$patch_log_dir/patch.log" ]; then
    while read -r patch_event _; do last_patch_event=$patch_event; done <"$patch_log_dir/patch.log"
  fi
  [ "$last_patch_event" != written ] || holder_patch=taken
  if [ -f "$patch_file" ] && [ "$(first_line "$patch_file")" = "$patch_header" ]; then holder_patch=unread; fi
}
