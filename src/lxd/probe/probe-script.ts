/**
 * Assembles the probe: the single read-only script that reports the state of a member. The other files in `probe/`
 * supply its sections, and `../parse/` parses its output. Scripts that change a member are built elsewhere: `../steps/`
 * has one step type per file, and `../shell/` has the script builder and the shared fragments.
 *
 * The output consists of a header with a nonce, then one part per command with its name, exit code, exact length and
 * contents, then an end line. This framing reveals truncated output and cannot be forged by anything a member prints.
 */
import { NO_LXD_SCRIPT } from './no-lxd.ts';
import { BINARY_SCRIPT } from './binary.ts';
import { DAEMON_SCRIPT } from './daemon.ts';
import { DISK_SCRIPT } from './disk.ts';
import { FILES_SCRIPT } from './files.ts';
import { RECORD_START, PRINT_FRAME, buildNonceLine, FRAME_SETUP } from './frame.ts';
import { OWN_PROCESSES } from './processes.ts';
import { PROLOGUE } from './prologue.ts';
import { SNAPD_SCRIPT } from './snapd.ts';
import { STAGED_SCRIPT } from './staged.ts';

export interface ProbeScriptOptions {
  /** Unique for each probe and echoed in the first and last line of the output. Must match `[A-Za-z0-9_-]{1,64}`. */
  readonly nonce: string;
  /**
   * The cache keys (revision, size, mtime and inode) of lxd binaries that were measured earlier and need not be read
   * again. Malformed keys are ignored.
   */
  readonly knownBinaries?: readonly string[];
}

const BINARY_KEY_PATTERN = /^(?:[0-9x]{1,16}|running):\d{1,15}:\d{1,15}:\d{1,20}$/;
const MAX_KNOWN_BINARIES = 64;

/**
 * The timeout for each snapd query, in seconds. A query takes 2 to 3 s on a host that is busy with a crash loop, and no
 * plan can be made without the answer.
 */
const SNAPD_TIMEOUT_S = 10;

const RUN_SECTIONS = `run snap ${String(SNAPD_TIMEOUT_S)} snap list lxd &
run changes ${String(SNAPD_TIMEOUT_S)} snap changes lxd &
run hold ${String(SNAPD_TIMEOUT_S)} snap get system refresh.hold &
run store ${String(SNAPD_TIMEOUT_S)} snap get system store.access &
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

/** Builds the probe script. Throws on an invalid nonce, which is a bug in the caller. */
export function compileProbe(options: ProbeScriptOptions): string {
  const knownKeys = (options.knownBinaries ?? [])
    .filter((key) => BINARY_KEY_PATTERN.test(key))
    .slice(0, MAX_KNOWN_BINARIES);
  const variables = `${buildNonceLine(options.nonce)}KNOWN=' ${knownKeys.join(' ')} '\n`;
  return [
    PROLOGUE,
    variables,
    NO_LXD_SCRIPT,
    FRAME_SETUP,
    OWN_PROCESSES,
    DAEMON_SCRIPT,
    DISK_SCRIPT,
    FILES_SCRIPT,
    STAGED_SCRIPT,
    BINARY_SCRIPT,
    SNAPD_SCRIPT,
    RECORD_START,
    RUN_SECTIONS,
    PRINT_FRAME,
  ].join('');
}
