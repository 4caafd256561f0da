/**
 * Invariants that must hold for every event log, whatever the user actions, lost connections or crashes. They are
 * derived from the design and not from the engine, so the transition table is deliberately duplicated here.
 */
import type { Run, RunState } from '../../../src/domain/run/run.ts';
import type { TimelineKind } from '../../../src/domain/timeline/timeline.ts';
import type { Event } from './events.ts';
import { formatExplanation } from '../../support/engine/explanation.ts';
import { checkAdmissions } from './admissions.ts';

type StateEvent = Extract<Event, { kind: 'state' }>;
type ProbeEvent = Extract<Event, { kind: 'probe' }>;

const LEGAL_TRANSITIONS: Readonly<Record<string, readonly RunState[]>> = {
  'awaiting-approval': ['approved', 'rejected', 'expired', 'aborted', 'stale'],
  approved: ['running', 'stale', 'expired', 'aborted'],
  running: ['running', 'paused', 'succeeded', 'accepted', 'failed', 'aborted', 'stale'],
  paused: ['running', 'accepted', 'aborted', 'stale'],
  succeeded: ['rolled-back'],
  accepted: ['rolled-back'],
  aborted: ['rolled-back'],
};

/** For each run state, the timeline entry kinds of which one must be written in the same commit as the transition. */
const REQUIRED_ENTRIES: Readonly<Record<RunState, readonly TimelineKind[]>> = {
  drafted: ['plan-drafted'],
  'awaiting-approval': ['plan-drafted'],
  approved: ['approval-given'],
  running: ['run-started', 'run-resumed'],
  paused: ['run-paused'],
  succeeded: ['run-ended'],
  accepted: ['run-ended'],
  failed: ['run-ended'],
  'rolled-back': ['run-ended'],
  aborted: ['run-ended'],
  rejected: ['rejected'],
  expired: ['expired'],
  superseded: [],
  stale: ['run-stale'],
};

const FINAL_STATES: readonly RunState[] = [
  'succeeded',
  'accepted',
  'failed',
  'rolled-back',
  'aborted',
  'rejected',
  'expired',
  'superseded',
  'stale',
];
const MAX_RESUMES = 3;

export interface Rules {
  readonly required: number;
  readonly approvers: readonly string[];
  readonly breakGlass: readonly string[];
}

/** Returns a description of each violated invariant, or an empty list. */
export function findViolations(events: readonly Event[], rules: Rules): readonly string[] {
  return [
    ...checkTransitions(events),
    ...checkStartFacts(events),
    ...checkApprovalRules(events, rules),
    ...checkSingleActiveRun(events),
    ...checkSuccesses(events, rules.approvers),
    ...checkIntents(events),
    ...checkRepeats(events),
    ...checkAborts(events),
    ...checkResumeCounts(events),
    ...checkCodeVersions(events),
    ...checkRollbacks(events),
    ...checkMutualExclusion(events),
    ...checkAdmissions(events, rules),
  ];
}

function listStateEvents(events: readonly Event[]): readonly StateEvent[] {
  return events.filter((event) => event.kind === 'state');
}

function checkTransitions(events: readonly Event[]): readonly string[] {
  return listStateEvents(events).flatMap(({ run, from, to, entries }) => {
    const legal = from === null ? to === 'awaiting-approval' : (LEGAL_TRANSITIONS[from] ?? []).includes(to);
    const isRecorded = entries.some(({ kind }) => REQUIRED_ENTRIES[to].includes(kind));
    return [
      ...(legal ? [] : [`${run} went from ${from} to ${to}`]),
      ...(isRecorded ? [] : [`${run} became ${to} without an entry in the timeline`]),
    ];
  });
}

/**
 * Invariant: the last probe before a run starts shows the same cluster state as the probe on which the plan was based.
 */
function checkStartFacts(events: readonly Event[]): readonly string[] {
  const drafted = new Map<string, string>();
  let lastProbe = '';
  return events.flatMap((event) => {
    if (event.kind === 'probe') lastProbe = event.facts;
    if (event.kind !== 'state') return [];
    if (event.from === null) drafted.set(event.run, lastProbe);
    if (event.from !== 'approved' || event.to !== 'running' || drafted.get(event.run) === lastProbe) return [];
    // The planner compares the resulting steps, not the daemon phases. Only a plan that writes a patch file depends on
    // which members are online.
    const writesPatch = event.after.steps.some(({ id }) => id.endsWith('write-patch'));
    const ignored = writesPatch ? /crash-looping|waiting|stopped/g : /crash-looping|waiting|stopped|serving/g;
    if (drafted.get(event.run)?.replace(ignored, '') === lastProbe.replace(ignored, '')) return [];
    return [
      `${event.run} started on a different cluster state: ${lastProbe} instead of ${drafted.get(event.run) ?? 'none'}`,
    ];
  });
}

