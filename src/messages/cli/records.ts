/** What `audit`, `archive`, `backup` and `restore` say of Lockstep's own records. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Hint } from '../hint.ts';

interface TimelineHead {
  readonly sequence: number;
  readonly hash: string;
}

type ChainCheckResult =
  | { readonly ok: true; readonly head: TimelineHead | null }
  | {
      readonly ok: false;
      readonly sequence: number;
      readonly reason: 'head' | 'gap' | 'unreadable' | 'damaged' | 'previous-hash' | 'hash';
    };

export function formatChainCheckResult(chain: ChainCheckResult): string {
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

export function formatArchivesIntact(files: number, folder: string): string {
  return `What was archived is whole too: ${files} ${files === 1 ? 'file' : 'files'} in ${folder}.`;
}

export function formatArchiveMissing({ sequence, hash }: TimelineHead, folder: string): string {
  return `Entries up to ${sequence} were archived, and no file in ${folder} ends with ${hash}: put it back there.`;
}

const UNREADABLE_REASONS: Readonly<Record<string, string>> = {
  foreign: 'it is no archive of Lockstep',
  'long-line': 'it has a line of more than 64 MiB',
  malformed: 'a record in it is incomplete',
  later: 'a later Lockstep wrote it',
};

/** An archive that is not what was written. */
export function formatArchiveError(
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
    : `${path} can't be read: ${UNREADABLE_REASONS[read.reason] ?? read.reason}.`;
}

interface ArchiveContents {
  readonly first: { readonly sequence: number; readonly recordedAt: number };
  readonly final: { readonly recordedAt: number };
  readonly last: TimelineHead;
  readonly incidents: readonly Pick<Incident, 'id' | 'cluster' | 'opened' | 'title'>[];
  readonly runs: readonly Pick<Run, 'id' | 'cluster' | 'createdAt' | 'strategy' | 'state'>[];
}

export function formatPartialVerification(): string {
  return "Only this file's timeline entries were verified. To verify its runs and incidents too, put it into archive/ in its data directory.";
}

export function formatEmptyArchive(): string {
  return 'There is nothing in it.';
}

/** One line each. */
export function formatArchiveContents(
  file: string,
  { first, final, last, incidents, runs }: ArchiveContents,
): readonly string[] {
  const line = (id: string, at: number, cluster: ClusterName, about: string): string =>
    `  ${id}  ${formatDate(at)}  ${cluster}: ${about}`;
  return [
    `Entries ${first.sequence} to ${last.sequence}, ${formatDate(first.recordedAt)} to ${formatDate(final.recordedAt)}, are whole. The last is ${last.hash}.`,
    ...incidents.map(({ id, cluster, opened, title }) => line(id, opened.at, cluster, title)),
    ...runs.map(({ id, cluster, createdAt, strategy, state }) => line(id, createdAt, cluster, `${strategy}, ${state}`)),
    `Next: lockstep archive ${file} ${incidents[0]?.id ?? runs[0]?.id ?? 'everything'}`,
  ];
}

function formatDate(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

export function formatNotInArchive(typed: string, suggestion: string | null): Hint {
  return { text: `There is nothing about ${JSON.stringify(typed)} in it.`, next: suggestion ?? 'everything' };
}

export function formatBackupCreated(file: string, dataDir: string, head: TimelineHead | null): string {
  const last = head === null ? '' : `, the last is ${head.hash}`;
  return `${file} holds all of ${dataDir}. Its timeline is whole: ${head?.sequence ?? 0} entries${last}.`;
}

export function formatArchivesNotIncluded(folder: string): string {
  return `What was archived is not in it: copy ${folder} as well.`;
}

export function formatBackupVerificationFailed(file: string): Hint {
  return { text: `${file} was written, but its timeline is not whole.`, next: 'lockstep audit verify' };
}

/** `aside`: where the data from before is; `stopped`: the runs that were open in the backup. */
export function formatRestoreResult(
  { file, dataDir }: { readonly file: string; readonly dataDir: string },
  previousDataPath: string | null,
  stopped: readonly Pick<Run, 'id' | 'cluster' | 'state'>[],
): readonly string[] {
  return [
    `${dataDir} is what ${file} held.`,
    ...(previousDataPath === null ? [] : [`What was there before is in ${previousDataPath}.`]),
    ...stopped.map(({ id, cluster, state }) =>
      state === 'paused'
        ? `Run ${id} on ${cluster} was in progress in the backup. It is paused, and needs a new approval to continue.`
        : `Run ${id} on ${cluster} had changed nothing when the backup was made. It is stale; plan it again if it is still needed.`,
    ),
  ];
}
