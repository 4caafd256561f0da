/** What `audit`, `archive`, `backup` and `restore` say of Lockstep's own records. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Advice } from '../advice.ts';

interface Head {
  readonly sequence: number;
  readonly hash: string;
}

type Chain =
  | { readonly ok: true; readonly head: Head | null }
  | {
      readonly ok: false;
      readonly sequence: number;
      readonly reason: 'head' | 'gap' | 'unreadable' | 'damaged' | 'previous-hash' | 'hash';
    };

export function chainWords(chain: Chain): string {
  if (chain.ok) {
    if (chain.head === null) return 'The timeline is empty.';
    return `The chain is whole: ${chain.head.sequence} entries, the last is ${chain.head.hash}.`;
  }
  const { reason, sequence } = chain;
  switch (reason) {
    case 'head':
      return 'The chain is whole but does not hold the expected hash: its end was cut off, or it is another one.';
    case 'gap':
      return `The chain is broken: entry ${sequence} is missing, or stands elsewhere.`;
    case 'unreadable':
      return `The chain is broken at entry ${sequence}: it can't be read, the database is damaged.`;
    case 'damaged':
      return 'The chain is whole, but the indexes of the timeline are damaged: a list of some of its entries may lack one.';
    case 'previous-hash':
    case 'hash':
      return `The chain is broken at entry ${sequence}: it, or the one before, was changed.`;
    default:
      return assertNever(reason);
  }
}

export function archivesWholeWords(files: number, folder: string): string {
  return `What was archived is whole too: ${files} ${files === 1 ? 'file' : 'files'} in ${folder}.`;
}

export function archiveMissingWords({ sequence, hash }: Head, folder: string): string {
  return `Entries up to ${sequence} were archived, and no file in ${folder} ends with ${hash}: put it back there.`;
}

const UNREADABLE: Readonly<Record<string, string>> = {
  foreign: 'it is no archive of Lockstep',
  'long-line': 'it has a line of more than 64 MiB',
  malformed: 'a record in it is incomplete',
  later: 'a later Lockstep wrote it',
};

/** An archive that is not what was written. */
export function badArchiveWords(
  path: string,
  read:
    | { readonly kind: 'changed'; readonly sequence: number }
    | { readonly kind: 'other-file' }
    | { readonly kind: 'unreadable'; readonly reason: string },
): string {
  if (read.kind === 'other-file')
    return `${path} is not what was archived: its SHA-256 is not the one recorded in the timeline.`;
  return read.kind === 'changed'
    ? `${path} is not what was archived: entry ${read.sequence} was changed, or is missing.`
    : `${path} can't be read: ${UNREADABLE[read.reason] ?? read.reason}.`;
}

interface Contents {
  readonly first: { readonly sequence: number; readonly recordedAt: number };
  readonly final: { readonly recordedAt: number };
  readonly last: Head;
  readonly incidents: readonly Pick<Incident, 'id' | 'cluster' | 'opened' | 'title'>[];
  readonly runs: readonly Pick<Run, 'id' | 'cluster' | 'createdAt' | 'strategy' | 'state'>[];
}

export function unverifiedRunsWords(): string {
  return "Only this file's timeline entries were verified. To verify its runs and incidents too, put it into archive/ in its data directory.";
}

export function emptyArchiveWords(): string {
  return 'There is nothing in it.';
}

/** One line each. */
export function archiveLines(file: string, { first, final, last, incidents, runs }: Contents): readonly string[] {
  const line = (id: string, at: number, cluster: ClusterName, about: string): string =>
    `  ${id}  ${dayOf(at)}  ${cluster}: ${about}`;
  return [
    `Entries ${first.sequence} to ${last.sequence}, ${dayOf(first.recordedAt)} to ${dayOf(final.recordedAt)}, are whole. The last is ${last.hash}.`,
    ...incidents.map(({ id, cluster, opened, title }) => line(id, opened.at, cluster, title)),
    ...runs.map(({ id, cluster, createdAt, strategy, state }) => line(id, createdAt, cluster, `${strategy}, ${state}`)),
    `Next: lockstep archive ${file} ${incidents[0]?.id ?? runs[0]?.id ?? 'everything'}`,
  ];
}

function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

export function notInArchive(typed: string, near: string | null): Advice {
  return { text: `There is nothing about ${JSON.stringify(typed)} in it.`, next: near ?? 'everything' };
}

export function backedUpWords(file: string, dataDir: string, head: Head | null): string {
  const last = head === null ? '' : `, the last is ${head.hash}`;
  return `${file} holds all of ${dataDir}. Its timeline is whole: ${head?.sequence ?? 0} entries${last}.`;
}

export function archivesApartWords(folder: string): string {
  return `What was archived is not in it: copy ${folder} as well.`;
}

export function backupNotWhole(file: string): Advice {
  return { text: `${file} was written, but its timeline is not whole.`, next: 'lockstep audit verify' };
}

/** `aside`: where the data from before is; `stopped`: the runs that were open in the backup. */
export function restoredLines(
  { file, dataDir }: { readonly file: string; readonly dataDir: string },
  aside: string | null,
  stopped: readonly Pick<Run, 'id' | 'cluster' | 'state'>[],
): readonly string[] {
  return [
    `${dataDir} is what ${file} held.`,
    ...(aside === null ? [] : [`What was there before is in ${aside}.`]),
    ...stopped.map(({ id, cluster, state }) =>
      state === 'paused'
        ? `Run ${id} on ${cluster} was in progress in the backup. It is paused, and needs a new approval to continue.`
        : `Run ${id} on ${cluster} had changed nothing when the backup was made. It is stale; plan it again if it is still needed.`,
    ),
  ];
}
