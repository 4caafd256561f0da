/**
 * The prologue of every member script, for probes and steps alike. It sets the locale, PATH and the variables for LXD's
 * paths. Every absolute path is prefixed with `$R` (LOCKSTEP_ROOT), which is empty on a real member. A simulated member
 * sets it to its own directory and puts fake tools first in PATH. `$P` is the process table, where the simulator
 * provides `proc/PID/{exe,cmdline,environ}` for its daemon.
 */
export const PROLOGUE = `set -u
LC_ALL=C; export LC_ALL
umask 077
R=\${LOCKSTEP_ROOT:-}
PATH="$PATH:$R/snap/bin"; export PATH
C="$R/var/snap/lxd/common"
L="$C/lxd"
D="$L/database"
U="$L/unix.socket"
S="$R/snap/lxd"
P="$R/proc"
`;

/** The systemd service of the LXD daemon. */
export const SERVICE_UNIT = 'snap.lxd.daemon.service';
