/** Keeps a cluster from looking better only because an open problem is out of sight. */
import { isDeclaredDead } from '../cluster/history.ts';
import { groupBy } from '../common/group-by.ts';
import { memberNames } from '../common/ids.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import { sortByCause } from '../finding/checks.ts';
import { getFindingTraits, isFindingKind } from '../finding/finding-kinds.ts';
import { createFinding, type Finding, type Severity, isHealthyKind } from '../finding/finding.ts';
import type { KnownProblem } from '../observation/known-problems.ts';
import { advanceAcceptance } from './acceptance.ts';
import { reviewProblems } from './review.ts';

const RANKS: Readonly<Record<Severity, number>> = { info: 0, warning: 1, critical: 2 };

/**
 * Adds the open problems that determine the health although the probe cannot see them. The JSON lists them among the
 * findings, so each gets one. That finding has no subject, and never enters the record.
 */
export function withUnverified(context: DiagnosisContext, diagnosis: Diagnosis): Diagnosis {
  const { known, endedAt } = context.observation;
  if (known === undefined || known.problems.every(({ severity }) => severity === 'info')) return diagnosis;
  const { present, unknown } = reviewProblems(known, context, diagnosis);
  const shownRank = present.reduce(
    (worst, { severity, accepted }) => Math.max(worst, accepted ? 0 : RANKS[severity]),
    0,
  );
  // A member that was declared dead has a problem of its own, and is not expected to be read again.
  const dead = new Set<string | null>(memberNames(context.members.filter(isDeclaredDead)));
  const unverified = unknown.filter(
    ({ kind, member, severity, accepted }) =>
      !dead.has(member) &&
      isFindingKind(kind) &&
      getFindingTraits(kind).inconclusive !== true &&
      RANKS[severity] > shownRank &&
      advanceAcceptance(accepted, endedAt) === undefined,
  );
  if (unverified.length === 0) return diagnosis;
  const named = groupBy(unverified, ({ title }) => title).map((group) => nameProblems(context, group));
  const others = diagnosis.findings.filter(({ kind }) => !isHealthyKind(kind));
  return { ...diagnosis, unverified, findings: sortByCause([...others, ...named]) };
}

function nameProblems(context: DiagnosisContext, problems: readonly KnownProblem[]): Finding {
  const members = memberNames(context.members).filter((name) => problems.some(({ member }) => member === name));
  return createFinding(
    { kind: 'source-unreadable', members, says: { of: 'problem', title: problems[0]?.title ?? '' } },
    { severity: 'warning', subjects: [], evidence: [] },
  );
}
