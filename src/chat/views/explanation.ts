/**
 * Explains a cluster's state in this order: the cause, its effect, one next step and the evidence. Later steps, the
 * checks and other findings follow. `status` posts a short version in its thread, and `explain` replies with the full
 * version. Evidence from members is shown only in code blocks.
 */
import type { ExplanationData } from '../../domain/json-output.ts';
import type { Evidence, Finding } from '../../domain/finding/finding.ts';
import {
  formatRemediation,
  formatFindingCause,
  formatRemediationText,
  formatFindingTitle,
} from '../../messages/findings/index.ts';
import { formatMissingMembersYaml } from '../../messages/findings/membership.ts';
import { formatEvidence, formatEvidenceSource } from '../../messages/evidence.ts';
import { splitSentences, listAll } from '../../text/grammar.ts';
import { verbatim, code, divider, heading, message, note, strong, text, richTextParts } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';
import { isoTime, SEVERITY_SYMBOLS, shortTime } from '../../messages/cards/values.ts';
import { checkMatrixBlocks, checksData } from './checks.ts';
import { remediationData, manualAlternativeBlocks, nextStepBlocks, remainingStepsBlocks } from './remediation.ts';
import { getDiagnosisTone } from './status.ts';
import type { ActiveRun } from '../../domain/message-params/actions.ts';
import { formatActiveRun } from '../../messages/actions.ts';
import { EXPLANATION_CARD, STATUS_CARD } from '../../messages/cards/status.ts';
import { REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import type { Triage } from '../../domain/diagnosis/types.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

/** Maximum number of evidence lines and API extension names shown per finding. */
export interface ExplanationDepth {
  readonly evidence: number;
  readonly names: number;
  /** Whether the check matrix and the manual alternative to the next step are shown. */
  readonly isFull: boolean;
}

export const THREAD_DEPTH: ExplanationDepth = { evidence: 4, names: 20, isFull: false };
export const FULL_DEPTH: ExplanationDepth = { evidence: 40, names: 400, isFull: true };

export function explanationData(cluster: string, diagnosis: Triage): ExplanationData {
  const pkg = getPackaging(diagnosis);
  return {
    kind: 'explanation',
    cluster,
    findings: diagnosis.findings.map((finding) => ({
      kind: finding.kind,
      severity: finding.severity,
      members: finding.members,
      title: formatFindingTitle(finding, pkg),
      cause: formatFindingCause(finding, pkg),
      evidence: finding.evidence.map((one) => ({
        member: one.member,
        source: one.source,
        at: one.at === null ? null : isoTime(one.at),
        text: formatEvidence(one, pkg),
      })),
      extensionsMissing: finding.extensionsMissing,
      next: formatRemediationText(finding, pkg),
    })),
    checks: checksData(diagnosis.checks),
    remediation: remediationData(diagnosis.remediation, pkg),
  };
}

export function explanationMessage(
  cluster: string,
  diagnosis: Triage,
  depth: ExplanationDepth,
  { actions = [], run = null }: { readonly actions?: readonly Action[]; readonly run?: ActiveRun | null } = {},
): Message {
  const pkg = getPackaging(diagnosis);
  const tone = getDiagnosisTone(diagnosis);
  // A paused run may have left instances stopped, so the cluster is not called healthy.
  const isOnlyPaused = run?.isPaused === true && tone === 'good';
  const findings = diagnosis.findings.filter(({ kind }) => !isOnlyPaused || kind !== 'in-step');
  const first = isOnlyPaused ? undefined : findings[0];
  const others = findings.filter((finding) => finding !== first);
  const headline = isOnlyPaused ? STATUS_CARD.runPaused() : EXPLANATION_CARD.nothing();
  const { remediation } = diagnosis;
  const next = [
    ...nextStepBlocks(remediation, pkg),
    ...(depth.isFull ? manualAlternativeBlocks(remediation, pkg) : []),
  ];
  const later = isOnlyPaused ? [] : remainingStepsBlocks(remediation, pkg);
  // A platform cuts a long message off at the end, so the checks precede the less severe findings.
  const sections = [
    first === undefined
      ? isOnlyPaused
        ? [heading(`${cluster}: ${headline}`), text(...richTextParts(formatActiveRun(run)))]
        : []
      : [
          findingHeading(first, pkg, `${cluster}: `),
          ...findingBlocks(cluster, first, depth, [...next, ...adviceBlocks(first, diagnosis, pkg)], pkg),
        ],
    ...(later.length === 0 ? [] : [[heading(EXPLANATION_CARD.laterSteps()), ...later]]),
    ...(depth.isFull ? [[heading(EXPLANATION_CARD.checks()), ...checkMatrixBlocks(diagnosis.checks, pkg)]] : []),
    ...others.map((finding) => [
      findingHeading(finding, pkg),
      ...findingBlocks(cluster, finding, depth, adviceBlocks(finding, diagnosis, pkg), pkg),
    ]),
  ];
  return message(
    `${cluster}: ${first === undefined ? headline : formatFindingTitle(first, pkg)}`,
    isOnlyPaused ? 'warning' : tone,
    sections.flatMap((blocks, index) => (index === 0 ? blocks : [divider, ...blocks])),
    actions,
  );
}

/** Shows the advice of a finding that needs no step, such as an available update, unless a step is required. */
function adviceBlocks(finding: Finding, { remediation }: Triage, pkg: Packaging): readonly Block[] {
  if (remediation.some(({ isOptional, findings }) => !isOptional || findings.includes(finding.kind))) return [];
  return [text(strong(REMEDIATION_CARD.optional()), ...richTextParts(formatRemediation(finding, pkg)))];
}

function findingHeading(finding: Finding, pkg: Packaging, prefix = ''): Block {
  return heading(`${SEVERITY_SYMBOLS[getUrgency(finding)]} ${prefix}${formatFindingTitle(finding, pkg)}`);
}

/** The first sentence of a finding's text names the cause, and the others describe its effect. */
function findingBlocks(
  cluster: string,
  finding: Finding,
  depth: ExplanationDepth,
  nextStep: readonly Block[],
  pkg: Packaging,
): readonly Block[] {
  const [why = '', ...more] = splitSentences(formatFindingCause(finding, pkg));
  const yaml = formatMissingMembersYaml(finding);
  return [
    text(why),
    ...(more.length === 0 ? [] : [text(more.join(' '))]),
    ...nextStep,
    ...(yaml === null ? [] : [verbatim(yaml, EXPLANATION_CARD.membersYaml())]),
    ...(finding.members.length === 0 ? [] : [note(EXPLANATION_CARD.members(listAll(finding.members)))]),
    ...evidenceBlocks(cluster, finding.evidence, depth.evidence, pkg),
    ...missingExtensionBlocks(cluster, finding.extensionsMissing, depth.names, pkg),
  ];
}

function evidenceBlocks(
  cluster: string,
  evidence: readonly Evidence[],
  limit: number,
  pkg: Packaging,
): readonly Block[] {
  if (evidence.length === 0) return [];
  const shown = evidence.slice(0, limit);
  return [
    code(shown.map((one) => evidenceLine(one, pkg)).join('\n'), EXPLANATION_CARD.evidence()),
    ...truncationNote(cluster, evidence.length - shown.length, 'line'),
  ];
}

function evidenceLine(evidence: Evidence, pkg: Packaging): string {
  const at = evidence.at === null ? '' : `${evidence.source === 'log' ? '' : ' as of'} ${shortTime(evidence.at)}`;
  return `${evidence.member} [${formatEvidenceSource(evidence, pkg)}${at}] ${formatEvidence(evidence, pkg)}`;
}

function missingExtensionBlocks(
  cluster: string,
  names: readonly string[],
  limit: number,
  pkg: Packaging,
): readonly Block[] {
  if (names.length === 0) return [];
  const shown = names.slice(0, limit);
  return [
    code(shown.join(', '), EXPLANATION_CARD.missingExtensions(names.length, pkg)),
    ...truncationNote(cluster, names.length - shown.length, 'name'),
  ];
}

function truncationNote(cluster: string, more: number, noun: 'line' | 'name'): readonly Block[] {
  return more <= 0 ? [] : [note(EXPLANATION_CARD.more(more, noun, cluster))];
}
