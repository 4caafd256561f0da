/**
 * Daemon-level verification of one member: LXD is ready, runs as a new process if the plan restarted it, can read the
 * database, and is not restarting. Its row in the nodes table, running daemon and installed binary must have the same
 * API extension count.
 */
import type { MemberAssessment } from '../diagnosis/types.ts';
import type { MemberFacts } from '../observation/observation.ts';
import { getPackaging } from '../observation/packaging.ts';
import type { MemberTarget } from '../plan/baseline.ts';
import { getStepTraits } from '../plan/step-table.ts';
import type { VerificationInput, UnmetCondition } from './types.ts';
import { isLive } from '../cluster/freshness.ts';

interface MemberCheckInput {
  readonly input: VerificationInput;
  readonly target: MemberTarget;
  readonly assessment: MemberAssessment;
  readonly facts: MemberFacts;
}

export function checkMember(input: VerificationInput, target: MemberTarget): readonly UnmetCondition[] {
  const { member } = target;
  const facts = input.observation.members.find((one) => one.member === member)?.facts ?? null;
  const assessment = input.diagnosis.members.find((one) => one.member === member);
  if (facts === null || assessment === undefined) {
    return [{ code: 'unreachable', member, lasting: false }];
  }
  if (assessment.phase !== 'serving') {
    return [{ code: 'not-ready', member, phase: assessment.phase, lasting: false }];
  }
  const subject = { input, target, assessment, facts };
  return [...checkProcess(subject), ...checkRow(subject), ...checkCounts(subject), ...checkRestarts(subject)];
}

/**
 * If the plan starts the daemon, the process that responds must not be the one from before the run. The installation of
 * a package is an exception: it checks that the process runs the installed binary, and keeps one that already does.
 */
function checkProcess({ input, target, facts }: MemberCheckInput): readonly UnmetCondition[] {
  const { member } = target;
  const starts = input.plan.stages
    .flatMap(({ steps }) => steps)
    .filter(({ call }) => call.kind !== 'install-staged' || getPackaging(input.plan).hasSnapd)
    .some((step) => step.member === member && getStepTraits(step.call.kind).replacesProcess === true);
  const before = input.history.start.pids[member] ?? null;
  const now = facts.process?.pid ?? null;
  if (!starts || before === null) return [];
  if (now === null) return [{ code: 'process-unknown', member, lasting: false }];
  return now === before ? [{ code: 'old-process', member, lasting: true }] : [];
}

/**
 * Checks the member's row in the nodes table as the member itself reads it from the live database, not as another
 * member reports it.
 */
function checkRow({ target, facts }: MemberCheckInput): readonly UnmetCondition[] {
  const { member, extensions, schema } = target;
  const table = facts.nodes;
  const row = table?.rows.find((one) => one.id === target.rowId) ?? null;
  if (!isLive(table)) return [{ code: 'no-live-read', member, lasting: false }];
  if (row === null) return [{ code: 'no-row', member, lasting: false }];
  if (row.apiExtensions === extensions && row.schema === schema) return [];
  const recorded = { extensions: row.apiExtensions, schema: row.schema };
  return [{ code: 'row-differs', member, recorded, planned: { extensions, schema }, lasting: false }];
}

function checkCounts({ target, assessment }: MemberCheckInput): readonly UnmetCondition[] {
  const { member, extensions } = target;
  const running = assessment.running?.extensions ?? null;
  const installed = assessment.installed?.extensions ?? null;
  if (running === extensions && installed === extensions) return [];
  return [{ code: 'count-differs', member, running, installed, planned: extensions, lasting: false }];
}

function checkRestarts({ input, target, facts }: MemberCheckInput): readonly UnmetCondition[] {
  const { member } = target;
  const now = facts.unit?.restartsLater ?? facts.unit?.restarts ?? null;
  const atReady = input.history.restarts[member] ?? null;
  if (now === null) {
    return [{ code: 'restarts-unknown', member, lasting: false }];
  }
  if (atReady === null || now === atReady) return [];
  return [{ code: 'restarted', member, lasting: true }];
}
