# is_protected_file FILE DIRECTORY...: tests that only root, the owner of /, can change the file, or replace it in one
# of these directories.
is_protected_file() {
  [ -f "$1" ] && [ ! -L "$1" ] || return 1
  protected_count=$#
  # shellcheck disable=SC2046 # stat prints an owner and a mode per path.
  set -- $(stat -L -c '%u %A' "$ROOT/" "$@")
  [ $# = $((2 * protected_count + 2)) ] || return 1
  root_uid=$1
  while shift 2 && [ $# != 0 ]; do
    [ "$1" = "$root_uid" ] || return 1
    case $2 in ?????w* | ????????w*) return 1 ;; esac
  done
}
