/** Makes the reasons of a refusal agree with the findings and with the remediation list. */
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import { getFindingTraits, type FindingTitleData } from '../domain/finding/finding-kinds.ts';
import { type Finding, suggestsRecovery } from '../domain/finding/finding.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import { dedupeReasons, type Reason } from '../procedures/shared/reasons.ts';
import { listExplainingFindings } from './shared/explaining-findings.ts';
import { diagnose } from './triage.ts';

/**
 * Replaces each reason's message with that of the matching finding, so that both use the same wording. Without version
 * skew, the reasons start with the finding behind the first remediation step, and name each finding once.
 */
export function withFindingMessages(context: PlannerContext, reasons: readonly Reason[]): readonly Reason[] {
  const databaseReason = findDatabaseReason(context);
  const worded = reasons.map((reason): Reason => {
    const { code } = reason;
    const finding = listExplainingFindings(context, code).find(
      (one) => !suggestsRecovery(one) || getFindingTraits(one.kind).check === 'daemon',
    );
    if (finding === undefined) return reason;
    if (reason.says.of === 'nothing-to-repair' && databaseReason !== null) return databaseReason;
    return { code, says: { of: 'finding', finding, as: code === 'in-step' ? 'what-is-wrong' : 'sentence' } };
  });
  const cause = findLeadingCause(context);
  const [first] = worded;
  if (cause === null || first === undefined || worded.every(({ code }) => NOT_A_FAULT.has(code))) return worded;
  const faults = worded.filter(({ code, says }) => !ABOUT_THE_PATCH.has(code) && says.of !== 'packaging-lacks');
  const own = getFindingTraits(cause.kind).refusal;
  const explained = worded.find((reason) => reason.code === own || getFinding(reason) === cause);
  const code = explained?.code ?? (faults.length === 0 ? first.code : null);
  const lead: readonly Reason[] =
    code === null ? [] : [{ code, says: { of: 'finding', finding: cause, as: 'sentence' } }];
  return dedupeReasons([...lead, ...faults]).filter(
    (reason, index, all) =>
      getFinding(reason) === null || all.findIndex((other) => getFinding(other) === getFinding(reason)) === index,
  );
}

/** `in-step` stands for a healthy cluster, so a refusal must not have that code while a member has no database. */
function findDatabaseReason({ input: { diagnosis } }: PlannerContext): Reason | null {
  const affected = diagnosis.members.filter(({ lacksDatabase }) => lacksDatabase).map(({ member }) => member);
  const finding = diagnosis.findings.find(
    ({ kind, members }) => kind === 'member-unresponsive' || members.some((member) => affected.includes(member)),
  );
  if (finding === undefined) return null;
  const code = finding.kind === 'quorum-lost' ? 'quorum-lost' : 'member-unresponsive';
  return { code, says: { of: 'finding', finding, as: 'sentence' } };
}

/** Refusals that describe no problem with the cluster. */
export const NOT_A_FAULT: ReadonlySet<RefusalCode> = new Set(['in-step', 'not-staged', 'strategy-not-available']);

/** These say why a database patch does not apply, which is beside the point without version skew. */
const ABOUT_THE_PATCH: ReadonlySet<RefusalCode> = new Set([
  'somebody-serves',
  'nobody-crash-loops',
  'upgrade-waiting',
  'self-healing-version',
]);

function getFinding({ says }: Reason): FindingTitleData | null {
  return says.of === 'finding' ? says.finding : null;
}

/** Returns the finding behind the first step that has one. Null during version skew, and if there is nothing to do. */
function findLeadingCause({ input, stale }: PlannerContext): Finding | null {
  const findings = input.diagnosis.findings.filter(({ severity }) => severity !== 'info');
  if (stale.length > 0 || findings.some(({ kind }) => getFindingTraits(kind).check === 'versions')) return null;
  const [leading] = diagnose(input.observation, input.releases).remediation.flatMap((step) => step.findings);
  return findings.find(({ kind }) => kind === leading?.kind) ?? null;
}
