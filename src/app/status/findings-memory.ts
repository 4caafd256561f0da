/**
 * What a cluster's findings were at the last look, so that the timeline gets an entry when one appears or clears, and none when a
 * look saw the same as before.
 */
import { z } from 'zod';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { FINDING_KINDS, type FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { olderFinding } from '../../domain/timeline/older-texts.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import { sightingsOf, type Sighting } from '../../domain/run/state-observation.ts';
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { titleOf } from '../../messages/findings/index.ts';
import { noLongerWords, notSeenWords } from '../../messages/looks.ts';
import type { AppDeps } from '../context/deps.ts';
import { lookFigures } from './figures.ts';
import {
  findMemberMemory,
  memberStateEntries,
  memberStates,
  withSightings,
  revisionEntries,
  saveMemberMemory,
  type MemberMemory,
} from './member-states.ts';
import { parseJson } from '../../domain/common/json.ts';
import { MEMBER, readableItems, readableValues } from '../context/stored.ts';

/** A finding of the last look. */
interface Remembered {
  /** Null where this Lockstep does not know the kind. */
  readonly kind: FindingKind | null;
  readonly members: readonly MemberName[];
  /** What it was called then. */
  readonly title: string;
}

/**
 * Writes down what a look saw differently from the one before: findings, and what each member does. A finding that a log line tells
 * carries that line's time; one that the probe alone tells happened between this look and the one before.
 */
export function recordLook(
  deps: Pick<AppDeps, 'store' | 'clock' | 'metrics'>,
  cluster: ClusterConfig,
  diagnosis: Diagnosis,
  observation: ClusterObservation,
): Promise<void> {
  deps.metrics?.looked(lookFigures(observation, diagnosis));
  const before = lastOf.get(deps.store)?.get(cluster.name) ?? Promise.resolve();
  const mine = before.catch(() => undefined).then(() => record(deps, cluster, diagnosis, observation));
  lastOf.set(deps.store, (lastOf.get(deps.store) ?? new Map<ClusterName, Promise<void>>()).set(cluster.name, mine));
  return mine;
}

/** One look of a cluster is written down after the other: two at once would both see the same memory. */
const lastOf = new WeakMap<object, Map<ClusterName, Promise<void>>>();

async function record(
  deps: Pick<AppDeps, 'store' | 'clock'>,
  cluster: ClusterConfig,
  diagnosis: Diagnosis,
  observation: ClusterObservation,
): Promise<void> {
  const { store } = deps;
  const key = `findings:${cluster.name}`;
  const names = cluster.members.map(({ name }) => name);
  const before = parseRemembered(await store.getMeta(key), names);
  const members = await findMemberMemory(store, cluster.name);
  const sightings = members === null ? [] : await sightingsSince(store, cluster.name, members.at);
  const states = withSightings(memberStates(observation, diagnosis), sightings, observation.startedAt);
  const now = diagnosis.findings.map((finding): Remembered => {
    return { kind: finding.kind, members: finding.members, title: titleOf(finding) };
  });
  const seen = { cluster: cluster.name, at: observation.endedAt, since: members?.at ?? null };
  const entries = [
    ...notSeen(cluster, members, states.at),
    ...before.filter((one) => one.kind !== 'in-step' && !isAmong(now, one)).map((one) => cleared(seen, one)),
    ...diagnosis.findings.filter((finding) => !isAmong(before, finding)).map((finding) => appeared(seen, finding)),
    ...memberStateEntries(cluster.name, { before: members, now: states, sightings }, names),
    ...revisionEntries(cluster.name, members, states, names),
  ];
  if (entries.length > 0) await store.appendTimeline(entries, deps.clock.nowMs());
  // After the entries: a process that dies in between writes one twice rather than none.
  if (entries.length > 0) await store.setMeta(key, JSON.stringify(now));
  await saveMemberMemory(store, cluster.name, states);
  if (entries.some(({ kind }) => kind === 'member-state')) await renewIncident(store, cluster.name);
}

/** Its card says what the members do. */
async function renewIncident(store: AppDeps['store'], cluster: ClusterName): Promise<void> {
  const incident = await store.findOpenIncident(cluster);
  if (incident === null) return;
  for (const { id } of await store.listCards({ kind: 'incident', incident: incident.id })) await store.touchCard(id);
}

/** What the steps of a run have seen since the last look. Each run begins with a look, so only the newest can have more. */
async function sightingsSince(
  store: Pick<AppDeps['store'], 'listRuns'>,
  cluster: ClusterName,
  at: number,
): Promise<readonly Sighting[]> {
  const runs = await store.listRuns({ cluster, limit: 1 });
  return runs.flatMap((run) => sightingsOf(VERBS, run)).filter((sighting) => sighting.at > at);
}

/** Nobody looked for so long, in ms: what was so in between is not known. A watched cluster may be backed off to five periods. */
const GAP_MS = 15 * 60_000;
const GAP_PERIODS = 6;

function notSeen(
  { name, watchEveryMs }: ClusterConfig,
  members: MemberMemory | null,
  at: number,
): readonly NewTimelineEntry[] {
  if (members === null || at - members.at <= Math.max(GAP_MS, GAP_PERIODS * (watchEveryMs ?? 0))) return [];
  const text = notSeenWords(name, at - members.at);
  return [{ ...entry({ cluster: name, at, since: null }, 'not-seen', text), since: members.at }];
}

/** Titles of the findings at the last look; null when there was none. */
export async function findLastTitles(
  store: Pick<AppDeps['store'], 'getMeta'>,
  cluster: ClusterName,
): Promise<readonly string[] | null> {
  const text = await store.getMeta(`findings:${cluster}`);
  return text === null ? null : parseRemembered(text, []).map(({ title }) => title);
}

/** The same kind on the same members is the same finding, whatever the numbers in its title. */
function isAmong(
  findings: readonly Pick<Remembered, 'kind' | 'members'>[],
  { kind, members }: Pick<Remembered, 'kind' | 'members'>,
): boolean {
  return findings.some(
    (one) =>
      one.kind === kind &&
      one.members.length === members.length &&
      one.members.every((member, index) => member === members[index]),
  );
}

interface Seen {
  readonly cluster: ClusterName;
  /** When this look ended, and the one before; ms UTC. */
  readonly at: number;
  readonly since: number | null;
}

function appeared(seen: Seen, finding: Finding): NewTimelineEntry {
  return {
    ...entry(seen, 'finding-appeared', titleOf(finding)),
    ...momentOf(finding, seen),
    finding: finding.kind,
    members: finding.members,
  };
}

/** How much older than the end of a look a line may be that this look did not find yet: it was read before that, by another clock. */
const LOOK_MS = 60_000;

/**
 * When it happened: the log line's own time where one tells, else between the last look that did not see it and the first that did. A
 * line from before that last look tells of an earlier time when it was so.
 */
export function momentOf(
  { evidence }: Pick<Finding, 'evidence'>,
  seen: Pick<Seen, 'at' | 'since'>,
): Pick<NewTimelineEntry, 'happenedAt' | 'since'> {
  const from = seen.since === null ? Number.NEGATIVE_INFINITY : seen.since - LOOK_MS;
  const logged = evidence.flatMap(({ source, at }) => (source === 'log' && at !== null && at >= from ? [at] : []));
  if (logged.length > 0) return { happenedAt: Math.min(seen.at, ...logged) };
  return { happenedAt: seen.at, ...sinceOf(seen) };
}

function cleared(seen: Seen, { kind, members, title }: Remembered): NewTimelineEntry {
  return {
    ...entry(seen, 'finding-cleared', noLongerWords(title)),
    ...sinceOf(seen),
    ...(kind === null ? {} : { finding: kind, members }),
  };
}

function sinceOf({ since }: Pick<Seen, 'since'>): { readonly since?: number } {
  return since === null ? {} : { since };
}

function entry(seen: Seen, kind: 'finding-appeared' | 'finding-cleared' | 'not-seen', text: string): NewTimelineEntry {
  return {
    happenedAt: seen.at,
    kind,
    cluster: seen.cluster,
    run: null,
    incident: null,
    member: null,
    actor: 'lockstep',
    text,
    evidence: null,
  };
}

/** A value that can't be read counts as nothing remembered: the worst is one entry too many. */
function parseRemembered(text: string | null, names: readonly MemberName[]): readonly Remembered[] {
  const value = parseJson(text);
  const older = Object.entries(OLDER_TITLES.safeParse(value).data ?? {});
  return REMEMBERED.safeParse(value).data ?? older.map(([id, title]) => ({ ...olderFinding(id, names), title }));
}

const REMEMBERED = readableItems(
  z.object({ kind: z.enum(FINDING_KINDS).nullable().catch(null), members: readableItems(MEMBER), title: z.string() }),
);
const OLDER_TITLES = readableValues(z.string());
