/** Diagnose what a spec describes, and pick findings out of it. */
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import type { Evidence, Finding } from '../../src/domain/finding/finding.ts';
import type { FindingKind } from '../../src/domain/finding/finding-kinds.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import {
  formatFindingAction,
  formatFindingCause,
  formatRemediationText,
  formatFindingTitle,
} from '../../src/messages/findings/index.ts';
import { formatEvidence } from '../../src/messages/evidence.ts';
import { observationOf } from './observation.ts';
import type { ObservationSpec } from './observation-spec.ts';
import { RELEASES } from './releases.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';

export function evidenceInWords({ says, ...one }: Evidence) {
  return { ...one, text: formatEvidence({ says }) };
}

/** Also as it is read. */
export function inWords(finding: Finding) {
  const way = { ...finding.way, act: richTextToString(formatFindingAction(finding)) };
  const evidence = finding.evidence.map(evidenceInWords);
  return {
    ...finding,
    evidence,
    title: formatFindingTitle(finding),
    cause: formatFindingCause(finding),
    way,
    next: formatRemediationText(finding),
  };
}

export function diagnoseInWords(observation: ClusterObservation) {
  const diagnosis = diagnose(observation, RELEASES);
  return { ...diagnosis, findings: diagnosis.findings.map(inWords) };
}

export function diagnosisOf(spec: ObservationSpec) {
  return diagnoseInWords(observationOf(spec));
}

/** `critical stale-counter m1,m2,m3`, one per finding, in order. */
export function summaryOf(spec: ObservationSpec): readonly string[] {
  return diagnosisOf(spec).findings.map((one) => `${one.severity} ${one.kind} ${one.members.join(',')}`);
}

export function kindsOf(spec: ObservationSpec): readonly FindingKind[] {
  return diagnosisOf(spec).findings.map((one) => one.kind);
}

/** The only finding of that kind; throws when there is none or more than one. */
export function findingOf(spec: ObservationSpec, kind: FindingKind) {
  const found = diagnosisOf(spec).findings.filter((one) => one.kind === kind);
  const [first] = found;
  if (first === undefined || found.length > 1) {
    throw new Error(`${found.length} findings of kind ${kind} among ${kindsOf(spec).join(', ')}`);
  }
  return first;
}
