/** Helpers that diagnose the cluster described by a spec and select findings from the result. */
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import type { FindingKind } from '../../src/domain/finding/finding-kinds.ts';
import type { Evidence, Finding } from '../../src/domain/finding/finding.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { diagnose } from '../../src/planner/triage.ts';
import { formatEvidence } from '../../src/messages/evidence.ts';
import {
  formatFindingAction,
  formatFindingCause,
  formatRemediationText,
  formatFindingTitle,
} from '../../src/messages/findings/index.ts';
import type { ObservationSpec } from './observation-spec.ts';
import { buildObservation } from './observation.ts';
import { RELEASES } from './releases.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

export function withEvidenceText({ says, ...one }: Evidence) {
  return { ...one, text: formatEvidence({ says }, SNAP_LXD) };
}

/** Adds the user-facing text (title, cause, evidence and next step) to a finding. */
export function withFindingText(finding: Finding) {
  const way = { ...finding.way, act: richTextToString(formatFindingAction(finding, SNAP_LXD)) };
  const evidence = finding.evidence.map(withEvidenceText);
  return {
    ...finding,
    evidence,
    title: formatFindingTitle(finding, SNAP_LXD),
    cause: formatFindingCause(finding, SNAP_LXD),
    way,
    next: formatRemediationText(finding, SNAP_LXD),
  };
}

export function diagnoseWithText(observation: ClusterObservation) {
  const diagnosis = diagnose(observation, RELEASES);
  return { ...diagnosis, findings: diagnosis.findings.map(withFindingText) };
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
