/**
 * Adds up how long each instance of an incident or a run was affected, in time linear in their number. Times are epoch ms.
 *
 * Invariant: an instance on a silent host only may have been down, until its host returns and its process shows.
 */
import { groupCopies } from '../cluster/instances.ts';
import { IMPACT_GROUPS, type ImpactGroup, type InstanceImpact } from '../cluster/impact.ts';
import type { ProblemKind } from '../diagnosis/problem-sources.ts';
import { mayBeStopped, type AffectedInstance } from '../observation/known-problems.ts';
import type { ClusterObservation, RunningInstance } from '../observation/observation.ts';
import { summarizeImpact } from '../problems/instances.ts';
import type { ProblemRecord } from '../problems/record.ts';
import { MINUTE_MS, type DurationRange } from '../time/units.ts';

/** An uninterrupted time in which an instance is affected in one way. It began after `after`, if that is known, and by `from`. */
interface Stretch {
  readonly member: string;
  readonly condition: ImpactGroup;
  readonly after: number | null;
  readonly from: number;
  /** A run's step has shut the instance down. */
  readonly isByStep?: true;
}

/** A stretch that has ended after `until`, and by `to`. */
export interface Span extends Omit<Stretch, 'condition'> {
  readonly until: number;
  readonly to: number;
  /** It was last seen at `to`, and may have lasted longer. */
  readonly isEndUnknown?: true;
}

/** `most` is null if the start or the end of a stretch was not observed. */
export interface Total {
  readonly condition: ImpactGroup;
  readonly least: number;
  readonly most: number | null;
  /** Oldest first. Lockstep 0.7.0 and earlier stored none. */
  readonly spans: readonly Span[];
}

export interface OwnedInstance {
  /** In the form of `RunningInstance.name`. */
  readonly name: string;
  readonly current: Stretch | null;
  /** The stretches that have ended, with one total per condition. */
  readonly totals: readonly Total[];
}

interface StretchEnd extends Pick<Span, 'until' | 'to' | 'isEndUnknown'> {
  readonly condition: ImpactGroup;
}

/** Starts a stretch for each of the instances that has none. */
export function takeInstances(
  owned: readonly OwnedInstance[],
  affected: readonly AffectedInstance[],
): readonly OwnedInstance[] {
  if (affected.length === 0) return owned;
  const all = new Map(owned.map((instance) => [instance.name, instance]));
  for (const { name, member, condition, after = null, since } of affected) {
    const { current = null, totals = [] } = all.get(name) ?? {};
    if (current === null && condition !== 'changing')
      all.set(name, { name, totals, current: { member, condition, after, from: since } });
  }
  return [...all.values()];
}

export function endStretch(
  { name, current, totals }: OwnedInstance,
  { condition, until, to, isEndUnknown }: StretchEnd,
): OwnedInstance {
  if (current === null) return { name, current, totals };
  const { member, after, from, isByStep } = current;
  const marks = { ...(isByStep && { isByStep }), ...(isEndUnknown && { isEndUnknown }) };
  const { least = 0, most = 0, spans = [] } = totals.find((total) => total.condition === condition) ?? {};
  const total = {
    condition,
    least: least + Math.max(0, until - from),
    most: most === null || after === null || isEndUnknown ? null : most + Math.max(0, to - after),
    spans: appendSpan(spans, { member, after, from, until: Math.max(from, until), to, ...marks }),
  };
  return { name, current: null, totals: [...totals.filter((other) => other.condition !== condition), total] };
}

const MAX_SPANS = 20;

/** Beyond the limit, the last span only grows by a time in which the instance may have been affected. */
function appendSpan(spans: readonly Span[], span: Span): readonly Span[] {
  const last = spans[MAX_SPANS - 1];
  return last === undefined ? [...spans, span] : spans.with(-1, { ...last, to: span.to });
}

interface InstanceProbe {
  readonly before: ProblemRecord;
  readonly record: ProblemRecord;
  readonly observation: ClusterObservation;
}

interface Owned {
  readonly problems: readonly {
    readonly kind: ProblemKind;
    readonly member: string | null;
    readonly after?: number | undefined;
    readonly from: number;
  }[];
  readonly instances: readonly OwnedInstance[];
  readonly unlisted: readonly string[];
}

