/**
 * The checks that every member goes through, and how findings relate to them. `src/domain/diagnosis/ladder.ts`
 * evaluates the checks.
 */
import type { MemberName } from '../common/ids.ts';
import { CHECK_IDS, type CheckId } from './check-ids.ts';
import {
  type FindingData,
  FINDING_KINDS,
  type FindingKind,
  getFindingTraits,
  getKindDefinition,
  isFindingKind,
} from './finding-kinds.ts';
import { risksSecondCopy, type Finding, type Severity } from './finding.ts';

export type CheckResult =
  | { readonly check: CheckId; readonly state: 'passed' }
  /** `findings` is never empty, and names kinds of findings in the same diagnosis. */
  | { readonly check: CheckId; readonly state: 'failed' | 'unknown'; readonly findings: readonly FindingKind[] }
  /** The check cannot be decided, because the earlier check `by` is failed or unknown on the member `on`. */
  | { readonly check: CheckId; readonly state: 'blocked'; readonly by: CheckId; readonly on: MemberName };

export interface MemberChecks {
  readonly member: MemberName;
  /** One result per check, in the order of `CHECK_IDS`. */
  readonly results: readonly CheckResult[];
}

/** Returns the check that a finding belongs to, or null for a finding that is about none, such as a foreign lock. */
export function getFindingCheck<K extends FindingKind>({ kind, says }: FindingData<K>): CheckId | null {
  const { check, findCheck } = getKindDefinition(kind);
  return findCheck === undefined ? check : findCheck(says);
}

/** Returns the checks that a finding fails: its own, and the one of the cause that it names. */
export function listAffectedChecks<K extends FindingKind>(finding: FindingData<K>): readonly CheckId[] {
  const cause = getKindDefinition(finding.kind).findNamedCause?.(finding.says) ?? null;
  return [getFindingCheck(finding), cause].filter((check) => check !== null);
}

/** Returns how urgently the operator must act, which can exceed the finding's severity for LXD. */
export function getUrgency({ kind, severity }: Pick<Finding, 'kind' | 'severity'>): Severity {
  return severity === 'info' && getFindingTraits(kind).blocksRuns === true ? 'warning' : severity;
}

const SEVERITY_RANK: Readonly<Record<Severity, number>> = { critical: 0, warning: 1, info: 2 };

/** Stable sort by severity, then causes before their consequences, then by the order of `FINDING_KINDS`. */
export function sortByCause(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted(
    (a, b) =>
      SEVERITY_RANK[a.severity] - SEVERITY_RANK[b.severity] ||
      SEVERITY_RANK[getUrgency(a)] - SEVERITY_RANK[getUrgency(b)] ||
      getCauseRank(a) - getCauseRank(b) ||
      FINDING_KINDS.indexOf(a.kind) - FINDING_KINDS.indexOf(b.kind),
  );
}

function getCauseRank(finding: Finding): number {
  const { precedence } = getFindingTraits(finding.kind);
  if (precedence !== undefined) return -precedence;
  if (risksSecondCopy(finding)) return -1;
  const check = findCauseCheck(finding);
  return check === null ? CHECK_IDS.length : CHECK_IDS.indexOf(check);
}

/** Returns the earliest check whose failure the finding explains. Null if it explains none. */
function findCauseCheck<K extends FindingKind>(finding: FindingData<K> & Pick<Finding, 'severity'>): CheckId | null {
  const check = getFindingCheck(finding);
  const { inconclusive, role, findExplainedCheck } = getKindDefinition(finding.kind);
  if (inconclusive === true) return check === 'ssh' ? check : null;
  // A low disk keeps no member down, but a full one does.
  if (role !== 'root-cause' && finding.severity !== 'critical') return null;
  if (findExplainedCheck !== undefined) return findExplainedCheck(finding.says);
  // LXD compares versions when it starts, so version skew is a reason for a daemon to be down.
  return check === 'versions' ? 'daemon' : check;
}

export function isNote({ kind, severity }: { readonly kind: string; readonly severity: Severity }): boolean {
  return severity === 'info' && isFindingKind(kind) && getFindingTraits(kind).watch === 'note';
}
