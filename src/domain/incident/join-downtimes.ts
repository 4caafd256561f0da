/**
 * Joins two records of one instance's downtime. Times are epoch ms.
 *
 * Invariant: the instance is down whenever either record has it down, and a time that both have counts once.
 */
import { mayBeStopped } from '../observation/known-problems.ts';
import { endStretch, type OwnedInstance, type Span, type Total } from './instance-downtime.ts';

/** A time in which an instance was down, or may have been. `until` and `to` are Infinity if it has not ended. */
export interface Outage extends Span {
  readonly condition: Total['condition'];
}

/** Oldest first. */
export function listOutages({ current, totals }: OwnedInstance): readonly Outage[] {
  const ended = totals.flatMap(({ condition, spans }) => spans.map((span) => ({ ...span, condition })));
  const ongoing = current === null ? [] : [{ ...current, until: Infinity, to: Infinity }];
  return [...ended, ...ongoing].filter(mayBeStopped).toSorted((a, b) => a.from - b.from);
}

export function overlaps(a: Span, b: Span): boolean {
  return a.from <= b.until && b.from <= a.until;
}

export function joinDowntimes(a: OwnedInstance, b: OwnedInstance): OwnedInstance {
  const outages: Outage[] = [];
  for (const outage of [...listOutages(a), ...listOutages(b)].toSorted((x, y) => x.from - y.from)) {
    const last = outages.at(-1);
    if (last !== undefined && overlaps(last, outage)) outages[outages.length - 1] = mergeOutages(last, outage);
    else outages.push(outage);
  }
  const joined = buildDowntime(a.name, outages, [...a.totals, ...b.totals].flatMap(withoutOutages));
  const running = [a.current, b.current].find((current) => current !== null && !mayBeStopped(current)) ?? null;
  return { ...joined, current: joined.current ?? running };
}

function mergeOutages(first: Outage, next: Outage): Outage {
  const last = next.until > first.until ? next : first;
  // A step that was sent while the instance was already down has not stopped it.
  const isByStep = [first, next].some((one) => one.isByStep === true && (one.after ?? one.from) <= first.from);
  return {
    member: first.member,
    condition: next.condition === 'down' ? 'down' : first.condition,
    after: first.after === null ? null : Math.min(first.after, next.after ?? Infinity),
    from: first.from,
    until: last.until,
    to: Math.max(first.to, next.to),
    ...(isByStep && { isByStep }),
    ...(last.isEndUnknown && { isEndUnknown: true }),
  };
}

/** Returns what a total has besides its outages: another condition, or time for which no span was stored. */
function withoutOutages(total: Total): readonly Total[] {
  const { condition, least, most, spans } = total;
  if (!mayBeStopped(total) || spans.length === 0) return [total];
  const rest = spans.reduce((left, { from, until }) => left - (until - from), least);
  return rest <= 0 ? [] : [{ condition, least: rest, most: most === null ? null : rest, spans: [] }];
}

/** Adds up outages that do not overlap, on top of the `other` totals. */
export function buildDowntime(name: string, outages: readonly Outage[], other: readonly Total[] = []): OwnedInstance {
  let instance: OwnedInstance = { name, current: null, totals: other };
  for (const { until, to, isEndUnknown, ...current } of outages) {
    instance = { ...instance, current };
    if (to !== Infinity)
      instance = endStretch(instance, { ...current, until, to, ...(isEndUnknown && { isEndUnknown }) });
  }
  return instance;
}
