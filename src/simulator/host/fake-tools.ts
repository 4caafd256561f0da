/**
 * The fake tools: small shell scripts named after real tools, which come first in a member's PATH. One script forwards
 * calls to the simulator over named pipes. It uses shell builtins and one `mkfifo`, because starting Node for each call
 * would cost more than everything else combined. The response is itself a shell script, so printing it needs no process
 * either. The other scripts answer locally.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BOOT_FILE_BYTES } from '../model/old-kernels.ts';
import { requireHostTool } from './files.ts';
import type { SimulatorLayout } from './layout.ts';

/** The tools whose calls are forwarded to the simulator. */
export const FORWARDED_TOOLS: readonly string[] = [
  'snap',
  'systemctl',
  'unsquashfs',
  'journalctl',
  'lxd',
  'lxc',
  'incus',
  'incusd',
  'apt-get',
  'apt-cache',
  'dpkg',
  'dpkg-query',
  'dpkg-reconfigure',
  'systemd-run',
  'curl',
  'sqlite3',
  'nsenter',
  'pgrep',
  'kill',
];

/**
 * The script that forwards a fake tool's call to the simulator. It uses the files `<root>.io/q/PID.*`: `.a` for the
 * arguments, `.in` for standard input, `.r` for the pipe that wakes the script, and `.o` for the response.
 */
const FORWARDER = `#!/bin/sh
d=$LOCKSTEP_ROOT.io q=$LOCKSTEP_ROOT.io/q/$$
[ -p "$d/ctl" ] || { echo "\${0##*/}: no rehearsal here" >&2; exit 70; }
mkfifo "$q.r" 2>/dev/null || { rm -f "$q.r"; mkfifo "$q.r"; } || exit 70
case "\${0##*/} $* " in sqlite3*|*' - '*|*' @- '*) cat >"$q.in" ;; esac
printf '%s\\0' "\${0##*/}" "\${REHEARSAL_ROOT:-0}" "$@" >"$q.a"
exec 3<>"$q.r"
printf '%s\\n' "$$" 1<>"$d/ctl"
read -r answer <&3
. "$q.o"
`;

const SUDO = `#!/bin/sh
if [ -e "$LOCKSTEP_ROOT.io/sudo-refused" ]; then echo 'sudo: a password is required' >&2; exit 1; fi
while :; do
  case \${1-} in
    -u) shift 2 ;;
    -n|-H|-E|-S|-i|--) shift ;;
    -k|-K|-v|-l) exit 0 ;;
    -V|--version) echo 'Sudo version 1.9.13p3'; exit 0 ;;
    *) break ;;
  esac
done
REHEARSAL_ROOT=1; export REHEARSAL_ROOT
exec "$@"
`;

const UNAME = `#!/bin/sh
n=\${LOCKSTEP_ROOT##*/}
case $* in
  -nm|-n\\ -m) echo "$n x86_64" ;;
  -n) echo "$n" ;;
  -m|-p|-i) echo x86_64 ;;
  *) exec @uname "$@" ;;
esac
`;

const HOSTNAME = `#!/bin/sh
echo "\${LOCKSTEP_ROOT##*/}"
`;

const ID = `#!/bin/sh
u=1000 n=ops
[ "\${REHEARSAL_ROOT:-0}" = 1 ] && u=0 n=root
case $* in -u) echo "$u" ;; -un) echo "$n" ;; *) exec @id "$@" ;; esac
`;

const DISK_BYTES = 100 * 1024 ** 3;

/**
 * Reports the free disk space that the scenario sets, in blocks of 4096 bytes. The pools are on another disk, which is half
 * empty. The files in /boot have the size that they stand for.
 */
const STAT = `#!/bin/sh
case $* in
  "-f -c %a %S $LOCKSTEP_ROOT/boot") read -r bytes 2>/dev/null <"$4/.free-bytes" && { echo "$bytes 1"; exit 0; } ;;
  "-c %s $LOCKSTEP_ROOT/boot/"*) shift 2; for file; do [ ! -e "$file" ] || echo ${BOOT_FILE_BYTES}; done; exit 0 ;;
esac
if [ "\${1-}" = -f ]; then
  read -r blocks <"$LOCKSTEP_ROOT.io/free-blocks"
  case "\${2-} \${3-}" in
    "-c %a %S %d %c %b"*) echo "$blocks 4096 6000000 6553600 ${DISK_BYTES / 4096}"; exit 0 ;;
    "-c "*" stat %a %S %d %c %b"*) echo "\${3%% *} stat 100000000 4096 6000000 6553600 200000000"; exit 0 ;;
    "-c %a %S %d %c") echo "$blocks 4096 6000000 6553600"; exit 0 ;;
    "-c %a %S") echo "$blocks 4096"; exit 0 ;;
  esac
fi
exec @stat "$@"
`;

const DF = `#!/bin/sh
read -r blocks <"$LOCKSTEP_ROOT.io/free-blocks"
printf 'Filesystem 1024-blocks Used Available Capacity Mounted on\\n/dev/vda1 104857600 1 %s 1%% /\\n' $((blocks * 4))
`;

/** Reports the member's time, shifted by the scenario's clock offset. */
const DATE = `#!/bin/sh
read -r off <"$LOCKSTEP_ROOT.io/clock-offset" 2>/dev/null
if [ "\${off:-0}" = 0 ]; then exec @date "$@"; fi
exec @date -d "$off seconds" "$@"
`;

/** Keeps journal lines in the member's directory, away from the host's journal. */
const LOGGER = `#!/bin/sh
for message in "$@"; do :; done
printf '%s\\n' "$message" >>"$LOCKSTEP_ROOT.io/syslog"
`;

/** Stands for `chown`, because one user owns all of a member's files, and for `apt-config` and `sshd -t`, which have no settings to read. */
const NO_OP = '#!/bin/sh\n';

const LOCAL_TOOLS: Readonly<Record<string, string>> = {
  sudo: SUDO,
  uname: UNAME,
  hostname: HOSTNAME,
  id: ID,
  stat: STAT,
  df: DF,
  date: DATE,
  logger: LOGGER,
  chown: NO_OP,
  'apt-config': NO_OP,
  sshd: NO_OP,
};

export function writeFakeTools(layout: SimulatorLayout): void {
  mkdirSync(layout.bin, { recursive: true });
  const forwarderPath = join(layout.bin, '.ask');
  writeFileSync(forwarderPath, FORWARDER, { mode: 0o755 });
  for (const name of FORWARDED_TOOLS) symlinkSync('.ask', join(layout.bin, name));
  for (const [name, text] of Object.entries(LOCAL_TOOLS)) {
    const resolved = text.replaceAll(/@(uname|id|stat|date)\b/g, (_, tool: string) => requireHostTool(tool));
    writeFileSync(join(layout.bin, name), resolved, { mode: 0o755 });
  }
}

/** Returns a member's PATH: the fake tools, then the host's standard directories. */
export function buildMemberPath(layout: SimulatorLayout): string {
  return [layout.bin, '/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'].join(':');
}
