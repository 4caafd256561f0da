/** The paths and units of an upgrade. The member program has them in `member/lib/upgrade-paths.sh`. */

/**
 * The staging directory, accessible only to root. It holds `lxd_N.snap`, `lxd_N.assert`, the files extracted from the
 * snap in `read/`, and `staged`.
 */
export const STAGING_DIR = '$R/var/lib/lockstep/upgrade';

/** The systemd timer that unblocks snap store access after an upgrade has blocked it. */
export const STORE_TIMER = 'lockstep-store.timer';
export const SYSTEMD_UNIT_DIR = '$R/etc/systemd/system';