function checkApprovalRules(events: readonly Event[], { required, approvers, breakGlass }: Rules): readonly string[] {
  return listStateEvents(events).flatMap(({ run, to, after }) => {
    if (to !== 'approved') return [];
    const given = after.approvals.filter(({ decision }) => decision === 'approve');
    const people = new Set(given.map(({ by }) => by));
    const isBreakGlass = given.some(({ by, reason }) => reason !== null && breakGlass.includes(by));
    return [
      ...(after.strategy === 'unblock-dead-row' && !isBreakGlass
        ? [`${run}: a member was excluded without break-glass`]
        : []),
      ...(people.size === given.length ? [] : [`${run}: one person approved twice`]),
      ...(isBreakGlass || people.size >= required ? [] : [`${run}: approved by ${people.size} of ${required}`]),
      ...given
        .filter(({ by, reason }) => reason === null && (by === after.requestedBy || !approvers.includes(by)))
        .map(({ by }) => `${run}: approved by ${by}`),
    ];
  });
}

function checkSingleActiveRun(events: readonly Event[]): readonly string[] {
  const active = new Set<string>();
  return listStateEvents(events).flatMap(({ run, to }) => {
    if (FINAL_STATES.includes(to)) active.delete(run);
    else active.add(run);
    return active.size > 1 ? [`active at the same time: ${[...active].join(', ')}`] : [];
  });
}

/**
 * Invariant: `succeeded` requires a verifying probe of all members and no manual override. If verification or any step
 * other than a wait was overridden, the run ends as `accepted`, and the override comes from an approver who is not the
 * requester.
 */
function checkSuccesses(events: readonly Event[], approvers: readonly string[]): readonly string[] {
  let lastProbe: ProbeEvent | null = null;
  return events.flatMap((event) => {
    if (event.kind === 'probe' && event.by === 'engine') lastProbe = event;
    if (event.kind !== 'state' || (event.to !== 'succeeded' && event.to !== 'accepted')) return [];
    const { run, to, from, after, entries } = event;
    const overridden = after.steps.filter(({ id, takenBy }) => takenBy !== undefined && !/-await-/.test(id));
    const open = after.steps.filter(({ state }) => state !== 'done');
    const isVerified = entries.some(({ kind }) => kind === 'verified');
    const acceptedBy = from === 'paused' ? [/^(console:\S+)/.exec(formatExplanation(after))?.[1] ?? 'nobody'] : [];
    const people = [...overridden.map(({ takenBy = '' }) => takenBy.split(' ')[0] ?? ''), ...acceptedBy];
    const isUnauthorized = (by: string): boolean => by === after.requestedBy || !approvers.includes(by);
    return [
      ...(isVerified && !isAsPlanned(after, lastProbe) ? [`${run} is ${to}, and the members are not as planned`] : []),
      ...(isVerified || to === 'accepted' ? [] : [`${run} succeeded unverified`]),
      ...(open.length === 0 ? [] : [`${run} is ${to} with ${open.length} open steps`]),
      ...(people.length > 0 === (to === 'accepted') ? [] : [`${run} is ${to} with ${people.length} manual overrides`]),
      ...people.filter(isUnauthorized).map((by) => `${run} is ${to} with an unauthorized override by ${by}`),
    ];
  });
}

/**
 * Returns true if every target member is online with its planned API extension count, no patch file is left, and the
 * healing threshold is restored.
 */
function isAsPlanned({ plan }: Run, lastProbe: ProbeEvent | null): boolean {
  if (lastProbe === null || lastProbe.members.some(({ patch }) => patch)) return false;
  if (plan.healingS !== undefined && plan.healingS !== lastProbe.healingS) return false;
  return plan.baseline.targets.every(({ member, extensions }) =>
    lastProbe.members.some(({ name, serves, row }) => name === member && serves && row === extensions),
  );
}

/**
 * Invariant: a run becomes `rolled-back` only through a running rollback of that run, and only once the members match
 * the rollback's plan.
 */
function checkRollbacks(events: readonly Event[]): readonly string[] {
  const runs = new Map<string, Run>();
  let lastProbe: ProbeEvent | null = null;
  return events.flatMap((event) => {
    if (event.kind === 'probe' && event.by === 'engine') lastProbe = event;
    if (event.kind !== 'state') return [];
    runs.set(event.run, event.after);
    if (event.to !== 'rolled-back') return [];
    const by = [...runs.values()].find(({ plan, state }) => plan.undoes?.run === event.run && state === 'running');
    if (by === undefined) return [`${event.run} became rolled-back, and no rollback was running`];
    return isAsPlanned(by, lastProbe) ? [] : [`${event.run} became rolled-back, and the members are not as planned`];
  });
}