/** `isOwn` says whether the instances of a member concern the incident. */
export function advanceOwnedInstances(
  owned: Owned,
  probe: InstanceProbe,
  isOwn: (member: string) => boolean,
): Omit<Owned, 'problems'> {
  const { before, record } = probe;
  const silences = findSilences(owned, probe);
  const returned = listReturnedHosts(owned, silences, probe);
  const tracked = takeInstances(owned.instances, listRestarted(returned, silences, probe));
  const now = new Map(record.instances.map((instance) => [instance.name, instance]));
  const findEnd = createStretchEnder(probe);
  const continued = tracked.map((instance): OwnedInstance => {
    const { name, current } = instance;
    if (current === null) return instance;
    const shown = now.get(name);
    if (shown === undefined || !isSameStretch(current, shown)) return endStretch(instance, findEnd(name, current));
    // The host is back, and the instance is not.
    const isConfirmed = current.condition === 'unknown' && shown.condition !== 'unknown';
    return isConfirmed ? { ...instance, current: { ...current, condition: 'down' } } : instance;
  });
  const earlier = new Map(before.instances.map((instance) => [instance.name, instance]));
  const isNew = (instance: AffectedInstance): boolean => {
    const previous = earlier.get(instance.name);
    return previous === undefined || previous.condition === 'changing' || !isSameStretch(previous, instance);
  };
  const added = record.instances
    .filter((instance) => isNew(instance) && isOwn(instance.member))
    .map((instance) => (mayBeStopped(instance) ? { ...instance, ...silences.get(instance.member) } : instance));
  const instances = takeInstances(continued, added);
  const unlisted = [...new Set([...owned.unlisted, ...record.unlisted.filter(isOwn)])];
  const named = new Set(record.instances.filter(mayBeStopped).map(({ member }) => member));
  return {
    instances: [...instances, ...listRebooted({ ...owned, instances }, probe)],
    unlisted: unlisted.filter((member) => !named.has(member) && !returned.includes(member)),
  };
}

function isSameStretch(before: Pick<AffectedInstance, 'condition'>, now: AffectedInstance): boolean {
  return mayBeStopped(before) ? mayBeStopped(now) : before.condition === now.condition;
}

type Silences = ReadonlyMap<string, Pick<AffectedInstance, 'since' | 'after'>>;

/**
 * Returns when each unlisted host fell silent, which is when the downtime of its instances began, however late a probe
 * names them. A host that answers again can have another problem by then, such as a daemon that does not start.
 */
function findSilences({ problems, unlisted }: Owned, { before }: InstanceProbe): Silences {
  const troubled = unlisted.filter((member) =>
    before.problems.some((problem) => problem.member === member && problem.alertedAt !== null),
  );
  return new Map(
    troubled.flatMap((member) => {
      const own = problems.filter((problem) => problem.member === member);
      const silences = own.filter(({ kind }) => kind === 'member-unreachable');
      const last = silences.at(-1);
      if (last === undefined) return [];
      // If the host fell silent more than once in this outage, its instances may have stopped at any of those times.
      const outageFrom = own.findLast(({ kind }) => kind === 'outage')?.from ?? last.from;
      const first = silences.find(({ from }) => from >= outageFrom) ?? last;
      return [[member, { since: last.from, after: first.after }]];
    }),
  );
}

function listRunning({ members }: ClusterObservation, member: string): readonly RunningInstance[] {
  return members.find((node) => node.member === member)?.facts?.instances?.running ?? [];
}

/** Lists the unlisted hosts that have shown how old their instances are, and are back or never lost their power. */
function listReturnedHosts(
  { unlisted }: Owned,
  silences: Silences,
  { record, observation }: InstanceProbe,
): readonly string[] {
  return unlisted.filter((member) => {
    const running = listRunning(observation, member);
    if (running.length === 0 || running.some(({ ageMs }) => ageMs === undefined)) return false;
    const since = silences.get(member)?.since ?? -Infinity;
    if (running.some(({ ageMs = 0 }) => observation.endedAt - ageMs < since)) return true;
    return !record.problems.some((problem) => problem.member === member && problem.isAlert);
  });
}

/** An instance that was started since its unlisted host fell silent was down, although no probe could name it. */
function listRestarted(
  hosts: readonly string[],
  silences: Silences,
  { observation }: InstanceProbe,
): readonly AffectedInstance[] {
  return hosts.flatMap((member) => {
    const silence = silences.get(member);
    if (silence === undefined) return [];
    return listRunning(observation, member)
      .filter(({ ageMs = Infinity }) => observation.endedAt - ageMs >= silence.since)
      .map(({ name }) => ({ name, member, condition: 'down', ...silence }) as const);
  });
}

