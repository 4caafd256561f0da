/** Compares what Lockstep concludes with and without sight, and lists what the silence does not justify. */
import { isDeepStrictEqual } from 'node:util';
import { getFindingTraits, type FindingData } from '../../../../src/domain/finding/finding-kinds.ts';
import type { StopAssessment, StopBlocker } from '../../../../src/domain/maintenance/stop-results.ts';
import type { Plan } from '../../../../src/domain/plan/plan.ts';
import type { UnmetCondition } from '../../../../src/domain/verification/index.ts';
import type { Reason } from '../../../../src/procedures/shared/reasons.ts';
import type { BlindScene } from './cases.ts';
import { type Conclusions, verifyRun } from './conclusions.ts';
import {
  CLUSTER_FACTS,
  COMPARISONS,
  isLessSpecific,
  isPlanExempt,
  isSymptom,
  isUncovered,
  mayChangeForecast,
} from './exemptions.ts';

type Blind = Conclusions & { readonly scene: BlindScene };

export function listInventions(sighted: Conclusions, blind: Blind): readonly string[] {
  return [
    ...compareFindings(sighted, blind),
    ...[...blind.decisions.keys()].flatMap((request) =>
      [...compareDecisions(request, sighted, blind), ...compareResults(request, sighted, blind)].map(
        (invention) => `${invention} (${request})`,
      ),
    ),
    ...blind.stops.flatMap((stop, index) => compareStops(sighted.stops[index], stop, blind.scene)),
  ];
}

function isSilenceFinding({ kind }: FindingData, { lost }: BlindScene): boolean {
  return getFindingTraits(kind).inconclusive === true || isSymptom(kind, lost);
}

function isKnownFinding(finding: FindingData, { diagnosis }: Conclusions): boolean {
  const { kind, members } = finding;
  if (diagnosis.findings.some((sighted) => isLessSpecific(finding, sighted))) return true;
  const known = diagnosis.findings.filter((sighted) => sighted.kind === kind);
  if (known.length === 0) return false;
  const named = known.flatMap((sighted) => sighted.members);
  if (COMPARISONS.has(kind) && named.some((member) => members.includes(member))) return true;
  return CLUSTER_FACTS.has(kind) || members.every((member) => named.includes(member));
}

function compareFindings(sighted: Conclusions, { diagnosis, scene }: Blind): readonly string[] {
  return diagnosis.findings
    .filter(({ kind }) => kind !== 'in-step') // The property "losing sight clears nothing" covers the all-clear.
    .filter((finding) => !isSilenceFinding(finding, scene) && !isKnownFinding(finding, sighted))
    .map(({ kind, says }) => `finding ${kind} ${says.of ?? ''}`);
}

/** The quorum check counts the voters that are known to be online, and says that the others may just be unread. */
function isSilenceBlocker(blocker: StopBlocker, { scope, lost }: BlindScene): boolean {
  if (blocker.kind === 'target-unavailable') return blocker.isCutOff === true && isSymptom('database-silent', lost);
  if (blocker.kind !== 'quorum') return blocker.kind === 'unknown';
  return blocker.remaining + blocker.offline.filter((name) => scope.includes(name)).length >= blocker.needed;
}

const SILENCE_CODES = new Set(['probe-incomplete', 'member-unreachable', 'unknown-version']);

function isSilenceReason({ code, says }: Reason, scene: BlindScene): boolean {
  if (says.of === 'stop-blocked') return isSilenceBlocker(says.blocker, scene);
  if (says.of === 'finding') return isSilenceFinding(says.finding, scene);
  return SILENCE_CODES.has(code) || says.of.endsWith('-unread') || isSymptom(says.of, scene.lost);
}

function nameReason({ code, says }: Reason): string {
  return [code, says.of, says.blocker?.kind ?? says.finding?.kind ?? ''].join(' ').trim();
}

function isKnownReason({ says }: Reason, sighted: Conclusions): boolean {
  if (says.of === 'finding') return isKnownFinding(says.finding, sighted);
  const stop = sighted.stops.find(({ member }) => member === says.member);
  return says.of === 'stop-blocked' && stop.blockers.some(({ kind }) => kind === says.blocker.kind);
}

/** These say that a procedure is not needed, and not that it would be unsafe. */
const NOT_FOR_SAFETY = new Set(['nothing-to-do', 'in-step']);

function readForecast({ instancesStopped, operation }: Plan): unknown {
  const { fates, hosts, outage, rescued, abandoned, returning } = operation?.details ?? {};
  return [
    instancesStopped,
    fates,
    hosts && new Map(hosts.map((host) => [host.member, host.fates])),
    outage,
    rescued,
    abandoned,
    returning,
  ];
}

