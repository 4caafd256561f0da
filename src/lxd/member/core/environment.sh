# The environment and the paths that all commands share.
#
# Every absolute path starts with $ROOT, which is empty on a real member. A simulated member sets LOCKSTEP_ROOT to its
# own directory and puts fake tools first in PATH. The installed program ignores both variables of its caller.
. core/packaging.sh

set -u
LC_ALL=C
export LC_ALL
umask 077
ROOT=${LOCKSTEP_ROOT:-}
PATH="$PATH:$ROOT/snap/bin"
export PATH

PROC="$ROOT/proc"
SNAP_DIR="$ROOT/snap/lxd"
detect_packaging
DATABASE_DIR="$DATA_DIR/database"
LXD_SOCKET="$DATA_DIR/unix.socket"

# Lockstep's own files: the lock file, and one directory per run with its backup and logs.
LOCKSTEP_DIR="$COMMON_DIR/lockstep"
LOCK_FILE="$LOCKSTEP_DIR/marker"

# first_line FILE: prints the first line of a regular file, or nothing.
first_line() {
  line=
  if [ -f "$1" ]; then IFS= read -r line <"$1" || :; fi
  printf '%s' "$line"
}
