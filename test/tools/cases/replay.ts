/**
 * Replays a reported incident through the production parser, diagnosis and planner. A case file holds one of four
 * things: the answers that `lockstep explain --save` wrote, a cluster observation (with raw member logs in the optional
 * `logText`), the captured probe response of one member, or a list of typed commands.
 */
import { findNextStep } from '../../../src/domain/remediation/remediation-step.ts';
import { formatInstructions, remediationData } from '../../../src/chat/views/remediation.ts';
import { COMMANDS } from '../../../commands/index.ts';
import { parseLine } from '../../../src/app/parser/parse.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { richTextToString } from '../../../src/domain/common/rich-text.ts';
import { findFirstStepOperation } from '../../../src/advice/shared/first-step.ts';
import { planRecovery } from '../../../src/planner/index.ts';
import { planOperation } from '../../../src/planner/plan-operation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseLogs } from '../../../src/lxd/parse/log-history.ts';
import { parseMember } from '../../../src/lxd/parse/member.ts';
import { formatEvidence } from '../../../src/messages/evidence.ts';
import { formatFindingCause, formatFindingTitle } from '../../../src/advice/finding-advice.ts';
import { formatPlannerResult } from '../../../src/messages/planner-result.ts';
import { formatPlan } from '../../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../../src/messages/plans/stages.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { getPackaging } from '../../../src/domain/observation/packaging.ts';
import { assessHealth } from '../../../src/domain/diagnosis/health.ts';
import { assessDiagnosis } from '../../../src/domain/watch/assessment.ts';
import { formatEarlyWarning } from '../../../src/messages/watch.ts';
import { replaySavedAnswers } from './saved-answers.ts';
import { listHostUpdates } from '../../../src/domain/diagnosis/host-updates.ts';
import { listKernelLines } from '../../../src/messages/cards/host-updates.ts';

const RUN = requireRunId('rcase01');
const NOT_A_CASE = 'It is not a case file, or is compressed or not UTF-8. "lockstep explain --save FILE" writes one.';
const EXPECTED = /^# EXPECTED: (.*)$/m;

/** Replays one case file, and returns what `npm run case` prints as one line. Throws if the file is not a case. */
export function replay(name, bytes) {
  const text = new TextDecoder().decode(bytes);
  // A frame has JSON in it, and a pasted file may have a greeting or a code fence around it.
  const start = text.search(/^\s*\{/m);
  if (start === -1 || /^lockstep-probe \d/m.test(text.slice(0, start))) return replayFrame(name, bytes);
  const file = parseCaseFile(text.slice(start, text.lastIndexOf('}') + 1).trimStart());
  if (file.format !== undefined) return { case: name, ...replaySavedAnswers(file) };
  if (file.typed === undefined && file.observation === undefined) throw new Error(NOT_A_CASE);
  const header = { case: name, expected: file.expected ?? null };
  if (file.typed !== undefined) return { ...header, findings: [], planned: file.typed.map(replayLine) };
  return { ...header, ...replayObservation(reparseLogs(file.observation, file.logText ?? {})) };
}

function parseCaseFile(text) {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Error('It is truncated or damaged, because it is not complete JSON. Ask for the file again.', {
      cause: error,
    });
  }
}

function replayLine(line) {
  const parsed = parseLine(line, COMMANDS, ['prod'], { listMembers: () => ['m1', 'm2', 'm3'], now: Date.now() });
  if (!parsed.ok) return { typed: line, problem: parsed.error };
  return { typed: line, command: parsed.value.command.name, values: parsed.value.values };
}

/** Parses all log lines again with the current patterns, replacing the classification stored in the case file. */
export function reparseLogs(observation, logText) {
  const members = observation.members.map((member) => {
    if (member.facts === null) return member;
    const read = (source) => {
      const rawLines = logText[member.member]?.[source] ?? [];
      const storedLines = member.facts.log.filter((fact) => fact.source === source).map(({ text }) => text);
      return [...new Set([...storedLines.filter((line) => !rawLines.includes(line)), ...rawLines])].join('\n');
    };
    return { ...member, facts: { ...member.facts, ...parseLogs(read('lxd.log'), read('journal'), logPatterns) } };
  });
  return { ...observation, members };
}

