/**
 * The explanation: per finding the cause, the evidence and what to do. It is the thread post of `status` (shorter) and the answer
 * of `explain` (whole). Remote text stands in code blocks only.
 */
import type { ExplanationData } from '../../domain/json-output.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { Evidence, Finding } from '../../domain/finding/finding.ts';
import {
  formatRemediation,
  formatFindingCause,
  formatRemediationText,
  formatFindingTitle,
} from '../../messages/findings/index.ts';
import { formatEvidence } from '../../messages/evidence.ts';
import { splitSentences, listAll } from '../../messages/grammar.ts';
import { code, divider, heading, message, note, strong, text, richTextParts } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';
import { isoTime, SEVERITY_SYMBOLS, shortTime } from '../../messages/cards/values.ts';
import { getDiagnosisTone } from './status.ts';
import { EXPLANATION_CARD } from '../../messages/cards/status.ts';

/** Evidence lines and extension names per finding. */
export interface ExplanationDepth {
  readonly evidence: number;
  readonly names: number;
}

export const THREAD_DEPTH: ExplanationDepth = { evidence: 4, names: 20 };
export const FULL_DEPTH: ExplanationDepth = { evidence: 40, names: 400 };

export function explanationData(cluster: string, diagnosis: Diagnosis): ExplanationData {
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
  };
}

export function explanationMessage(
  cluster: string,
  diagnosis: Diagnosis,
  depth: ExplanationDepth,
  actions: readonly Action[] = [],
): Message {
  const first = diagnosis.findings[0];
  return message(
    `${cluster}: ${first === undefined ? EXPLANATION_CARD.nothing() : formatFindingTitle(first)}`,
    getDiagnosisTone(diagnosis),
    diagnosis.findings.flatMap((finding, index) => [
      ...(index === 0 ? [] : [divider]),
      ...findingBlocks(cluster, finding, depth),
    ]),
    actions,
  );
}

/** What happened, why, what to do: three sentences. Then the rest of it. */
function findingBlocks(cluster: string, finding: Finding, depth: ExplanationDepth): readonly Block[] {
  const [why = '', ...more] = splitSentences(formatFindingCause(finding));
  return [
    heading(`${SEVERITY_SYMBOLS[finding.severity]} ${formatFindingTitle(finding)}`),
    text(why),
    text(strong(EXPLANATION_CARD.whatToDo()), ...richTextParts(formatRemediation(finding))),
    ...(more.length === 0 ? [] : [text(more.join(' '))]),
    ...(finding.members.length === 0 ? [] : [note(`About ${listAll(finding.members)}.`)]),
    ...evidenceBlocks(cluster, finding.evidence, depth.evidence),
    ...missingExtensionBlocks(cluster, finding.extensionsMissing, depth.names),
  ];
}

function evidenceBlocks(cluster: string, evidence: readonly Evidence[], limit: number): readonly Block[] {
  if (evidence.length === 0) return [];
  const shown = evidence.slice(0, limit);
  return [
    code(shown.map(evidenceLine).join('\n'), 'Evidence'),
    ...truncationNote(cluster, evidence.length - shown.length, 'line'),
  ];
}

function evidenceLine(evidence: Evidence): string {
  const at = evidence.at === null ? '' : ` ${shortTime(evidence.at)}`;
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

function truncationNote(cluster: string, more: number, what: string): readonly Block[] {
  return more <= 0 ? [] : [note(`${more} more ${what}${more === 1 ? '' : 's'}: /lxd explain ${cluster}`)];
}