/** LXD has started the instances of a host within this time after its boot. */
const AUTOSTART_MS = 10 * MINUTE_MS;

/**
 * Lists the instances that no probe has found affected, although their host has booted since its problem began. That
 * happens if Lockstep could reach no member. Otherwise the records have named those that ran, and a user started the rest.
 */
function listRebooted({ problems, instances }: Owned, { observation }: InstanceProbe): readonly OwnedInstance[] {
  const { endedAt, members } = observation;
  const known = new Set(instances.map(({ name }) => name));
  const firstProblems = new Map(problems.toReversed().map((problem) => [problem.member, problem]));
  if (!members.every(({ member }) => firstProblems.has(member))) return [];
  return members.flatMap(({ member, facts }) =>
    (facts?.instances?.running ?? []).flatMap(({ name, ageMs = Infinity, afterBootMs = Infinity }) => {
      const { from = Infinity, after } = firstProblems.get(member) ?? {};
      const startedAt = endedAt - ageMs;
      if (startedAt - afterBootMs < from || known.has(name) || afterBootMs > AUTOSTART_MS) return [];
      const total: Total = {
        condition: 'down',
        least: afterBootMs,
        most: after === undefined ? null : startedAt - after,
        spans: [{ member, after: after ?? null, from: startedAt - afterBootMs, until: startedAt, to: startedAt }],
      };
      return [{ name, current: null, totals: [total] }];
    }),
  );
}

function createStretchEnder({ before, observation }: InstanceProbe): (name: string, stretch: Stretch) => StretchEnd {
  const { startedAt, endedAt, members } = observation;
  const until = before.probe?.startedAt ?? startedAt;
  let copies: ReturnType<typeof groupCopies> | undefined;
  return (name, stretch) => {
    const { member, condition, from } = stretch;
    if (!mayBeStopped(stretch)) return { condition, until, to: endedAt };
    copies ??= groupCopies(members);
    const copy = copies.get(name)?.[0];
    if (copy === undefined) {
      const isListed = members.some((node) => node.member === member && node.facts?.instances != null);
      return { condition: isListed ? 'down' : condition, until, to: endedAt };
    }
    if (copy.ageMs === undefined) return { condition, until, to: endedAt };
    if (endedAt - copy.ageMs < from) return { condition: 'unmanaged', until, to: endedAt };
    // If it was started on another member, the silent host may have kept its copy running.
    return {
      condition: copy.member === member ? 'down' : condition,
      until: startedAt - copy.ageMs,
      to: endedAt - copy.ageMs,
    };
  };
}

export interface InstanceDowntime {
  readonly name: string;
  readonly condition: ImpactGroup;
  readonly duration: DurationRange;
  readonly isOngoing: boolean;
  readonly spans: readonly Span[];
}

/**
 * Returns each way in which each instance was affected. A stretch that has not ended counts until `lastSeenAt`. That an
 * instance could not be managed is left out if it was also down, or may have been.
 */
export function listDowntimes(instances: readonly OwnedInstance[], lastSeenAt: number): readonly InstanceDowntime[] {
  return instances.flatMap((instance) => {
    const { name, current } = instance;
    const { totals } =
      current === null ? instance : endStretch(instance, { ...current, until: lastSeenAt, to: lastSeenAt });
    const shown = totals.filter(({ condition }) => condition !== 'unmanaged' || totals.length === 1);
    return shown.map(({ condition, least, most, spans }) => {
      const isOngoing = current?.condition === condition;
      const duration = { least, most: isOngoing ? Infinity : (most ?? Infinity) };
      return { name, condition, isOngoing, duration, spans };
    });
  });
}

/** Puts each instance in the worst group that it was in. */
export function summarizeDowntimes(downtimes: readonly InstanceDowntime[]): InstanceImpact {
  const bestFirst = downtimes.toSorted(
    (a, b) => IMPACT_GROUPS.indexOf(b.condition) - IMPACT_GROUPS.indexOf(a.condition),
  );
  const worst = new Map(bestFirst.map(({ name, condition }) => [name, { name, condition, member: '', since: 0 }]));
  return summarizeImpact({ instances: [...worst.values()], unlisted: [] });
}
