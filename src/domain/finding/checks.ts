/**
 * The checks that every member goes through, and how findings relate to them. `src/domain/diagnosis/ladder.ts`
 * evaluates the checks.
 */
import type { MemberName } from '../common/ids.ts';
import { CHECK_IDS, type CheckId } from './check-ids.ts';
import type { DeadHostState, FindingData } from './finding-params.ts';
import { FINDING_KINDS, type FindingKind, getFindingTraits, isFindingKind } from './finding-kinds.ts';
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

const INCOMPLETE_PROBE_CHECKS: Readonly<Record<FindingData<'probe-incomplete'>['says']['of'], CheckId>> = {
  nobody: 'ssh',
  garbled: 'ssh',
  busy: 'ssh',
  slow: 'ssh',
  parts: 'snap',
  daemon: 'daemon',
  behind: 'versions',
  table: 'database',
  'tables-differ': 'database',
};

const DEAD_HOST_CHECKS: Readonly<Record<DeadHostState, CheckId>> = {
  silent: 'ssh',
  unreadable: 'ssh',
  uninstalled: 'snap',
  stopped: 'membership',
  fenced: 'membership',
  reinstalled: 'membership',
};

/** Returns the check that a finding belongs to, or null for a finding that is about none, such as a foreign lock. */
export function getFindingCheck(finding: FindingData): CheckId | null {
  if (finding.kind === 'probe-incomplete') return INCOMPLETE_PROBE_CHECKS[finding.says.of];
  if (finding.kind === 'check-incomplete') return finding.says.check;
  if (finding.kind === 'source-unreadable' && finding.says.of === 'pool') return 'storage';
  if (finding.kind === 'space-low' && finding.says.isFull) return 'storage';
  if (finding.kind === 'declared-dead' || finding.kind === 'stale-entry') return DEAD_HOST_CHECKS[finding.says.host];
  if (finding.kind === 'unit-failed-or-disabled' && finding.says.of === 'broken') return 'snap';
  return getFindingTraits(finding.kind).check;
}

/** Returns the checks that a finding fails: its own, and the one of the cause that it names. */
export function listAffectedChecks(finding: FindingData): readonly CheckId[] {
  return [getFindingCheck(finding), findNamedCause(finding)].filter((check) => check !== null);
}

function findNamedCause(finding: FindingData): CheckId | null {
  if (finding.kind === 'cluster-split') return 'membership';
  if (finding.kind === 'crash-loop-other-cause') return finding.says.line?.pools === undefined ? null : 'storage';
  const isApart = finding.kind === 'quorum-lost' && finding.says.of === 'apart' && finding.says.trouble !== null;
  return isApart ? 'peers' : null;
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
  // Two leaders accept conflicting writes, so nothing else is as urgent.
  if (finding.kind === 'cluster-split') return -2;
  if (finding.kind === 'dead-member-running' || finding.kind === 'recovery-unfinished') return -1;
  if (risksSecondCopy(finding)) return -1;
  const check = findCauseCheck(finding);
  return check === null ? CHECK_IDS.length : CHECK_IDS.indexOf(check);
}

/** Returns the earliest check whose failure the finding explains. Null if it explains none. */
function findCauseCheck(finding: Finding): CheckId | null {
  const check = getFindingCheck(finding);
  const { inconclusive, role } = getFindingTraits(finding.kind);
  if (inconclusive === true) return check === 'ssh' ? check : null;
  // A low disk keeps no member down, but a full one does.
  if (role !== 'root-cause' && finding.severity !== 'critical') return null;
  // This finding names the voters that are missing, so it includes its own cause.
  if (finding.kind === 'quorum-lost' && finding.says.of === 'missing') {
    if (finding.says.unseen.length > 0) return 'ssh';
    return finding.says.stopped.length > 0 ? 'daemon' : check;
  }
  if (finding.kind === 'daemon-down' && finding.says.of === 'starting') return null;
  if (finding.kind === 'crash-loop-other-cause' && finding.says.isLeaderless) return null;
  // LXD compares versions when it starts, so version skew is a reason for a daemon to be down.
  return check === 'versions' ? 'daemon' : check;
}

export function isNote({ kind, severity }: { readonly kind: string; readonly severity: Severity }): boolean {
  return severity === 'info' && isFindingKind(kind) && getFindingTraits(kind).watch === 'note';
}
