/**
 * Reads the timing of a recovery from the members' own records: systemd calls and file timestamps. All lab members
 * share this machine's clock.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../lab/lab.ts';

const LOCKSTEP_DIR = '/var/snap/lxd/common/lockstep';

/** A `systemctl` call that changed a unit on a member. */
export interface UnitCall {
  /** Epoch ms. */
  readonly at: number;
  readonly verb: string;
  readonly unit: string;
}

export function readUnitCalls(lab: Lab, from: number): readonly UnitCall[] {
  return lab.members
    .flatMap(({ name }) => readFileSync(join(lab.place.dir, name, 'state', 'calls'), 'utf8').split('\n'))
    .filter((line) => line !== '')
    .map((line) => {
      const [at = '', verb = '', unit = ''] = line.split('\t');
      return { at: Number(at) * 1000, verb, unit };
    })
    .filter(({ at }) => at >= from)
    .sort((a, b) => a.at - b.at);
}

/** Returns the time from the first stop call to the last start call, in ms. Throws if either is missing. */
export function stopToStart(calls: readonly UnitCall[]): number {
  const first = calls.find(({ verb }) => verb === 'stop');
  const last = calls.findLast(({ verb, unit }) => verb === 'start' && unit === 'snap.lxd.daemon.service');
  if (first === undefined || last === undefined) throw new Error('no stop call or no start call was recorded');
  return last.at - first.at;
}

export interface FileTimes {
  /** When Lockstep's directory was created on the last member. The lock file is written immediately afterward. */
  readonly markedAt: number;
  /** When the patch was written on the first member that received it. */
  readonly patchedAt: number;
  /** The longest `tar` duration on any member, from the creation of the archive to its last write. */
  readonly tarMs: number;
}

export async function readFileTimes(lab: Lab, run: string): Promise<FileTimes> {
  const perMember = await Promise.all(lab.members.map(({ name }) => readMemberFileTimes(lab, name, run)));
  const patched = perMember.flatMap(({ patchedAt }) => (patchedAt === null ? [] : [patchedAt]));
  return {
    markedAt: Math.max(...perMember.map(({ markedAt }) => markedAt)),
    patchedAt: Math.min(...patched),
    tarMs: Math.max(...perMember.map(({ tarMs }) => tarMs)),
  };
}

interface MemberFileTimes {
  readonly markedAt: number;
  readonly patchedAt: number | null;
  readonly tarMs: number;
}

async function readMemberFileTimes(lab: Lab, member: string, run: string): Promise<MemberFileTimes> {
  const [folder, tar, patch] = await Promise.all(
    [LOCKSTEP_DIR, `${LOCKSTEP_DIR}/${run}/database.tgz`, `${LOCKSTEP_DIR}/${run}/patch.sql`].map((path) =>
      stat(lab, member, path),
    ),
  );
  if (!folder || !tar) throw new Error(`${member} has no backup of ${run}`);
  return { markedAt: folder.born, patchedAt: patch?.written ?? null, tarMs: tar.written - tar.born };
}

async function stat(lab: Lab, member: string, path: string): Promise<{ born: number; written: number } | null> {
  const { code, stdout } = await lab.exec(member, ['stat', '-c', '%.3W %.3Y', path]);
  if (code !== 0) return null;
  const [born = 0, written = 0] = stdout
    .trim()
    .split(' ')
    .map((seconds) => Number(seconds) * 1000);
  return { born, written };
}
