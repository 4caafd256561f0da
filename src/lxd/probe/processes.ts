/**
 * Shell functions that find the host's own processes and, among them, the LXD daemon. A container may run a nested LXD
 * whose processes look identical from the host and differ only in their PID namespace. Both the probe and the stop
 * steps use these functions.
 */

/**
 * `own_processes` sets `$own` to the `PID/cmdline` path, relative to `$P`, of each process in this PID namespace. A
 * process without a namespace entry is included.
 */
export const OWN_PROCESSES = `own_processes() {
  own=
  for entry in "$P"/[0-9]*; do
    if [ "$entry/ns/pid" -ef "$P/self/ns/pid" ] || [ ! -e "$entry/ns/pid" ]; then own="$own \${entry##*/}/cmdline"; fi
  done
}
`;

/**
 * `is_lxd EXE` tests whether the link points to a binary of the LXD snap, from an installed or a removed revision.
 * `daemons` prints the PIDs of the LXD daemons. Their children (`lxd fork…`, monitors) run the same binary, so the
 * `--logfile` argument identifies a daemon. The function fails if the process table cannot be searched. Exit code 2
 * from grep only means that a process exited during the search.
 */
export const FIND_DAEMONS = `is_lxd() {
  for binary in "$S"/*/sbin/lxd "$S"/*/bin/lxd "$C/lxd.debug"; do [ "$1" -ef "$binary" ] && return 0; done
  case $(readlink "$1") in */lxd/*/sbin/lxd|*/lxd/*/bin/lxd|*/lxd/*/sbin/lxd' (deleted)'|*/lxd/*/bin/lxd' (deleted)') return 0 ;; esac
  return 1
}
daemons() {
  own_processes
  found=$(cd "$P" || exit 3; timeout 5 grep -lsazE '^--logfile(=|$)' $own)
  [ $? -le 2 ] || return 1
  for entry in $found; do
    if is_lxd "$P/\${entry%/cmdline}/exe"; then printf '%s ' "\${entry%/cmdline}"; fi
  done
}
`;
