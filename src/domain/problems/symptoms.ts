/**
 * Decides whether another problem explains a symptom. Such a symptom stays in the record, the JSON and `explain`, and gets
 * no line, title or cause of its own anywhere else.
 */
import type { ProblemKind } from '../diagnosis/problem-sources.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import type { CheckId } from '../finding/check-ids.ts';
import { getFindingTraits, getProblemTraits, isFindingKind } from '../finding/finding-kinds.ts';
import type { Finding } from '../finding/finding.ts';
import { FAILED_FOR_SKEW } from '../finding/problem-traits.ts';
import { isLossOfSight, listSightings } from './sightings.ts';

export interface Candidate {
  readonly kind: ProblemKind;
  /** Null for a problem of the whole cluster. */
  readonly member: string | null;
  readonly subject?: string | null;
  readonly isAlert: boolean;
  /** Set if the last probe could not see the problem. */
  readonly lastSeenAt?: number | null;
}

/** A member that fails one of these checks can lose the database. Its pools and networks have no such effect. */
const CHECKS_OF_CAUSES: ReadonlySet<CheckId | null> = new Set([
  'ssh',
  'host',
  'snap',
  'daemon',
  'membership',
  'certificates',
  'peers',
  'quorum',
  'versions',
]);

/** Whether the problem shows only that a member does not work, and not why. */
export function isSymptom({ kind, subject }: Pick<Candidate, 'kind' | 'subject'>): boolean {
  return getProblemTraits(kind).isSymptom || (kind === 'unit-failed-or-disabled' && subject === FAILED_FOR_SKEW);
}

export function explains(cause: Candidate, symptom: Candidate): boolean {
  if (!isSymptom(symptom)) return false;
  if (cause.kind === 'outage' || cause.kind === symptom.kind || !cause.isAlert) return false;
  const { check, inconclusive } = getFindingTraits(cause.kind);
  if (inconclusive === true || !CHECKS_OF_CAUSES.has(check)) return false;
  // A member that could not be read may itself be the cause, unless it has a problem that is known.
  if (isLossOfSight(symptom.kind)) return cause.member === symptom.member;
  // A certificate that only clients reject names no member, and keeps none from the database.
  if (cause.member === null) return check !== 'certificates';
  return symptom.member === null || cause.member === symptom.member;
}

/** Leaves out the symptoms that one of `all` explains. */
export function withoutSymptoms<Problem extends Candidate>(
  problems: readonly Problem[],
  all: readonly Candidate[] = problems,
): readonly Problem[] {
  const alerts = all.filter(({ isAlert }) => isAlert);
  const seen = alerts.filter(({ lastSeenAt }) => lastSeenAt == null);
  // What is out of sight may be over, so it explains nothing that the last probe has shown.
  return problems.filter(
    (problem) =>
      !isSymptom(problem) || !(problem.lastSeenAt == null ? seen : alerts).some((cause) => explains(cause, problem)),
  );
}

/** That a member cannot be read says nothing about its earlier problems, so it does not count. */
function listAlertedMembers(problems: readonly Candidate[]): readonly string[] {
  const current = problems.filter(
    ({ kind, isAlert, lastSeenAt }) => isAlert && lastSeenAt == null && kind !== 'outage',
  );
  return current.flatMap(({ kind, member }) => (isLossOfSight(kind) ? [] : (member ?? [])));
}

/** The problems of these checks are states of a member's daemon, of which the newest one counts. */
const CHECKS_OF_STATES: ReadonlySet<CheckId | null> = new Set(['snap', 'daemon', 'versions']);

export function isDaemonState(kind: string): boolean {
  return isFindingKind(kind) && CHECKS_OF_STATES.has(getFindingTraits(kind).check);
}

function isSuperseded(kind: string, member: string | null, alerted: readonly string[]): boolean {
  return isDaemonState(kind) && member !== null && alerted.includes(member);
}

/** Leaves out a daemon's earlier states that are out of sight, if its member has a current alert. */
export function withoutSuperseded<Problem extends Candidate>(problems: readonly Problem[]): readonly Problem[] {
  const alerted = listAlertedMembers(problems);
  return problems.filter(({ kind, member, lastSeenAt }) => lastSeenAt == null || !isSuperseded(kind, member, alerted));
}

/** Whether the open problems explain all that an alert or a warning is about. */
export function isExplainedAlert(
  { conditions }: { readonly conditions: readonly Omit<Candidate, 'isAlert'>[] },
  problems: readonly Candidate[],
): boolean {
  const symptoms = conditions.map((condition) => ({ ...condition, isAlert: false }));
  return withoutSymptoms(symptoms, problems).length === 0;
}

/** Lists the findings, except those all of whose problems are explained symptoms. */
export function listCauseFindings(diagnosis: Diagnosis): readonly Finding[] {
  const sightings = listSightings(diagnosis);
  const withProblems = new Set(sightings.map(({ finding }) => finding));
  const causes = new Set(withoutSymptoms(sightings).map(({ finding }) => finding));
  const alerted = listAlertedMembers(sightings);
  const kept = (diagnosis.unverified ?? []).filter(({ kind, member }) => !isSuperseded(kind, member, alerted));
  return diagnosis.findings.filter((finding) => {
    const { kind, says } = finding;
    if (kind === 'source-unreadable' && says.of === 'problem') return kept.some(({ title }) => title === says.title);
    return causes.has(finding) || !withProblems.has(finding);
  });
}
