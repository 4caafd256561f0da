/**
 * Probe section that reports what is staged for an upgrade. If nothing is staged, it costs only three builtin file
 * tests. Staging writes the `staged` file last and atomically, so the other files in the directory are ignored until it
 * exists.
 */

/**
 * The staging directory, accessible only to root. It holds `lxd_N.snap`, `lxd_N.assert`, the files extracted from the
 * snap in `read/`, and `staged`.
 */
export const STAGING_DIR = '$R/var/lib/lockstep/upgrade';

/** The systemd timer that unblocks snap store access after an upgrade has blocked it. */
export const STORE_TIMER = 'lockstep-store.timer';
export const SYSTEMD_UNIT_DIR = '$R/etc/systemd/system';

/** `next_binary` sets `$next` to the staged revision and `$file` to its lxd binary. It fails if nothing is staged. */
export const STAGED_SCRIPT = `G="${STAGING_DIR}"
staged() {
  if [ -f "${SYSTEMD_UNIT_DIR}/${STORE_TIMER}" ]; then run store-timer 2 head -c 4096 "${SYSTEMD_UNIT_DIR}/${STORE_TIMER}"; fi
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
