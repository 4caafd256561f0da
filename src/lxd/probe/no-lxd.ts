/**
 * `lxd_command` prints the path of `lxd`. It ignores the script of that name from Ubuntu's `lxd-installer`, which is
 * not LXD and would install LXD if it ran.
 */
const LXD_COMMAND = `lxd_command() {
  path=$(command -v lxd) || return 0
  case $path in "$R/snap/"*) ;; *) head -c 4096 "$path" 2>/dev/null | grep -q lxd-installer && return 0 ;; esac
  echo "$path"
}
`;

/**
 * Probe section that exits early if neither the snap's mount point nor its data directory exists. It reports the
 * absence with shell builtins, so that probing a host without LXD costs little more than connecting to it. It does not
 * read the clock.
 */
export const NO_LXD_SCRIPT = `${LXD_COMMAND}if [ ! -e "$S" ] && [ ! -e "$C" ]; then
  found="lxd $(lxd_command)"
  printf 'lockstep-probe 1 %s -\\npart files 0 %s\\n%s\\n' "$N" "\${#found}" "$found"
  printf 'part processes 1 0\\n\\npart binaries 0 0\\n\\nend %s\\n' "$N"
  exit 0
fi
`;
