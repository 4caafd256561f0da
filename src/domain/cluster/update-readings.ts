/** Decides when a host's pending updates are read again, and what is kept of the previous reading. */
import type { HostUpdatesAnswer, HostUpdatesReading } from '../observation/host-updates.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../observation/observation.ts';
import { HOUR_MS } from '../time/units.ts';

export type ReadingExtent = 'all' | 'services';
export type ReadingCaller = 'command' | 'monitoring';

const RETRY_MS = 15 * 60_000;
/** A restart of a service changes no file. An operator who has just restarted one must see that. */
const SERVICES_INTERVAL_MS: Readonly<Record<ReadingCaller, number>> = { command: 10_000, monitoring: 15 * 60_000 };

export function findReading(
  { hostUpdates = {} }: ClusterObservation,
  { member }: MemberObservation,
): HostUpdatesReading | undefined {
  return Object.hasOwn(hostUpdates, member) ? hostUpdates[member] : undefined;
}

export function listOutdatedServices(cluster: ClusterObservation, host: MemberObservation): readonly string[] {
  const services = findReading(cluster, host)?.services;
  return services != null && services.bootId === (host.facts?.bootId ?? null) ? services.outdated : [];
}

/** Whether an empty list of outdated services shows that there are none. */
export function areServicesRead(cluster: ClusterObservation, host: MemberObservation): boolean {
  const services = findReading(cluster, host)?.services;
  return services != null && services.stamp === host.facts?.aptStamp;
}

/** Returns what must be read from the host, or null if its reading is current or it should be left alone. */
export function findDueExtent(
  cluster: ClusterObservation,
  host: MemberObservation,
  caller: ReadingCaller,
): ReadingExtent | null {
  const { aptStamp, overload, program, unfinishedPackages } = host.facts ?? {};
  if (aptStamp === undefined || overload !== undefined || unfinishedPackages?.isBusy === true) return null;
  const reading = findReading(cluster, host);
  const ageMs = Math.abs(host.at - (reading?.triedAt ?? -Infinity));
  if (aptStamp !== null && program?.isCurrent !== false) {
    if (reading?.apt?.stamp !== aptStamp) return 'all';
    if (reading.apt.answer.kind === 'failed' && Math.abs(host.at - reading.apt.at) >= RETRY_MS) return 'all';
  }
  if (listOutdatedServices(cluster, host).length > 0) return ageMs >= SERVICES_INTERVAL_MS[caller] ? 'services' : null;
  // Without apt, nothing tells the probe that a library was replaced.
  const isUnwatched = aptStamp === null || !areServicesRead(cluster, host);
  return isUnwatched && ageMs >= HOUR_MS ? 'services' : null;
}

/** `facts` are those of the probe before the answer, so a change in between leads to another reading. */
export function advanceReading(
  before: HostUpdatesReading | undefined,
  { aptStamp = null, bootId, program }: MemberFacts,
  { apt, outdatedServices, installed = new Map() }: HostUpdatesAnswer,
  at: number,
): HostUpdatesReading {
  const known = new Map(Object.entries(before?.securitySince ?? {}));
  // Lists that are missing offer no updates, which does not mean that they were installed.
  const waiting =
    apt?.kind === 'listed' && apt.lists.length > 0
      ? apt.updates.filter(({ isSecurity }) => isSecurity).map(({ name }) => name)
      : [...known.keys()];
  const wasFrom = new Map(Object.entries(before?.securityFrom ?? {}));
  const isFrom = new Map([...wasFrom, ...installed]);
  // If the package has been updated since, the fix that waits now is a later one.
  const findSince = (name: string): number | undefined =>
    wasFrom.has(name) && wasFrom.get(name) !== isFrom.get(name) ? undefined : known.get(name);
  // Only root can see which files a service has loaded.
  const outdated = program?.uid === 0 ? outdatedServices : null;
  return {
    triedAt: at,
    apt: apt === null || aptStamp === null ? (before?.apt ?? null) : { stamp: aptStamp, at, answer: apt },
    services: outdated === null ? (before?.services ?? null) : { stamp: aptStamp, bootId: bootId ?? null, outdated },
    securitySince: Object.fromEntries(waiting.map((name) => [name, findSince(name) ?? at])),
    securityFrom: Object.fromEntries([...isFrom].filter(([name]) => waiting.includes(name))),
  };
}
