/**
 * What each member does and which revision it has, remembered from look to look, so that the timeline gets a structured entry
 * (`member-state`, `revision-changed`) when that changes and none otherwise. The lanes of a timeline are drawn from exactly these
 * entries. Owns the memory; reads the diagnosis and what a look found in the members' directories.
 *
 * A look that saw nothing new moves only the time of the last look, which is kept in the process and written every few minutes: a
 * restart makes an interval wider, never wrong.
 */
import { z } from 'zod';
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { Sighting } from '../../domain/run/state-observation.ts';
import { MEMBER_STATES, type MemberState, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Store } from '../../ports/store.ts';
import { memberStateWords, revisionChangedWords } from '../../messages/looks.ts';
import { parseJson } from '../../domain/common/json.ts';
import { readableValues } from '../context/stored.ts';

export interface MemberMemory {
  /** When that look ended, ms UTC. */
  readonly at: number;
  /** Member → what it did then. */
  readonly states: Readonly<Record<string, MemberState>>;
  /** Member → what it had installed when it answered last. */
  readonly revisions: Readonly<Record<string, Installed>>;
}

interface Installed {
  readonly revision: string;
  readonly version: string | null;
}

export function memberStates(observation: ClusterObservation, diagnosis: Diagnosis): MemberMemory {
  const patched = new Set(observation.members.filter(({ facts }) => hasPatch(facts)).map(({ member }) => member));
  const states = diagnosis.members.map((each) => [each.member, stateOf(each, patched)] as const);
  const revisions = diagnosis.members.flatMap(({ member, revision, version }) =>
    revision === null ? [] : [[member, { revision, version }] as const],
  );
  return { at: observation.endedAt, states: Object.fromEntries(states), revisions: Object.fromEntries(revisions) };
}

function hasPatch(facts: ClusterObservation['members'][number]['facts']): boolean {
  return (facts?.leftovers?.patchGlobal ?? null) !== null;
}

/** A daemon that serves has no use for a file that waits: what counts is that it serves. */
function stateOf({ member, reachable, phase }: MemberAssessment, patched: ReadonlySet<MemberName>): MemberState {
  if (!reachable) return 'unreachable';
  return phase !== 'serving' && patched.has(member) ? 'patched' : phase;
}

/** What a step saw while the look was under way is newer than what the look says of that member. */
export function withSightings(look: MemberMemory, sightings: readonly Sighting[], begun: number): MemberMemory {
  const newer = sightings.filter(({ at }) => at > begun).map(({ member, state }) => [member, state] as const);
  return { ...look, states: { ...look.states, ...Object.fromEntries(newer) } };
}

interface Looks {
  readonly before: MemberMemory | null;
  readonly now: MemberMemory;
  /** What steps saw between the two, oldest first. */
  readonly sightings: readonly Sighting[];
}

/**
 * One entry per member that does something else than it was last seen to do; every member at the first look. What a step saw before the
 * look did has the moment of that step.
 */
export function memberStateEntries(
  cluster: ClusterName,
  { before, now, sightings }: Looks,
  members: readonly MemberName[],
): readonly NewTimelineEntry[] {
  return members.flatMap((member) => {
    const state = now.states[member];
    const step = sightings.findLast((one) => one.member === member);
    if (state === undefined || (before?.states[member] === state && (step === undefined || step.state === state)))
      return [];
    return [
      {
        happenedAt: step?.state === state ? step.at : now.at,
        kind: 'member-state' as const,
        cluster,
        run: null,
        incident: null,
        member,
        actor: 'lockstep',
        text: memberStateWords(member, state),
        evidence: null,
        state,
        ...sinceOf(step, state, before?.states[member] === undefined ? null : before.at),
      },
    ];
  });
}

function sinceOf(step: Sighting | undefined, state: MemberState, look: number | null): { readonly since?: number } {
  if (step !== undefined) return { since: step.state === state ? step.since : step.at };
  return look === null ? {} : { since: look };
}

/** One entry per member that has another revision than when it answered last; none for one that is seen for the first time. */
export function revisionEntries(
  cluster: ClusterName,
  before: MemberMemory | null,
  now: MemberMemory,
  members: readonly MemberName[],
): readonly NewTimelineEntry[] {
  return members.flatMap((member) => {
    const [had, has] = [before?.revisions[member], now.revisions[member]];
    if (before === null || had === undefined || has === undefined || had.revision === has.revision) return [];
    return [
      {
        happenedAt: now.at,
        since: before.at,
        kind: 'revision-changed' as const,
        cluster,
        run: null,
        incident: null,
        member,
        actor: 'lockstep',
        text: revisionChangedWords(member, had, has),
        evidence: null,
      },
    ];
  });
}

/** Longest time for which the moment of the last look is kept in the process alone, in ms. */
const FLUSH_MS = 5 * 60_000;

interface Kept {
  readonly memory: MemberMemory;
  readonly writtenAt: number;
}

const kept = new WeakMap<object, Map<ClusterName, Kept>>();

function keptOf(store: object): Map<ClusterName, Kept> {
  const found = kept.get(store) ?? new Map<ClusterName, Kept>();
  kept.set(store, found);
  return found;
}

export async function findMemberMemory(
  store: Pick<Store, 'getMeta'>,
  cluster: ClusterName,
): Promise<MemberMemory | null> {
  return keptOf(store).get(cluster)?.memory ?? parseMemory(await store.getMeta(keyOf(cluster)));
}

/** Written when something changed, or when the last write is a few minutes old. Members that did not answer keep their revision. */
export async function saveMemberMemory(
  store: Pick<Store, 'setMeta' | 'getMeta'>,
  cluster: ClusterName,
  memory: MemberMemory,
): Promise<void> {
  const before = await findMemberMemory(store, cluster);
  const now = { ...memory, revisions: { ...before?.revisions, ...memory.revisions } };
  const writtenAt = keptOf(store).get(cluster)?.writtenAt ?? null;
  const isSame = before !== null && JSON.stringify({ ...before, at: 0 }) === JSON.stringify({ ...now, at: 0 });
  if (isSame && writtenAt !== null && Math.abs(now.at - writtenAt) < FLUSH_MS) {
    keptOf(store).set(cluster, { memory: now, writtenAt });
    return;
  }
  await store.setMeta(keyOf(cluster), JSON.stringify(now));
  keptOf(store).set(cluster, { memory: now, writtenAt: now.at });
}

function keyOf(cluster: ClusterName): string {
  return `members:${cluster}`;
}

/** A value that can't be read counts as nothing remembered: the worst is one entry too many. */
function parseMemory(text: string | null): MemberMemory | null {
  return MEMORY.safeParse(parseJson(text)).data ?? null;
}

const MEMORY = z.object({
  at: z.number(),
  states: readableValues(z.enum(MEMBER_STATES)),
  revisions: readableValues(z.object({ revision: z.string(), version: z.string().nullable().catch(null) })).catch({}),
});