/**
 * Invariant: while a member has an unexpired lock of another owner, the only step sent to it is the removal of the
 * run's own patch file.
 */
function checkMutualExclusion(events: readonly Event[]): readonly string[] {
  return events.flatMap((event) =>
    event.kind === 'exec' && !isRemoval(event.step) && event.heldBy !== null && event.heldBy !== `here ${event.run}`
      ? [`${event.run}: ${event.step} was sent while ${event.heldBy} held the lock`]
      : [],
  );
}

/**
 * Invariant: a step is sent only while its run is running, and only after its own intent was recorded. Removing the
 * run's patch file needs no intent.
 */
function checkIntents(events: readonly Event[]): readonly string[] {
  const intended = new Set<string>();
  const running = new Set<string>();
  const problems: string[] = [];
  for (const event of events) {
    if (event.kind === 'state' && event.to === 'running') running.add(event.run);
    if (event.kind === 'state' && event.to !== 'running') running.delete(event.run);
    if (event.kind === 'process') intended.clear();
    if (event.kind === 'intent') {
      intended.add(`${event.run} ${event.step}`);
      if (!running.has(event.run)) problems.push(`${event.run}: an intent for ${event.step} while it was not running`);
    }
    if (event.kind !== 'exec') continue;
    const hasIntent = intended.delete(`${event.run} ${event.step}`);
    if (!running.has(event.run)) problems.push(`${event.run}: ${event.step} was sent while it was not running`);
    if (!hasIntent && !isRemoval(event.step)) problems.push(`${event.run}: ${event.step} was sent without an intent`);
  }
  return problems;
}

/** Invariant: a step is resent only after a conclusive postcondition check, a new probe or a manual resume. */
function checkRepeats(events: readonly Event[]): readonly string[] {
  const ran = new Map<string, string>();
  const problems: string[] = [];
  for (const event of events) {
    if (event.kind === 'probe' && event.by === 'engine') ran.clear();
    if (event.kind === 'look' && event.verdict === 'not-done' && !event.early) {
      for (const [key, step] of ran) if (step === event.step) ran.delete(key);
    }
    if (event.kind === 'state' && event.from === 'paused' && event.to === 'running') ran.clear();
    if (event.kind !== 'exec' || isRemoval(event.step)) continue;
    const key = `${event.run} ${event.step}`;
    if (ran.has(key)) problems.push(`${event.run}: ${event.step} was sent twice without a postcondition check`);
    if (event.ran) ran.set(key, event.step);
  }
  return problems;
}

/** Invariant: no step starts after an abort was requested. Only steps that were already in flight may still arrive. */
function checkAborts(events: readonly Event[]): readonly string[] {
  const abortRequested = new Set<string>();
  return events.flatMap((event) => {
    if (event.kind === 'abort-asked') abortRequested.add(event.run);
    const late = event.kind === 'intent' && abortRequested.has(event.run) && !isRemoval(event.step);
    return late ? [`${event.run}: ${event.step} started after an abort was requested`] : [];
  });
}

function checkResumeCounts(events: readonly Event[]): readonly string[] {
  const counts = new Map<string, number>();
  return listStateEvents(events).flatMap(({ run, from, to, after }) => {
    if (from !== 'running' || to !== 'running') return [];
    const count = (counts.get(run) ?? 0) + 1;
    counts.set(run, count);
    return count <= MAX_RESUMES && after.resumes === count
      ? []
      : [`${run} was resumed automatically ${count} times, counted ${after.resumes}`];
  });
}

/**
 * Invariant: a different Lockstep version starts no step of a run until an operator has resumed the run under that
 * version.
 */
function checkCodeVersions(events: readonly Event[]): readonly string[] {
  const drafted = new Map<string, string>();
  const trusted = new Set<string>();
  const problems: string[] = [];
  let version = '';
  for (const event of events) {
    if (event.kind === 'process') {
      version = event.codeVersion;
      trusted.clear();
    }
    if (event.kind === 'state' && event.from === null) drafted.set(event.run, event.after.codeVersion);
    if (event.kind === 'state' && event.from === 'paused' && event.to === 'running') trusted.add(event.run);
    if (event.kind !== 'intent' || trusted.has(event.run)) continue;
    if (drafted.get(event.run) !== version)
      problems.push(`${event.run}: version ${version} started ${event.step} without a manual resume`);
  }
  return problems;
}

function isRemoval(step: string): boolean {
  return step.startsWith('remove-patch@');
}
