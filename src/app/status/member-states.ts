/**
 * Stores each member's state and revision between probes, so that the timeline gets a `member-state` or
 * `revision-changed` entry only when one of them changes. The timeline chart's swimlanes are drawn from these entries.
 *
 * A probe without changes only advances the last probe time, which is kept in memory and written every few minutes. A
 * restart can therefore widen a recorded interval, but cannot make it wrong.
 */
import { hasLiveRead } from '../../domain/cluster/freshness.ts';
import { listMembersWithoutQuorum, listSlowHosts } from '../../domain/diagnosis/health.ts';
import { assessImpact } from '../../domain/diagnosis/impact.ts';
import { NO_IMPACT, type InstanceImpact } from '../../domain/message-params/impact.ts';
import * as z from 'zod';
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { StateObservation } from '../../domain/run/state-observation.ts';
import {
  buildOwnEntry,
  MEMBER_STATES,
  type MemberState,
  type NewTimelineEntry,
} from '../../domain/timeline/timeline.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { formatMemberStateChange, formatRevisionChange } from '../../messages/probe-changes.ts';
import { parseJson } from '../../domain/common/json.ts';
import { lenientRecord } from '../context/stored-schemas.ts';

export interface MemberStateSnapshot {
  /** End time of the probe, in ms since the epoch. */
  readonly at: number;
  /** Each member's state at the end of the probe, by member name. */
  readonly states: Readonly<Record<string, MemberState>>;
  /** The LXD revision and version that each member had installed when it last responded, by member name. */
  readonly revisions: Readonly<Record<string, Installed>>;
  /** The members whose daemon runs but has no quorum. Their state is `waiting`. */
  readonly withoutQuorum: readonly string[];
  readonly impact: InstanceImpact;
}

interface Installed {
  readonly revision: string;
  readonly version: string | null;
}

export function computeMemberStates(observation: ClusterObservation, diagnosis: Diagnosis): MemberStateSnapshot {
  const patched = new Set(observation.members.filter(({ facts }) => hasPatch(facts)).map(({ member }) => member));
  const leaderless = listMembersWithoutLeader(observation);
  // During a quorum recovery, a survivor can rejoin the old cluster, which has a quorum of its own.
  const withoutQuorum = listMembersWithoutQuorum(diagnosis).filter((member) => leaderless.includes(member));
  const states = diagnosis.members.map((each) => {
    if (listSlowHosts(diagnosis).some(({ member }) => member === each.member)) return [each.member, 'unknown'] as const;
    const state = withoutQuorum.includes(each.member) ? 'waiting' : getMemberState(each, patched);
    return [each.member, state === 'serving' && leaderless.includes(each.member) ? 'unknown' : state] as const;
  });
  const revisions = diagnosis.members.flatMap(({ member, revision, version }) =>
    revision === null ? [] : [[member, { revision, version }] as const],
  );
  return {
    at: observation.endedAt,
    states: Object.fromEntries(states),
    revisions: Object.fromEntries(revisions),
    withoutQuorum,
    impact: assessImpact(observation, diagnosis),
  };
}

/** A daemon reports that it is ready even without a leader, for example after its removal or the loss of the voters. */
function listMembersWithoutLeader({ members }: ClusterObservation): readonly MemberName[] {
  return members.flatMap(({ member, facts }) => (hasLiveRead({ facts }) ? [] : [member]));
}

function hasPatch(facts: ClusterObservation['members'][number]['facts']): boolean {
  return (facts?.leftovers?.patchGlobal ?? null) !== null;
}

/**
 * Returns a member's state. An online member counts as `serving` even if a database patch file is present, because a
 * running LXD does not read that file.
 */
function getMemberState({ member, reachable, phase }: MemberAssessment, patched: ReadonlySet<MemberName>): MemberState {
  if (!reachable) return 'unreachable';
  return phase !== 'serving' && patched.has(member) ? 'patched' : phase;
}

/**
 * Overrides the probed member states with those that a run's steps observed after the probe started, which are newer.
 */
export function withStepObservations(
  probed: MemberStateSnapshot,
  observations: readonly StateObservation[],
  probeStartedAt: number,
): MemberStateSnapshot {
  const newer = observations
    .filter(({ at }) => at > probeStartedAt)
    .map(({ member, state }) => [member, state] as const);
  return { ...probed, states: { ...probed.states, ...Object.fromEntries(newer) } };
}

interface ProbePair {
  readonly before: MemberStateSnapshot | null;
  readonly now: MemberStateSnapshot;
  /** The member states that a run's steps observed between the probes `before` and `now`, oldest first. */
  readonly observations: readonly StateObservation[];
}

/**
 * Returns one timeline entry for each member whose state has changed, or for every member on the first probe. A change
 * that a run's step observed first gets that step's timestamp.
 */
