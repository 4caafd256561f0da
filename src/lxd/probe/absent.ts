/** Ubuntu's `lxd-installer` puts a script named `lxd` on the path. It is not an LXD, and running it would install one. */
const LXD_COMMAND = `lxd_command() {
  path=$(command -v lxd) || return 0
  case $path in "$R/snap/"*) ;; *) head -c 4096 "$path" 2>/dev/null | grep -q lxd-installer && return 0 ;; esac
  echo "$path"
}
`;

/**
 * Probe, the short way out: where neither the snap's mount nor its data directory exists there is nothing of the LXD snap to read.
 * Says so with builtins alone, so that asking a host without LXD costs no more than reaching it. The clock is left unread.
 */
export const ABSENT_SCRIPT = `${LXD_COMMAND}if [ ! -e "$S" ] && [ ! -e "$C" ]; then
  found="lxd $(lxd_command)"
  printf 'lockstep-probe 1 %s -\\npart files 0 %s\\n%s\\n' "$N" "\${#found}" "$found"
  printf 'part processes 1 0\\n\\npart binaries 0 0\\n\\nend %s\\n' "$N"
  exit 0
fi
`;
