/**
 * An accepted warning counts for neither health nor alerts. The planner never sees an acceptance, so it lifts no refusal.
 * The exception is `update-failed`, whose acceptance lets other hosts get that update.
 *
 * Invariant: an acceptance covers one problem, and no more than its least extent since. It ends with the problem, at its time, or when the problem gets worse.
 */
import { isLossOfSight, isWorse, listSightings, type Sighting } from './sightings.ts';
import { groupBy } from '../common/group-by.ts';
import { sha256 } from '../common/canonical-json.ts';
import { toProblemKey, type ProblemId, type Acceptance, type KnownProblem } from '../observation/known-problems.ts';
import { isFindingKind, getFindingTraits, getProblemTraits } from '../finding/finding-kinds.ts';
import type { Severity } from '../finding/finding.ts';
import type { Triage } from '../remediation/triage.ts';

export type AcceptanceEnd = 'expired' | 'worse';

export function hasExpired({ until }: Pick<Acceptance, 'until'>, at: number): boolean {
  return until !== null && at >= until;
}

/** Returns the acceptance if it still holds. `sighting` is absent while the problem is out of sight. */
export function advanceAcceptance(
  accepted: Acceptance | undefined,
  at: number,
  sighting?: Sighting,
): Acceptance | undefined {
  if (accepted === undefined || hasExpired(accepted, at)) return undefined;
  if (sighting === undefined) return accepted;
  const { extent, wasAlert } = accepted;
  if (!isAcceptable(sighting) || isWorse({ extent, isAlert: wasAlert }, sighting)) return undefined;
  return { ...accepted, extent: Math.min(extent, sighting.extent) };
}

/**
 * What Lockstep could not read may hide anything. Only Ceph is a source that a team can choose to do without. A failed
 * update is held back even while it is only a note.
 */
export function isAcceptable({ kind, severity, subject }: ProblemId & { readonly severity: Severity }): boolean {
  if (kind === 'update-failed') return true;
  return (
    severity === 'warning' &&
    isFindingKind(kind) &&
    (getFindingTraits(kind).inconclusive !== true || subject === 'ceph')
  );
}

/** Lists the warnings that cannot be verified because of this lost member or service, and are accepted with it. */
export function listHiddenWarnings<Problem extends KnownProblem>(
  lost: KnownProblem,
  problems: readonly Problem[],
): readonly Problem[] {
  if (!isFindingKind(lost.kind) || !isLossOfSight(lost.kind) || lost.lastSeenAt !== null) return [];
  const isBehind = ({ kind, member }: Problem): boolean =>
    lost.member === null
      ? lost.subject !== null && getProblemTraits(kind).service === lost.subject
      : member === lost.member;
  return problems.filter(
    (problem) => problem.lastSeenAt !== null && !problem.accepted && isAcceptable(problem) && isBehind(problem),
  );
}

/** A warning as operators name it: one kind and one subject, on all members that show it. */
export interface NamedWarning<Problem extends ProblemId = ProblemId> {
  /** Such as `ceph-unhealthy:OSD_DOWN` or `disk-low:m2`. It needs no quotes in a command. */
  readonly name: string;
  /** A short form of the name, for buttons. */
  readonly id: string;
  readonly problems: readonly [Problem, ...Problem[]];
}

const ID_LENGTH = 8;
const PLAIN_SUBJECT = /^\w[\w./-]{0,62}$/;

export function toWarningName({ kind, member, subject }: ProblemId): string {
  const about = kind === 'member-unreachable' ? member : (subject ?? member);
  if (about === null) return kind;
  return `${kind}:${PLAIN_SUBJECT.test(about) ? about : sha256(about).slice(0, ID_LENGTH)}`;
}

export function nameWarnings<Problem extends ProblemId>(
  problems: readonly Problem[],
): readonly NamedWarning<Problem>[] {
  return groupBy(
    problems.filter(({ kind }) => kind !== 'outage'),
    toWarningName,
  ).flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const name = toWarningName(first);
    return { name, id: sha256(name).slice(0, ID_LENGTH), problems: [first, ...others] };
  });
}

export function isWarningId(typed: string): boolean {
  return typed.length === ID_LENGTH && /^[0-9a-f]+$/.test(typed);
}

/** The kind, the subject or the member of a subject such as `m2/local` alone can match several warnings. */
export function matchWarnings<Warning extends NamedWarning>(
  warnings: readonly Warning[],
  typed: string,
): readonly Warning[] {
  const exact = warnings.filter(({ name, id }) => name === typed || id === typed);
  const matches = ({ name }: Warning): boolean =>
    [name, name.split('/')[0] ?? '']
      .flatMap((each) => [each, ...each.split(':')])
      .some((part) => part.toLowerCase() === typed.toLowerCase());
  return exact.length > 0 ? exact : warnings.filter(matches);
}

export interface AcceptedWarning extends Acceptance {
  readonly name: string;
}

export function listAccepted(
  problems: readonly (ProblemId & Pick<KnownProblem, 'accepted'>)[],
): readonly AcceptedWarning[] {
  return nameWarnings(problems.filter(({ accepted }) => accepted !== undefined)).flatMap(
    ({ name, problems: [{ accepted }] }) => (accepted === undefined ? [] : { ...accepted, name }),
  );
}

export function listUnaccepted(triage: Triage): readonly Sighting[] {
  const accepted = new Set(triage.accepted?.map(toProblemKey));
  return listSightings(triage).filter(({ key }) => !accepted.has(key));
}

/** Returns the IDs of the warnings that a card offers to accept. An outage or a failed update takes the command. */
export function listOfferedWarnings(triage: Triage): readonly string[] {
  const sightings = listUnaccepted(triage);
  return sightings.some(({ isAlert }) => isAlert)
    ? []
    : nameWarnings(sightings.filter((one) => isAcceptable(one) && one.kind !== 'update-failed')).map(({ id }) => id);
}