export function memberStateEntries(
  cluster: ClusterName,
  { before, now, observations }: ProbePair,
  members: readonly MemberName[],
): readonly NewTimelineEntry[] {
  return members.flatMap((member) => {
    const state = now.states[member];
    const step = observations.findLast((one) => one.member === member);
    if (state === undefined || (before?.states[member] === state && (step === undefined || step.state === state)))
      return [];
    const cause =
      state === 'waiting' && now.withoutQuorum.includes(member) ? ({ finding: 'quorum-lost' } as const) : {};
    const at = step?.state === state ? step.at : now.at;
    const entry = buildOwnEntry(cluster, 'member-state', at, formatMemberStateChange(member, { state, ...cause }));
    const since = sinceField(step, state, before?.states[member] === undefined ? null : before.at);
    return [{ ...entry, member, state, ...cause, ...since }];
  });
}

function sinceField(
  step: StateObservation | undefined,
  state: MemberState,
  probed: number | null,
): { readonly since?: number } {
  if (step !== undefined) return { since: step.state === state ? step.since : step.at };
  return probed === null ? {} : { since: probed };
}

/**
 * Returns one entry for each member whose revision has changed since it last responded. A member seen for the first
 * time gets none.
 */
export function revisionEntries(
  cluster: ClusterName,
  before: MemberStateSnapshot | null,
  now: MemberStateSnapshot,
  members: readonly MemberName[],
): readonly NewTimelineEntry[] {
  return members.flatMap((member) => {
    const [oldBuild, newBuild] = [before?.revisions[member], now.revisions[member]];
    if (before === null || oldBuild === undefined || newBuild === undefined || oldBuild.revision === newBuild.revision)
      return [];
    const text = formatRevisionChange(member, oldBuild, newBuild);
    return [{ ...buildOwnEntry(cluster, 'revision-changed', now.at, text), member, since: before.at }];
  });
}

/** Maximum time for which the last probe time is kept only in memory. */
const FLUSH_MS = 5 * 60_000;

interface CachedSnapshot {
  readonly snapshot: MemberStateSnapshot;
  readonly writtenAt: number;
}

const caches = new WeakMap<object, Map<ClusterName, CachedSnapshot>>();

function getCache(store: object): Map<ClusterName, CachedSnapshot> {
  const cache = caches.get(store) ?? new Map<ClusterName, CachedSnapshot>();
  caches.set(store, cache);
  return cache;
}

export async function loadMemberStates(
  store: Pick<Store, 'getMeta'>,
  cluster: ClusterName,
): Promise<MemberStateSnapshot | null> {
  return getCache(store).get(cluster)?.snapshot ?? parseSnapshot(await store.getMeta(META_KEYS.memberStates(cluster)));
}

/**
 * Saves the member states if they have changed or the last write is older than `FLUSH_MS`. Members that did not respond
 * keep their last known revision.
 */
export async function saveMemberStates(
  store: Pick<Store, 'setMeta' | 'getMeta'>,
  cluster: ClusterName,
  snapshot: MemberStateSnapshot,
): Promise<void> {
  const before = await loadMemberStates(store, cluster);
  const now = { ...snapshot, revisions: { ...before?.revisions, ...snapshot.revisions } };
  const writtenAt = getCache(store).get(cluster)?.writtenAt ?? null;
  const isSame = before !== null && JSON.stringify({ ...before, at: 0 }) === JSON.stringify({ ...now, at: 0 });
  if (isSame && writtenAt !== null && Math.abs(now.at - writtenAt) < FLUSH_MS) {
    getCache(store).set(cluster, { snapshot: now, writtenAt });
    return;
  }
  await store.setMeta(META_KEYS.memberStates(cluster), JSON.stringify(now));
  getCache(store).set(cluster, { snapshot: now, writtenAt: now.at });
}

/**
 * Parses the stored member states. An unreadable value counts as absent, which at worst causes a duplicate timeline
 * entry.
 */
function parseSnapshot(text: string | null): MemberStateSnapshot | null {
  return SNAPSHOT.safeParse(parseJson(text)).data ?? null;
}

const INSTANCE_GROUP = z.object({ names: z.array(z.string()).readonly(), count: z.number() });

const SNAPSHOT = z.object({
  withoutQuorum: z.array(z.string()).catch([]),
  impact: z
    .object({
      down: INSTANCE_GROUP,
      unknown: INSTANCE_GROUP,
      duplicated: INSTANCE_GROUP,
      unmanaged: INSTANCE_GROUP,
      unlisted: z.array(z.string()).readonly().exactOptional(),
    })
    .catch(NO_IMPACT),
  at: z.number(),
  states: lenientRecord(z.enum(MEMBER_STATES)),
  revisions: lenientRecord(z.object({ revision: z.string(), version: z.string().nullable().catch(null) })).catch({}),
});
