/**
 * Explains each finding: the cause, its effect, its steps and the evidence. The findings with steps come first, in the
 * order of those steps. `status` posts a short version in its thread, and `explain` replies with the full
 * version. Evidence from members is shown only in code blocks.
 */
import { findNextStep, type RemediationStep } from '../../domain/remediation/remediation-step.ts';
import type { ExplanationData } from '../../json/data.ts';
import { type Evidence, type Finding, isHealthyKind } from '../../domain/finding/finding.ts';
import {
  formatFindingCause,
  formatFindingHeading,
  formatFindingName,
  formatFindingText,
  formatFindingTitle,
} from '../../advice/finding-advice.ts';
import { formatMissingMembersYaml } from '../../advice/shared/inventory-mismatches.ts';
import { formatEvidence, formatEvidenceSource } from '../../messages/evidence.ts';
import { splitSentences, toSentence, listAll } from '../../text/grammar.ts';
import { verbatim, code, divider, heading, message, note, text, richTextParts } from '../build.ts';
import type { Action, Block, Message } from '../message.ts';
import { SEVERITY_SYMBOLS } from '../../messages/cards/values.ts';
import { isoTime, clockTime } from '../../text/time.ts';
import { checkMatrixBlocks, checksData } from './checks.ts';
import { linkTableBlocks } from './links.ts';
import { formatInstructions, remediationData, stepBlocks } from './remediation.ts';
import { getDiagnosisTone } from './status.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import { formatActiveRun } from '../../messages/actions.ts';
import { EXPLANATION_CARD, STATUS_CARD } from '../../messages/cards/status.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { findHeadline } from '../../messages/cards/headline.ts';
import { REMEDIATION_CARD } from '../../messages/remediation-steps.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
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
      ...(finding.isAccepted && { accepted: true }),
      cause: formatFindingCause(finding, pkg),
      evidence: finding.evidence.map((one) => ({
        member: one.member,
        source: one.source,
        at: one.at === null ? null : isoTime(one.at),
        text: formatEvidence(one, pkg),
      })),
      extensionsMissing: finding.extensionsMissing,
      next: formatInstructions(findNextStep(diagnosis.remediation, finding), pkg),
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
  // The title of an advisory already says that the cluster is otherwise healthy.
  const showsHealthy = !isOnlyPaused && diagnosis.findings.length === 1;
  const findings = diagnosis.findings.filter(({ kind }) => showsHealthy || !isHealthyKind(kind));
  const causes = listCauseFindings(diagnosis);
  const worst = findings.find((finding) => causes.includes(finding));
  const steps = diagnosis.remediation.slice(0, MAX_LISTED_STEPS);
  const owners = steps.map((_, index) => findOwner(diagnosis.remediation.slice(index), causes) ?? worst);
  const withSteps = [...new Set(owners)].filter((owner) => owner !== undefined);
  const leading = withSteps.length > 0 || isOnlyPaused ? withSteps : findings.slice(0, 1);
  const paused = isOnlyPaused ? STATUS_CARD.runPaused() : null;
  const title = `${cluster}: ${paused ?? (worst === undefined ? EXPLANATION_CARD.nothing() : formatFindingHeading(worst, pkg))}`;
  const leadsItself = !isOnlyPaused && leading[0] === worst;
  const omitted = omittedStepsBlocks(diagnosis.remediation);
  const buildSection = (finding: Finding): readonly Block[] => {
    const own = steps.flatMap((step, index) =>
      owners[index] === finding ? stepBlocks(step, { isFirst: index === 0, withAlternative: depth.isFull }, pkg) : [],
    );
    const isLead = leadsItself && finding === worst;
    return [
      findingHeading(finding, pkg, isLead ? `${cluster}: ` : ''),
      ...findingBlocks(cluster, finding, depth, [...(isLead ? omitted : []), ...own], pkg),
    ];
  };
  const opening = isOnlyPaused
    ? [heading(title), text(...richTextParts(formatActiveRun(run)))]
    : worst === undefined || leadsItself
      ? []
      : [heading(`${cluster}: ${findHeadline(diagnosis)?.text ?? formatFindingName(worst, pkg)}`), ...omitted];
  // A platform cuts a long message off at the end, so the checks precede the findings without a step.
  const sections = [
    ...(opening.length === 0 ? [] : [opening]),
    ...leading.map(buildSection),
    ...(diagnosis.links === undefined ? [] : [linkTableBlocks(diagnosis.members, diagnosis.links)]),
    ...(depth.isFull ? [[heading(EXPLANATION_CARD.checks()), ...checkMatrixBlocks(diagnosis.checks, pkg)]] : []),
    ...findings.filter((finding) => !leading.includes(finding)).map(buildSection),
  ];
  const blocks = sections.flatMap((section, index) => (index === 0 ? section : [divider, ...section]));
  return message(title, isOnlyPaused ? 'warning' : tone, blocks, actions);
}

