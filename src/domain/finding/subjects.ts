/** Splits a finding into its problems: one for each thing that it is about. */
import type { Finding, FindingSubject } from './finding.ts';
import { type FindingData, type FindingKind, getKindDefinition, getProblemTraits } from './finding-kinds.ts';

/** The subject of `member-unreachable` for a host that the cluster has lost too. */
export const HOST_DOWN = 'down';

/** `all` are the findings of the same diagnosis. */
export function listSubjects(finding: Finding, all: readonly Finding[]): readonly FindingSubject[] {
  const { kind, members, says, subjects } = finding;
  if (!isProblem(finding)) return [];
  if (subjects !== undefined) return subjects;
  if (members.length === 0 || getProblemTraits(kind).isClusterWide) return [{ member: null, subject: null }];
  const own = members.map((member) => ({ member, subject: findSharedSubject(finding) }));
  if (kind !== 'member-unreachable') return own;
  // Without a quorum there are no heartbeats, but the lost quorum shows that the cluster misses these hosts.
  const down = all.some((one) => one.kind === 'quorum-lost') ? members : (says.down ?? []);
  return [...own, ...down.map((member) => ({ member, subject: HOST_DOWN }))];
}

function isProblem<K extends FindingKind>({ kind, says }: FindingData<K>): boolean {
  return getKindDefinition(kind).isProblem?.(says) ?? true;
}

function findSharedSubject<K extends FindingKind>({ kind, says }: FindingData<K>): string | null {
  return getKindDefinition(kind).findSubject?.(says) ?? null;
}

/** Larger counts, such as those of degraded objects, change with every probe. */
const MAX_EXACT_COUNT = 16;

/** Beyond a small count, each doubling adds one. */
export function measureCount(count: number): number {
  return count <= MAX_EXACT_COUNT ? count : MAX_EXACT_COUNT + Math.log2(count / MAX_EXACT_COUNT);
}

/** Returns a number that grows by one when a problem gets worse. Most have no degrees. */
export function measureExtent<K extends FindingKind>({ kind, says }: FindingData<K>, member: string | null): number {
  return getKindDefinition(kind).measureExtent?.(says, member) ?? 0;
}
