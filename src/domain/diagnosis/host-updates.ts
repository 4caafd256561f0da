/**
 * Each host's pending updates and due reboot, as the cards, the JSON and the metrics give them.
 *
 * Invariant: a host has counts only if apt has listed them in its current state, from current security lists.
 */
import type { MemberName } from '../common/ids.ts';
import { findRebootDueSince, needsReboot } from './shared/reboot-need.ts';
import {
  getScope,
  type HostUpdatesReading,
  type PendingPackage,
  type SecurityLists,
  type UpdateScope,
} from '../observation/host-updates.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';
import { DAY_MS } from '../time/units.ts';
import { areServicesRead, findReading, listOutdatedServices } from '../cluster/update-readings.ts';
import type { UnusedKernel } from '../observation/boot-facts.ts';
import { findUnusedKernel } from './facts/kernels.ts';

export const UNKNOWN_UPDATES_REASONS = [
  'unreachable',
  'program-outdated',
  'no-apt',
  'not-read',
  'read-failed',
  'no-lists',
  'stale-lists',
  'unfinished',
] as const;
type UnknownUpdatesReason = (typeof UNKNOWN_UPDATES_REASONS)[number];

export interface UpdateCount {
  /** Includes the security updates. */
  readonly total: number;
  readonly security: number;
}

export type UnknownUpdates =
  | {
      readonly kind: 'unknown';
      readonly reason: Exclude<UnknownUpdatesReason, 'read-failed' | 'stale-lists' | 'unfinished'>;
    }
  | { readonly kind: 'unknown'; readonly reason: 'unfinished'; readonly packages: readonly string[] }
  | { readonly kind: 'unknown'; readonly reason: 'read-failed'; readonly error: string }
  | { readonly kind: 'unknown'; readonly reason: 'stale-lists'; readonly listsDate: number };

type PendingUpdates =
  | {
      readonly kind: 'known';
      readonly counts: Readonly<Record<UpdateScope, UpdateCount>>;
      readonly securityUpdates: readonly PendingPackage[];
      readonly listsDate: number;
    }
  | UnknownUpdates;

export interface HostUpdates {
  readonly member: MemberName;
  readonly pending: PendingUpdates;
  /** When the oldest security update that was last known to wait was first listed. It outlasts an unknown count. */
  readonly securitySince: number | null;
  readonly isRebootDue: boolean | null;
  readonly rebootDueSince: number | null;
  readonly outdatedServices: readonly string[];
  readonly unusedKernel: UnusedKernel | null;
}

/** Debian's security lists expire after this time. Ubuntu's have no expiry. */
const MAX_LISTS_AGE_MS = 7 * DAY_MS;

export function listHostUpdates(cluster: ClusterObservation): readonly HostUpdates[] {
  return cluster.members.map((host) => {
    const reading = findReading(cluster, host);
    const outdatedServices = listOutdatedServices(cluster, host);
    const isRebootDue = needsReboot(host, outdatedServices);
    const firstListed = Object.values(reading?.securitySince ?? {});
    return {
      member: host.member,
      pending: assessPending(host, reading),
      securitySince: firstListed.length === 0 ? null : Math.min(...firstListed),
      isRebootDue: isRebootDue === false && !areServicesRead(cluster, host) ? null : isRebootDue,
      rebootDueSince: isRebootDue === true ? findRebootDueSince(cluster, host) : null,
      outdatedServices,
      unusedKernel: findUnusedKernel(host),
    };
  });
}

function assessPending({ facts, at }: MemberObservation, reading: HostUpdatesReading | undefined): PendingUpdates {
  if (facts === null) return { kind: 'unknown', reason: 'unreachable' };
  if (facts.aptStamp === null) return { kind: 'unknown', reason: 'no-apt' };
  if (facts.program?.isCurrent === false) return { kind: 'unknown', reason: 'program-outdated' };
  // apt counts a package as installed as soon as it is unpacked.
  const unfinished = facts.unfinishedPackages?.isBusy === false ? facts.unfinishedPackages.packages : [];
  if (unfinished.length > 0)
    return { kind: 'unknown', reason: 'unfinished', packages: unfinished.map(({ name }) => name) };
  if (facts.aptStamp === undefined || reading?.apt?.stamp !== facts.aptStamp)
    return { kind: 'unknown', reason: 'not-read' };
  const { answer } = reading.apt;
  if (answer.kind === 'failed') return { kind: 'unknown', reason: 'read-failed', error: answer.text };
  // A further suite, such as one of Ubuntu Pro, can go for weeks without a new release file.
  const newest = answer.lists.toSorted((a, b) => a.date - b.date).at(-1);
  if (newest === undefined) return { kind: 'unknown', reason: 'no-lists' };
  if (isStale(newest, at)) return { kind: 'unknown', reason: 'stale-lists', listsDate: newest.date };
  const counts = {
    host: countUpdates(answer.updates, 'host'),
    cluster: countUpdates(answer.updates, 'cluster'),
    held: countUpdates(answer.updates, 'held'),
  };
  const securityUpdates = answer.updates.filter(({ isSecurity }) => isSecurity);
  return { kind: 'known', counts, securityUpdates, listsDate: newest.date };
}

function isStale({ date, validUntil }: SecurityLists, now: number): boolean {
  return now > Math.min(date + MAX_LISTS_AGE_MS, validUntil ?? Infinity);
}

function countUpdates(packages: readonly PendingPackage[], scope: UpdateScope): UpdateCount {
  const inScope = packages.filter((pending) => getScope(pending) === scope);
  return { total: inScope.length, security: inScope.filter(({ isSecurity }) => isSecurity).length };
}
