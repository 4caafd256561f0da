/**
 * Decides when a finding has cleared. Its absence from a probe proves nothing, because another problem can hide or
 * replace it. It stays open until the checks that it failed are seen to pass.
 */
import type { MemberName } from '../common/ids.ts';
import type { CheckId } from '../enums/check-ids.ts';
import type { MemberChecks } from '../finding/checks.ts';
import { getFindingTraits, type FindingKind } from '../finding/finding-kinds.ts';

/** A finding that the timeline has reported and not yet cleared. */
export interface OpenFinding {
  /** Null if this Lockstep version does not know the stored kind. */
  readonly kind: FindingKind | null;
  readonly members: readonly MemberName[];
  readonly title: string;
  /** The checks that it failed. Absent if an older version stored it. */
  readonly checks?: readonly CheckId[] | undefined;
  /** False if it is only informational. */
  readonly isProblem?: boolean | undefined;
  /** When a probe last reported it (epoch ms). Set only while it is hidden. */
  readonly lastSeenAt?: number | undefined;
}

interface Probe {
  readonly findings: readonly OpenFinding[];
  /** The check results of the members that are still in the cluster. */
  readonly checks: readonly MemberChecks[];
}

/** `dropped`: it neither ended nor matters any longer, as when its member was removed. */
export type FindingOutcome = 'present' | 'hidden' | 'cleared' | 'dropped';

export function getFindingOutcome(finding: OpenFinding, probe: Probe): FindingOutcome {
  if (probe.findings.some((other) => isSameFinding(finding, other))) return 'present';
  const { kind, members } = finding;
  const affected = probe.checks.filter(({ member }) => members.length === 0 || members.includes(member));
  if (kind === 'in-step' || affected.length < members.length) return 'dropped';
  const continues = probe.findings.some(
    (other) => other.kind === kind && (members.length === 0 || other.members.some((one) => members.includes(one))),
  );
  const needed = listDecidingChecks(finding);
  const hasPassed = affected.every(({ results }) =>
    results.every(({ check, state }) => state === 'passed' || !needed.includes(check)),
  );
  return hasPassed && !continues ? 'cleared' : 'hidden';
}

/** Findings are the same if they have the same kind and members, even if the numbers in their titles differ. */
export function isSameFinding(one: Pick<OpenFinding, 'kind' | 'members'>, other: OpenFinding): boolean {
  return one.kind === other.kind && one.members.join() === other.members.join();
}

/** A finding without a check, such as a stopped instance, can be ruled out only on a member whose database responds. */
function listDecidingChecks({ kind, checks = [] }: OpenFinding): readonly CheckId[] {
  return checks.length > 0 ? checks : [(kind === null ? null : getFindingTraits(kind).check) ?? 'database'];
}