/**
 * Plans what `recover` would. A case file has none of the facts that the stop gate reads, so an operation that cannot be
 * planned from it falls back to the recovery's refusal, which names the same first step.
 */
function planDefaultRecovery(observation, diagnosis) {
  const input = {
    observation,
    diagnosis,
    cluster: aCluster({ members: observation.configured.map((one) => one.name) }),
    releases: releaseTable,
    strategy: null,
    instances: 'keep',
    confirmStop: null,
    run: RUN,
  };
  const request = findFirstStepOperation(diagnosis.remediation);
  const operation = request === null ? null : planOperation(input, request);
  return operation?.kind === 'plan' ? operation : planRecovery(input);
}

function replayObservation(observation) {
  const diagnosis = diagnose(observation, releaseTable);
  const pkg = getPackaging(diagnosis);
  const result = planDefaultRecovery(observation, diagnosis);
  const planned = formatPlannerResult(result);
  const remediation = remediationData(diagnosis.remediation, pkg);
  const notes = listKernelLines(listHostUpdates(observation)).map(({ text }) => text);
  return {
    ...(notes.length > 0 && { notes }),
    health: assessHealth(diagnosis),
    posted: assessDiagnosis(diagnosis, observation.endedAt).warnings.map((one) =>
      formatEarlyWarning(observation.cluster, one, pkg),
    ),
    findings: diagnosis.findings.map((finding) => ({
      kind: finding.kind,
      severity: finding.severity,
      members: finding.members,
      title: formatFindingTitle(finding, pkg),
      cause: formatFindingCause(finding, pkg),
      next: formatInstructions(findNextStep(diagnosis.remediation, finding), pkg),
      evidence: finding.evidence.map((one) => `${one.member}: ${formatEvidence(one, pkg)}`),
    })),
    planned:
      planned.kind === 'plan'
        ? {
            strategy: planned.plan.strategy,
            steps: planned.plan.stages.map((stage) => formatStageTitle(planned.plan, stage, pkg)),
            warnings: formatPlan(planned.plan).warnings,
            remediation,
          }
        : { refusal: planned.refusal.reasons, next: richTextToString(planned.refusal.next), remediation },
  };
}

/**
 * Replays a captured probe response. The frame parser skips lines before the frame, as it skips a login banner, so an
 * `# EXPECTED:` line there can state the expected result.
 */
function replayFrame(name, bytes) {
  const head = bytes.subarray(0, 2000).toString('utf8');
  const [, nonce = '', nanos = '0'] = /^lockstep-probe \d+ (\S+) (\d+)/m.exec(head) ?? [];
  if (nonce === '') throw new Error(NOT_A_CASE);
  const header = { case: name, expected: EXPECTED.exec(head)?.[1] ?? null };
  const frame = parseFrame(bytes, nonce);
  if (!frame.ok) return { ...header, findings: [], planned: { problem: frame.error } };
  const at = Math.round(Number(nanos) / 1e6);
  const context = {
    sentAt: at,
    receivedAt: at,
    knownBinaries: new Map(),
    releases: releaseTable,
    patterns: logPatterns,
  };
  const { facts } = parseMember(frame.value, context);
  // The file names the other cluster members but does not contain their responses, so they are treated as unreachable.
  const names = facts.raft?.map((node) => node.name) ?? ['m1'];
  const ownName = facts.raft?.find((node) => node.address === facts.clusterAddress)?.name ?? names[0];
  const configured = names.map((one, index) => ({ name: one, host: `192.0.2.${index + 1}`, port: 22 }));
  const members = configured.map(({ name: member, host, port }) =>
    member === ownName
      ? { member, host, port, reach: { kind: 'answered' }, at, facts }
      : { member, host, port, reach: { kind: 'unreachable', text: 'its answer is not in this file' }, at, facts: null },
  );
  return { ...header, ...replayObservation({ cluster: 'prod', configured, startedAt: at, endedAt: at, members }) };
}