/** A full list stays within the platforms' limits on blocks per message. */
const MAX_LISTED_STEPS = 6;

/** A step that resolves no finding stands under that of the next step, which needs it. */
function findOwner(steps: readonly RemediationStep[], causes: readonly Finding[]): Finding | undefined {
  const own = steps.find(({ findings }) => findings.length > 0)?.findings ?? [];
  return own.find((finding) => causes.includes(finding)) ?? own[0];
}

function omittedStepsBlocks(steps: readonly RemediationStep[]): readonly Block[] {
  const more = steps.length - MAX_LISTED_STEPS;
  return more > 0 ? [note(REMEDIATION_CARD.moreSteps(more))] : [];
}

function findingHeading(finding: Finding, pkg: Packaging, prefix = ''): Block {
  return heading(`${SEVERITY_SYMBOLS[getUrgency(finding)]} ${prefix}${formatFindingHeading(finding, pkg)}`);
}

/** The first sentence of a finding's text names the cause, and the others describe its effect. */
function findingBlocks(
  cluster: string,
  finding: Finding,
  depth: ExplanationDepth,
  nextStep: readonly Block[],
  pkg: Packaging,
): readonly Block[] {
  const { details, cause } = formatFindingText(finding, pkg);
  const [why = '', ...more] = splitSentences(cause);
  const yaml = formatMissingMembersYaml(finding);
  const evidence = finding.evidence.map((one) => evidenceLine(one, pkg));
  const missing = finding.extensionsMissing;
  return [
    ...(details === undefined ? [] : [text(toSentence(details))]),
    text(why),
    ...(more.length === 0 ? [] : [text(more.join(' '))]),
    ...nextStep,
    ...(yaml === null ? [] : [verbatim(yaml, EXPLANATION_CARD.membersYaml())]),
    ...(finding.members.length === 0 ? [] : [note(EXPLANATION_CARD.members(listAll(finding.members)))]),
    ...excerptBlocks(cluster, evidence, 'line', depth.evidence, EXPLANATION_CARD.evidence()),
    ...excerptBlocks(cluster, missing, 'name', depth.names, EXPLANATION_CARD.missingExtensions(missing.length, pkg)),
  ];
}

function evidenceLine(evidence: Evidence, pkg: Packaging): string {
  // A log line has its own timestamp.
  const at = evidence.at === null || evidence.source === 'log' ? '' : ` as of ${clockTime(evidence.at)}`;
  return `${evidence.member} [${formatEvidenceSource(evidence, pkg)}${at}] ${formatEvidence(evidence, pkg)}`;
}

/** Builds a code block of the first items, and a note that counts the others. */
function excerptBlocks(
  cluster: string,
  items: readonly string[],
  noun: 'line' | 'name',
  limit: number,
  title: string,
): readonly Block[] {
  if (items.length === 0) return [];
  return [
    code(items.slice(0, limit).join(noun === 'line' ? '\n' : ', '), title),
    ...(items.length > limit ? [note(EXPLANATION_CARD.more(items.length - limit, noun, cluster))] : []),
  ];
}
