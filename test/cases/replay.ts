/**
 * A situation that somebody reported, run through the product's own reader, diagnosis and planner. Owns the forms that such a file may
 * have: an observation as a probe left it (with `logText`, what the members' logs say, read again), the captured answer of one member,
 * or lines that somebody typed.
 */
import { COMMANDS } from '../../commands/index.ts';
import { parseLine } from '../../src/app/parser/parse.ts';
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { planRecovery } from '../../src/domain/planner/index.ts';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseMember } from '../../src/lxd/parse/member.ts';
import { mergeLogs, parseLog } from '../../src/lxd/parse/log.ts';
import { formatFindingCause, formatRemediationText, formatFindingTitle } from '../../src/messages/findings/index.ts';
import { formatPlannerResult } from '../../src/messages/planned.ts';
import { formatPlan } from '../../src/messages/plans/index.ts';
import { formatStageTitle } from '../../src/messages/plans/stages.ts';
import { formatEvidence } from '../../src/messages/evidence.ts';
import { aCluster } from '../support/cluster.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';

const RUN = requireRunId('rcase01');
const EXPECTED = /^# EXPECTED: (.*)$/m;

/** `{case, expected, findings, planned}`: what one line of `npm run case` says. */
export function replay(name, bytes) {
  const text = bytes.toString('utf8');
  if (!text.startsWith('{')) return replayFrame(name, bytes);
  const file = JSON.parse(text);
  const about = { case: name, expected: file.expected ?? null };
  if (file.typed !== undefined) return { ...about, findings: [], planned: file.typed.map(replayLine) };
  return { ...about, ...replayObservation(withLogs(file.observation, file.logText ?? {})) };
}

function replayLine(line) {
  const parsed = parseLine(line, COMMANDS, ['prod'], () => []);
  if (!parsed.ok) return { typed: line, problem: parsed.error };
  return { typed: line, command: parsed.value.command.name, values: parsed.value.values };
}

/** Log lines are read again by today's reader, whatever an earlier one made of them. */
function withLogs(observation, logText) {
  const members = observation.members.map((member) => {
    if (member.facts === null) return member;
    const read = (source) => {
      const said = logText[member.member]?.[source] ?? [];
      const kept = member.facts.log.filter((fact) => fact.source === source).map(({ text }) => text);
      return parseLog(
        [...new Set([...kept.filter((line) => !said.includes(line)), ...said])].join('\n'),
        source,
        logPatterns,
      );
    };
    return { ...member, facts: { ...member.facts, log: mergeLogs(read('lxd.log'), read('journal')) } };
  });
  return { ...observation, members };
}

function replayObservation(observation) {
  const diagnosis = diagnose(observation, releaseTable);
  const answer = planRecovery(
    {
      observation,
      diagnosis,
      cluster: aCluster({ members: observation.configured.map((one) => one.name) }),
      releases: releaseTable,
      strategy: null,
      instances: 'keep',
      confirmStop: null,
      run: RUN,
    },
    STEP_TYPES,
  );
  const planned = formatPlannerResult(answer);
  return {
    findings: diagnosis.findings.map((finding) => ({
      kind: finding.kind,
      severity: finding.severity,
      members: finding.members,
      title: formatFindingTitle(finding),
      cause: formatFindingCause(finding),
      next: formatRemediationText(finding),
      evidence: finding.evidence.map((one) => `${one.member}: ${formatEvidence(one)}`),
    })),
    planned:
      planned.kind === 'plan'
        ? {
            strategy: planned.plan.strategy,
            steps: planned.plan.stages.map((stage) => formatStageTitle(planned.plan, stage)),
            warnings: formatPlan(planned.plan).warnings,
          }
        : { refusal: planned.refusal.reasons, next: richTextToString(planned.refusal.next) },
  };
}

/** The lines before the frame are skipped by the reader like a greeting; one of them says what is right. */
function replayFrame(name, bytes) {
  const head = bytes.subarray(0, 2000).toString('utf8');
  const [, nonce = '', nanos = '0'] = /^lockstep-probe \d+ (\S+) (\d+)/m.exec(head) ?? [];
  const about = { case: name, expected: EXPECTED.exec(head)?.[1] ?? null };
  const frame = parseFrame(bytes, nonce);
  if (!frame.ok) return { ...about, findings: [], planned: { problem: frame.error } };
  const at = Math.round(Number(nanos) / 1e6);
  const context = {
    sentAt: at,
    receivedAt: at,
    knownBinaries: new Map(),
    releases: releaseTable,
    patterns: logPatterns,
  };
  const { facts } = parseMember(frame.value, context);
  // The others of its cluster are known by name; what they would answer is not in the file.
  const names = facts.raft?.map((node) => node.name) ?? ['m1'];
  const own = facts.raft?.find((node) => node.address === facts.clusterAddress)?.name ?? names[0];
  const configured = names.map((one, index) => ({ name: one, host: `192.0.2.${index + 1}`, port: 22 }));
  const members = configured.map(({ name: member, host, port }) =>
    member === own
      ? { member, host, port, reach: { kind: 'answered' }, at, facts }
      : { member, host, port, reach: { kind: 'unreachable', text: 'its answer is not in this file' }, at, facts: null },
  );
  return { ...about, ...replayObservation({ cluster: 'prod', configured, startedAt: at, endedAt: at, members }) };
}
