# The lock file records which Lockstep installation is working on this member, for which run, and until when. It is
# outside LXD's database directory and accessible only to root. Its single line has this format, which all versions of
# Lockstep share:
#
#   lockstep-marker 1 INSTALLATION RUN EXPIRES_AT ACQUIRED_AT REQUESTER
#
# Times are in seconds since the epoch, and are written and compared on this member's clock only. Writers hold `flock`
# on the lock file's directory, so only one of two competing runs takes over an expired lock, and the kernel releases
# the `flock` if a command is killed.

# The line `RUN STRATEGY HEALING_THRESHOLD`, for anyone who must take over from a lost installation.
LOCK_PLAN_FILE="$LOCKSTEP_DIR/planned"
# A lock that expires later than this many seconds from now is invalid: either the clock was wrong, or Lockstep did not
# write the file.
MAX_LOCK_EXPIRY_AHEAD=86400

# Checks what every lock command needs, and sets $now.
prepare_lock_command() {
  [ -d "$COMMON_DIR" ] || refused reason=no-lxd
  command -v flock >/dev/null || refused reason=no-flock
  now=$(date +%s)
  case $now in '' | *[!0-9]*) failed reason=clock ;; esac
}

# Parses the lock file into the $holder_* variables, and sets $lock_present to `no`, `yes` or `damaged`. A file that
# does not match the format exactly is damaged. $holder_since is informational and is not validated here.
read_lock_file() {
  lock_present=no holder_installation='' holder_run='' holder_until='' holder_since='' holder_requester=''
  [ -e "$LOCK_FILE" ] || [ -L "$LOCK_FILE" ] || return 0
  lock_present=damaged
  [ -f "$LOCK_FILE" ] && [ ! -L "$LOCK_FILE" ] || return 0
  read -r lock_tag lock_format holder_installation holder_run holder_until holder_since holder_requester lock_extra \
    <"$LOCK_FILE" || return 0
  [ "$lock_tag $lock_format" = 'lockstep-marker 1' ] && [ -z "$lock_extra" ] || return 0
  case $holder_installation in '' | *[!A-Za-z0-9.-]*) return 0 ;; esac
  case $holder_run in r[0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z][0-9a-z]) ;; *) return 0 ;; esac
  case $holder_until in '' | *[!0-9]* | ?????????????*) return 0 ;; esac
  case $holder_requester in '' | *[!A-Za-z0-9@._:+-]*) return 0 ;; esac
  [ "$holder_until" -le $((now + MAX_LOCK_EXPIRY_AHEAD)) ] || return 0
  lock_present=yes
}

# is_lock_held_by INSTALLATION RUN: tests the owner that read_lock_file found, whether or not the lock has expired.
is_lock_held_by() {
  [ "$lock_present" = yes ] && [ "$holder_installation" = "$1" ] && [ "$holder_run" = "$2" ]
}
