/**
 * Shows the remediation list and the checks, and explains each finding with its cause, evidence and next step.
 * `status` posts a short version in its thread, and
 * `explain` replies with the full version. Evidence from members is shown only in code blocks.
 */
import type { ExplanationData } from '../../domain/json-output.ts';
import type { Evidence, Finding } from '../../domain/finding/finding.ts';
import { findRequiredStep } from '../../domain/finding/remediation-step.ts';
import type { Triage } from '../../domain/planner/triage.ts';
import {
  formatRemediation,
  formatFindingCause,
  formatRemediationText,
  formatFindingTitle,
} from '../../messages/findings/index.ts';
import { formatMissingMembersYaml } from '../../messages/findings/membership.ts';
import { formatEvidence } from '../../messages/evidence.ts';
import { splitSentences, listAll } from '../../messages/grammar.ts';
import { code, divider, heading, message, note, strong, text, richTextParts } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';
import { isoTime, SEVERITY_SYMBOLS, shortTime } from '../../messages/cards/values.ts';
import { checkMatrixBlocks, checksData } from './checks.ts';
import { remediationData, remediationListBlocks } from './remediation.ts';
import { getDiagnosisTone } from './status.ts';
import { EXPLANATION_CARD } from '../../messages/cards/status.ts';

/** Maximum number of evidence lines and API extension names shown per finding. */
export interface ExplanationDepth {
  readonly evidence: number;
  readonly names: number;
  /** Whether the check matrix is shown. */
  readonly hasChecks: boolean;
}

export const THREAD_DEPTH: ExplanationDepth = { evidence: 4, names: 20, hasChecks: false };
export const FULL_DEPTH: ExplanationDepth = { evidence: 40, names: 400, hasChecks: true };

export function explanationData(cluster: string, diagnosis: Triage): ExplanationData {
  return {
    kind: 'explanation',
    cluster,
    findings: diagnosis.findings.map((finding) => ({
      kind: finding.kind,
      severity: finding.severity,
      members: finding.members,
      title: formatFindingTitle(finding),
      cause: formatFindingCause(finding),
      evidence: finding.evidence.map((one) => ({
        member: one.member,
        source: one.source,
        at: one.at === null ? null : isoTime(one.at),
        text: formatEvidence(one),
      })),
      extensionsMissing: finding.extensionsMissing,
      next: formatRemediationText(finding),
    })),
    checks: checksData(diagnosis.checks),
    remediation: remediationData(diagnosis.remediation),
  };
}

export function explanationMessage(
  cluster: string,
  diagnosis: Triage,
  depth: ExplanationDepth,
  actions: readonly Action[] = [],
): Message {
  const first = diagnosis.findings[0];
  const { remediation } = diagnosis;
  const list = [heading(EXPLANATION_CARD.remediation(cluster)), ...remediationListBlocks(remediation)];
  const [worst = [], ...others] = diagnosis.findings.map((finding) => findingBlocks(cluster, finding, depth));
  // A platform cuts a long message off at the end, so the checks precede the less severe findings.
  const sections = [
    ...(findRequiredStep(remediation) === null ? [] : [list]),
    worst,
    ...(depth.hasChecks ? [[heading(EXPLANATION_CARD.checks()), ...checkMatrixBlocks(diagnosis.checks)]] : []),
    ...others,
  ];
  return message(
    `${cluster}: ${first === undefined ? EXPLANATION_CARD.nothing() : formatFindingTitle(first)}`,
    getDiagnosisTone(diagnosis),
    sections.flatMap((blocks, index) => (index === 0 ? blocks : [divider, ...blocks])),
    actions,
  );
}

/** Builds the blocks for one finding. The title, cause and next step come first, followed by the details. */
function findingBlocks(cluster: string, finding: Finding, depth: ExplanationDepth): readonly Block[] {
  const [why = '', ...more] = splitSentences(formatFindingCause(finding));
  const yaml = formatMissingMembersYaml(finding);
  return [
    heading(`${SEVERITY_SYMBOLS[finding.severity]} ${formatFindingTitle(finding)}`),
    text(why),
    text(strong(EXPLANATION_CARD.whatToDo()), ...richTextParts(formatRemediation(finding))),
    ...(yaml === null ? [] : [code(yaml, EXPLANATION_CARD.membersYaml())]),
    ...(more.length === 0 ? [] : [text(more.join(' '))]),
    ...(finding.members.length === 0 ? [] : [note(EXPLANATION_CARD.members(listAll(finding.members)))]),
    ...evidenceBlocks(cluster, finding.evidence, depth.evidence),
    ...missingExtensionBlocks(cluster, finding.extensionsMissing, depth.names),
  ];
}

function evidenceBlocks(cluster: string, evidence: readonly Evidence[], limit: number): readonly Block[] {
  if (evidence.length === 0) return [];
  const shown = evidence.slice(0, limit);
  return [
    code(shown.map(evidenceLine).join('\n'), EXPLANATION_CARD.evidence()),
    ...truncationNote(cluster, evidence.length - shown.length, 'line'),
  ];
}

function evidenceLine(evidence: Evidence): string {
  const at = evidence.at === null ? '' : `${evidence.source === 'log' ? '' : ' as of'} ${shortTime(evidence.at)}`;
  return `${evidence.member} [${evidence.source}${at}] ${formatEvidence(evidence)}`;
}

function missingExtensionBlocks(cluster: string, names: readonly string[], limit: number): readonly Block[] {
  if (names.length === 0) return [];
  const shown = names.slice(0, limit);
  return [
    code(shown.join(', '), EXPLANATION_CARD.missingExtensions(names.length)),
    ...truncationNote(cluster, names.length - shown.length, 'name'),
  ];
}

function truncationNote(cluster: string, more: number, noun: 'line' | 'name'): readonly Block[] {
  return more <= 0 ? [] : [note(EXPLANATION_CARD.more(more, noun, cluster))];
}
