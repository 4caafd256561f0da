/**
 * The one text that a probe runs on a member. Owns how the parts are put together; they, and the framing of the answer (a header
 * with a nonce, per part its name, exit code and exact length, and an end line, so that nothing a member prints can pass for a frame
 * and a cut answer is noticed), are in `script/`. It only reads.
 */
import { ABSENT_SCRIPT } from './absent.ts';
import { BINARY_SCRIPT } from './binary.ts';
import { DAEMON_SCRIPT } from './daemon.ts';
import { DISK_SCRIPT } from './disk.ts';
import { FILES_SCRIPT } from './files.ts';
import { BEGIN, FRAME, nonceLine, OPENING } from './frame.ts';
import { OWN_PROCESSES } from './processes.ts';
import { PROLOGUE } from './prologue.ts';
import { SNAPD_SCRIPT } from './snapd.ts';
import { STAGED_SCRIPT } from './staged.ts';

export interface ProbeScriptOptions {
  /** Unique per probe; comes back in the answer's first and last line. `[A-Za-z0-9_-]{1,64}`. */
  readonly nonce: string;
  /** Keys of binaries that were measured before and need not be read again. Others than well-formed ones are left out. */
  readonly knownBinaries?: readonly string[];
}

const BINARY_KEY_PATTERN = /^(?:[0-9x]{1,16}|running):\d{1,15}:\d{1,15}:\d{1,20}$/;
const MOST_KEYS = 64;

/** Seconds for a question to snapd. Each takes 2 to 3 s on a host whose cores are busy with a crash loop; without the answer nothing is planned. */
const SNAPD_S = 10;

const RUN = `run snap ${String(SNAPD_S)} snap list lxd &
run changes ${String(SNAPD_S)} snap changes lxd &
run hold ${String(SNAPD_S)} snap get system refresh.hold &
run store ${String(SNAPD_S)} snap get system store.access &
snapd_api &
run host 2 uname -nm &
daemon &
files &
processes &
logs &
staged &
binaries &
wait
`;

/** The probe's text. Throws on a nonce that is not one: that is a bug of the caller. */
export function compileProbe(options: ProbeScriptOptions): string {
  const known = (options.knownBinaries ?? []).filter((key) => BINARY_KEY_PATTERN.test(key)).slice(0, MOST_KEYS);
  const values = `${nonceLine(options.nonce)}KNOWN=' ${known.join(' ')} '\n`;
  return [
    PROLOGUE,
    values,
    ABSENT_SCRIPT,
    OPENING,
    OWN_PROCESSES,
    DAEMON_SCRIPT,
    DISK_SCRIPT,
    FILES_SCRIPT,
    STAGED_SCRIPT,
    BINARY_SCRIPT,
    SNAPD_SCRIPT,
    BEGIN,
    RUN,
    FRAME,
  ].join('');
}
