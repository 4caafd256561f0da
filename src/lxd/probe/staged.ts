/**
 * Probe, what is staged for an upgrade. A member where nothing is pays with three tests of a builtin. `staged` is written last and whole, so
 * that what lies beside it without it counts for nothing.
 */

/** Root's alone. Holds `lxd_N.snap` and `lxd_N.assert`, what was read of them in `read/`, and `staged`. */
export const UPGRADE_FOLDER = '$R/var/lib/lockstep/upgrade';

/** Reopens the snap store that an upgrade closed. */
export const STORE_TIMER = 'lockstep-store.timer';
export const UNIT_FOLDER = '$R/etc/systemd/system';

/** `next_binary` leaves the staged `next` revision and its binary in `file`; fails where there is none. */
export const STAGED_SCRIPT = `G="${UPGRADE_FOLDER}"
staged() {
  if [ -f "${UNIT_FOLDER}/${STORE_TIMER}" ]; then run store-timer 2 head -c 4096 "${UNIT_FOLDER}/${STORE_TIMER}"; fi
  if [ -f "\${G%/*}/cohort" ]; then run cohort-due 2 head -c 0 "\${G%/*}/cohort"; fi
  [ -f "$G/staged" ] || return 0
  run staged 2 head -c 4096 "$G/staged"
  run certificate 2 head -c 65536 "$L/cluster.crt"
}
next_binary() {
  next=
  [ -f "$G/staged" ] || return 1
  IFS= read -r next <"$G/staged"
  next=\${next#revision=}
  case $next in ''|*[!0-9x]*) return 1 ;; esac
  for file in "$G/read/sbin/lxd" "$G/read/bin/lxd"; do [ -f "$file" ] && return 0; done
  return 1
}
`;
