/**
 * Runs lab.sh from TypeScript. Arguments are passed as an array, never as a shell string. This file also sets the lab's
 * environment variables.
 */
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const SCRIPT = fileURLToPath(new URL('lab.sh', import.meta.url));
const MAX_OUTPUT = 16 * 1024 * 1024;
/** The exit code of `place_taken` in host/common.sh. */
const SLOT_TAKEN_EXIT_CODE = 75;

/** The slot's bridge or addresses are already in use. */
export class SlotTakenError extends Error {}

/** A lab's directory, subnet and link name tag. Two labs must differ in all three. */
export interface LabSlot {
  readonly dir: string;
  /** The first three octets of the members' /24 subnet, such as `10.77.0`. */
  readonly net: string;
  /** Part of the name of every network link. At most 8 characters. */
  readonly tag: string;
}

/**
 * Whether the members' systemd, snapd and instances are stand-ins or the real programs. LXD and sshd are always real.
 * The kind `emulated` gives m2 and m3 a kernel of their own, and `storage` gives one to every member. The one member
 * of `grub` also has a boot loader.
 */
export type MemberKind = 'stand-in' | 'real' | 'emulated' | 'storage' | 'grub';

/**
 * Real members can also have a signed snap from the lab's own store, Debian's Incus 6.0, Incus 7.0 or LXD, or packages
 * like Zabbly's.
 */
export type LabPackaging = 'snap' | 'signed' | 'incus' | 'incus-7' | 'incus-next' | 'lxd' | 'zabbly';

/** With `ubuntu`, real members still have Debian's packages, but are configured as an Ubuntu server. */
export type LabSystem = 'debian' | 'ubuntu';

export interface ShellResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Returns the slot that the environment variables specify, with the same defaults as lab.sh. */
export function getDefaultSlot(): LabSlot {
  return {
    dir: process.env['LOCKSTEP_LAB_DIR'] ?? join(tmpdir(), 'lockstep-lab'),
    net: process.env['LOCKSTEP_LAB_NET'] ?? '10.77.0',
    tag: process.env['LOCKSTEP_LAB_TAG'] ?? 'lab',
  };
}

export function getDefaultKind(): MemberKind {
  const kind = process.env['LOCKSTEP_LAB_KIND'] ?? 'stand-in';
  if (kind === 'stand-in' || kind === 'real' || kind === 'emulated' || kind === 'storage' || kind === 'grub')
    return kind;
  throw new Error(`LOCKSTEP_LAB_KIND must be stand-in, real, emulated, storage or grub, not ${kind}`);
}

export interface ScriptOptions {
  /** Standard input. */
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** Prints the script's standard output as it arrives. */
  readonly showsProgress?: boolean;
}

/** Runs lab.sh with these arguments. Resolves for any exit code, and rejects only if the script could not be run. */
export function runLabScript(
  slot: LabSlot,
  args: readonly string[],
  { input = '', env: extraEnv = {}, showsProgress = false }: ScriptOptions = {},
): Promise<ShellResult> {
  const env = {
    ...process.env,
    ...extraEnv,
    LOCKSTEP_LAB_DIR: slot.dir,
    LOCKSTEP_LAB_NET: slot.net,
    LOCKSTEP_LAB_TAG: slot.tag,
  };
  return new Promise((resolve, reject) => {
    const child = execFile('bash', [SCRIPT, ...args], { env, maxBuffer: MAX_OUTPUT }, (error, stdout, stderr) => {
      if (error !== null && typeof error.code !== 'number') {
        reject(error);
        return;
      }
      resolve({ code: typeof error?.code === 'number' ? error.code : 0, stdout, stderr });
    });
    if (showsProgress) child.stdout?.pipe(process.stdout);
    child.stdin?.on('error', () => undefined); // the script may exit before its input is written
    child.stdin?.end(input);
  });
}

/** Like `runLabScript`, but throws an error with the script's output if it fails. */
export async function requireLabScript(
  slot: LabSlot,
  args: readonly string[],
  options: ScriptOptions = {},
): Promise<string> {
  const result = await runLabScript(slot, args, options);
  if (result.code !== 0) {
    const message = `lab.sh ${args.join(' ')} exited with code ${result.code}: ${result.stderr.trim() || result.stdout.trim()}`;
    throw result.code === SLOT_TAKEN_EXIT_CODE ? new SlotTakenError(message) : new Error(message);
  }
  return result.stdout;
}
