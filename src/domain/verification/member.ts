/**
 * The end as one member's daemon shows it: ready, on a process from after the steps, reading the database, with its row, its
 * running daemon and its installed binary on one count, and not restarting.
 */
import type { MemberAssessment } from '../diagnosis/types.ts';
import type { MemberFacts } from '../observation/observation.ts';
import type { MemberTarget } from '../plan/baseline.ts';
import { verbOf } from '../plan/step-type.ts';
import type { EndQuestion, Unmet } from './types.ts';

interface Subject {
  readonly question: EndQuestion;
  readonly target: MemberTarget;
  readonly assessment: MemberAssessment;
  readonly facts: MemberFacts;
}

export function checkMember(question: EndQuestion, target: MemberTarget): readonly Unmet[] {
  const { member } = target;
  const facts = question.observation.members.find((one) => one.member === member)?.facts ?? null;
  const assessment = question.diagnosis.members.find((one) => one.member === member);
  if (facts === null || assessment === undefined) {
    return [{ code: 'unreachable', member, lasting: false }];
  }
  if (assessment.phase !== 'serving') {
    return [{ code: 'not-ready', member, phase: assessment.phase, lasting: false }];
  }
  const subject = { question, target, assessment, facts };
  return [...checkProcess(subject), ...checkRow(subject), ...checkCounts(subject), ...checkRestarts(subject)];
}

/** Where the plan starts daemons, the one from before must not be the one that answers. */
function checkProcess({ question, target, facts }: Subject): readonly Unmet[] {
  const { member } = target;
  const starts = question.plan.stages.some(({ steps }) =>
    steps.some((step) => step.member === member && verbOf(question.verbs, step)?.startsDaemon === true),
  );
  const before = question.history.start.pids[member] ?? null;
  const now = facts.process?.pid ?? null;
  if (!starts || before === null) return [];
  if (now === null) return [{ code: 'process-unknown', member, lasting: false }];
  return now === before ? [{ code: 'old-process', member, lasting: true }] : [];
}

/** Its own read through the database, not somebody else's. */
function checkRow({ target, facts }: Subject): readonly Unmet[] {
  const { member, extensions, schema } = target;
  const table = facts.nodes;
  const row = table?.rows.find((one) => one.id === target.rowId) ?? null;
  if (table === null || table.source !== 'live' || row === null) {
    return [{ code: 'no-live-read', member, lasting: false }];
  }
  if (row.apiExtensions === extensions && row.schema === schema) return [];
  const recorded = { extensions: row.apiExtensions, schema: row.schema };
  return [{ code: 'row-differs', member, recorded, planned: { extensions, schema }, lasting: false }];
}

function checkCounts({ target, assessment }: Subject): readonly Unmet[] {
  const { member, extensions } = target;
  const running = assessment.running?.extensions ?? null;
  const installed = assessment.installed?.extensions ?? null;
  if (running === extensions && installed === extensions) return [];
  return [{ code: 'count-differs', member, running, installed, planned: extensions, lasting: false }];
}

function checkRestarts({ question, target, facts }: Subject): readonly Unmet[] {
  const { member } = target;
  const now = facts.unit?.restartsLater ?? facts.unit?.restarts ?? null;
  const atReady = question.history.restarts[member] ?? null;
  if (now === null) {
    return [{ code: 'restarts-unknown', member, lasting: false }];
  }
  if (atReady === null || now === atReady) return [];
  return [{ code: 'restarted', member, lasting: true }];
}
