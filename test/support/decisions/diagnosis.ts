/** Helpers that diagnose the cluster described by a spec and select findings from the result. */
import { formatShellCommand } from '../../../src/text/shell-commands.ts';
import { buildAdviceContext, diagnose } from '../../../src/advice/triage.ts';
import { buildRemediationList } from '../../../src/advice/remediation-list.ts';
import { formatInstructions } from '../../../src/chat/views/remediation.ts';
import { findNextStep, type RemediationStep } from '../../../src/domain/remediation/remediation-step.ts';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import type { Evidence, Finding } from '../../../src/domain/finding/finding.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { formatEvidence } from '../../../src/messages/evidence.ts';
import { formatFindingCause, formatFindingTitle } from '../../../src/advice/finding-advice.ts';
import type { ObservationSpec } from '../observation/observation-spec.ts';
import { buildObservation } from '../observation/observation.ts';
import { RELEASES } from '../observation/releases.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

export function withEvidenceText({ says, ...one }: Evidence) {
  return { ...one, text: formatEvidence({ says }, SNAP_LXD) };
}

/** Adds the user-facing text (title, cause, evidence and next step) to a finding. */
function withFindingText(finding: Finding, step: RemediationStep | null) {
  return {
    ...finding,
    evidence: finding.evidence.map(withEvidenceText),
    title: formatFindingTitle(finding, SNAP_LXD),
    cause: formatFindingCause(finding, SNAP_LXD),
    step,
    commands: step?.commands.map(({ member, run }) => `${member}$ ${formatShellCommand(run, SNAP_LXD)}`) ?? [],
    next: formatInstructions(step, SNAP_LXD),
  };
}

/** Adds the text and the first step to a finding that did not come from a whole diagnosis. */
export function withOwnStep(finding: Finding, observation: ClusterObservation) {
  const context = buildAdviceContext(observation, diagnose(observation, RELEASES), RELEASES);
  return withFindingText(finding, buildRemediationList(context, [finding])[0] ?? null);
}

export function diagnoseWithText(observation: ClusterObservation) {
  const diagnosis = diagnose(observation, RELEASES);
  const findings = diagnosis.findings.map((one) => withFindingText(one, findNextStep(diagnosis.remediation, one)));
  return { ...diagnosis, findings };
}

export function diagnoseSpec(spec: ObservationSpec) {
  return diagnoseWithText(buildObservation(spec));
}

/** Returns one line per finding, in order, such as `critical stale-counter m1,m2,m3`. */
export function summarizeSpecFindings(spec: ObservationSpec): readonly string[] {
  return diagnoseSpec(spec).findings.map((one) => `${one.severity} ${one.kind} ${one.members.join(',')}`);
}

export function listFindingKinds(spec: ObservationSpec): readonly FindingKind[] {
  return diagnoseSpec(spec).findings.map((one) => one.kind);
}

/** Returns the only finding of the given kind. Throws if there is none or more than one. */
export function requireSingleFinding(spec: ObservationSpec, kind: FindingKind) {
  const matches = diagnoseSpec(spec).findings.filter((one) => one.kind === kind);
  const [first] = matches;
  if (first === undefined || matches.length > 1) {
    throw new Error(`${matches.length} findings of kind ${kind} among ${listFindingKinds(spec).join(', ')}`);
  }
  return first;
}