/** The daemon moves instances to a member that has a heartbeat, so the forecast does too, and says what it could not check. */
function warnsOfTargets(forecast: Partial<StopAssessment> | undefined, { scope }: BlindScene): boolean {
  const notes = forecast?.notes ?? [];
  return notes.some(
    ({ kind, members }) => kind === 'targets-unchecked' && members.some((name) => scope.includes(name)),
  );
}

function compareDecisions(request: string, sighted: Conclusions, blind: Blind): readonly string[] {
  const [before, after] = [sighted.decisions.get(request), blind.decisions.get(request)];
  if (after.plan === null) {
    const known = new Set([...sighted.decisions.values()].flatMap(({ reasons }) => reasons.map(nameReason)));
    const invented = after.reasons
      .filter((reason) => !isSilenceReason(reason, blind.scene) && !known.has(nameReason(reason)))
      .filter((reason) => !isKnownReason(reason, sighted));
    // A request that is refused anyway may list more reasons, but must not rest on new claims alone.
    const isJustified = invented.length < after.reasons.length || invented.some(({ says }) => isUncovered(says.of));
    if (before.plan === null && isJustified) return [];
    return invented.map((reason) => `refusal ${nameReason(reason)}`);
  }
  if (isPlanExempt(after.plan, blind.scene)) return [];
  if (before.plan === null) {
    const hazards = before.reasons.filter(({ code }) => !NOT_FOR_SAFETY.has(code));
    return hazards.map((reason) => `plan despite ${nameReason(reason)}`);
  }
  if (mayChangeForecast(blind.scene) || warnsOfTargets(after.plan.operation?.details, blind.scene)) return [];
  return isDeepStrictEqual(readForecast(before.plan), readForecast(after.plan)) ? [] : ['plan with another forecast'];
}

function compareStops(before: StopAssessment, after: StopAssessment, scene: BlindScene): readonly string[] {
  // The only voter is a special case of a quorum without a margin.
  const known = new Set(before.blockers.flatMap(({ kind }) => (kind === 'quorum' ? [kind, 'only-voter'] : kind)));
  const blockers = after.blockers.filter((blocker) => !isSilenceBlocker(blocker, scene) && !known.has(blocker.kind));
  const fates = (warnsOfTargets(after, scene) ? [] : (after.fates ?? [])).filter(
    ({ fate }, index) => fate.kind !== 'unknown' && !isDeepStrictEqual(fate, before.fates?.[index].fate),
  );
  return [
    ...blockers.map(({ kind }) => `stop blocker ${kind}`),
    ...fates.map(({ fate }) => `fate ${fate.kind} ${fate.cause ?? ''}`),
    ...(after.blockers.length === 0 ? [...known].map((kind) => `ok to stop despite ${kind}`) : []),
  ];
}

/** A condition about a silence has a code that says so, or null in place of the reading. */
function isSilenceCondition(condition: UnmetCondition): boolean {
  if (condition.lasting) return false;
  if (condition.code === 'operation') return /unread$|^instances-unsettled$/.test(condition.says.of);
  const { code, phase, isRead, listed, running, installed, schema, seconds, extensions } = condition;
  if (/^(?:unreachable|no-live-.*|.*-unknown)$/.test(code) || phase === 'unknown' || isRead === false) return true;
  return [listed, running, installed, schema, seconds, extensions].includes(null);
}

function getMember({ member }: { readonly member: string }): string {
  return member;
}

function nameCondition({ code, says, member, lasting }: UnmetCondition): string {
  return `${says?.of ?? code}${lasting ? ' for good' : ''} [${member}]`;
}

/** The cluster stays as it is, and Lockstep loses sight of it either when the run starts or when it is verified. */
function compareResults(request: string, sighted: Conclusions, blind: Blind): readonly string[] {
  const [{ plan }, { plan: blindPlan }] = [sighted.decisions.get(request), blind.decisions.get(request)];
  if (plan === null) return [];
  const isSamePlan =
    blindPlan !== null &&
    isDeepStrictEqual(blindPlan.baseline.targets.map(getMember), plan.baseline.targets.map(getMember));
  const truth = verifyRun(plan, sighted, sighted);
  const known = truth.unmet.map(nameCondition);
  const results = {
    end: verifyRun(plan, sighted, blind),
    ...(isSamePlan && { start: verifyRun(blindPlan, blind, sighted) }),
  };
  return Object.entries(results).flatMap(([when, { unmet, started }]) => [
    ...unmet
      .filter((condition) => !isSilenceCondition(condition) && !isSymptom(condition.code, blind.scene.lost))
      .filter((condition) => !known.includes(nameCondition(condition)))
      .filter(({ says }) => says?.of !== 'finding' || !isKnownFinding(says.finding, sighted))
      .map((condition) => `result ${nameCondition(condition)}, blind at the ${when}`),
    ...(started.length > truth.started.length ? [`result with started instances, blind at the ${when}`] : []),
    ...(when === 'end' && unmet.length === 0 && known.length > 0 ? [`success despite ${known[0]}`] : []),
  ]);
}
