/** Splits a finding into its problems: one for each thing that it is about. */
import type { Finding, FindingSubject } from './finding.ts';
import { getFindingCheck } from './checks.ts';
import { getProblemTraits } from './problem-traits.ts';
import { DAY_MS } from '../time/units.ts';

/** The subject of `member-unreachable` for a host that the cluster has lost too. */
export const HOST_DOWN = 'down';

/** `all` are the findings of the same diagnosis. */
export function listSubjects(finding: Finding, all: readonly Finding[]): readonly FindingSubject[] {
  const { kind, members, says, subjects } = finding;
  // A member that is busy with Lockstep's own step is unknown, which is not a problem of the cluster.
  if (kind === 'in-step' || (kind === 'probe-incomplete' && says.of === 'busy')) return [];
  if (subjects !== undefined) return subjects;
  if (members.length === 0 || getProblemTraits(kind).isClusterWide) return [{ member: null, subject: null }];
  const own = members.map((member) => ({ member, subject: findSharedSubject(finding) }));
  if (kind !== 'member-unreachable') return own;
  // Without a quorum there are no heartbeats, but the lost quorum shows that the cluster misses these hosts.
  const down = all.some((one) => one.kind === 'quorum-lost') ? members : (says.down ?? []);
  return [...own, ...down.map((member) => ({ member, subject: HOST_DOWN }))];
}

function findSharedSubject(finding: Finding): string | null {
  const { kind, says } = finding;
  if (kind === 'probe-incomplete' || kind === 'check-incomplete') return getFindingCheck(finding);
  if (kind === 'certificate-expiring' || kind === 'certificate-expired') return says.certificate;
  if (kind === 'daemon-crashed') return says.frame ?? says.pattern;
  return kind === 'microcloud-skew' ? says.snap : null;
}

const CERTIFICATE_DUE_MS = 7 * DAY_MS;

/** Larger counts, such as those of degraded objects, change with every probe. */
const MAX_EXACT_COUNT = 16;

/** Beyond a small count, each doubling adds one. */
export function measureCount(count: number): number {
  return count <= MAX_EXACT_COUNT ? count : MAX_EXACT_COUNT + Math.log2(count / MAX_EXACT_COUNT);
}

/** Returns a number that grows by one when a problem gets worse. Most have no degrees. */
export function measureExtent({ kind, says }: Finding, member: string | null): number {
  if (kind === 'daemon-crashed') return says.count;
  if (kind === 'ovn-degraded') return says.missing;
  if (kind === 'certificate-expiring') return Number(says.remainingMs < CERTIFICATE_DUE_MS);
  if (kind !== 'disk-low') return 0;
  const free = says.free.find((one) => one.member === member);
  // Each halving adds one.
  return -Math.log2(1 + (free?.inodes ?? free?.bytes ?? 0));
}
