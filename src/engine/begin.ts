/**
 * From `approved` to `running`: everything is read again and planned again. While the plan is the one that was approved the run starts,
 * else it is `stale`, and says what changed. Owns how often is looked before a difference counts.
 */
import { canonicalJson } from '../domain/base/canonical.ts';
import { digest } from '../domain/base/digest.ts';
import type { MemberName } from '../domain/base/ids.ts';
import { baselineOf } from '../domain/planner/index.ts';
import { stillHolds } from '../domain/planner/still-holds.ts';
import type { Run } from '../domain/run/run.ts';
import type { ChangedSays } from '../domain/says/changed.ts';
import type { RunSays } from '../domain/says/run.ts';
import { startRecordOf } from '../domain/verify/index.ts';
import { VERBS } from '../lxd/verbs/index.ts';
import { changedWords } from '../words/changed.ts';
import { missedStart } from './appointment.ts';
import type { RunContext } from './context.ts';
import { giveBack, hold, START_NEED_MS } from './hold.ts';
import { lookAgain, planInputOf, type Seen } from './look-again.ts';
import { saveStart } from './start-record.ts';
import { outsideWindow } from './window.ts';

const PAUSE_MS = 2_000;
/** A member in a crash loop fails every few seconds, on a busy host every minute: so long it may look like something else. */
const BLUR_MS = 90_000;

export interface Begun {
  /** True for the one caller that took the run from `approved` to `running`: only it may work on it. */
  readonly isOurs: boolean;
  /** As it is afterwards: `running`, `stale`, `aborted`, or `approved` still when the process drains. */
  readonly run: Run;
}

export async function begin(context: RunContext, run: Run): Promise<Begun> {
  if (run.state !== 'approved') return { isOurs: false, run };
  if (run.abortRequestedBy !== null) return abortBeforeStart(context, run);
  if (digest(run.plan, run.compiled) !== run.digest) {
    return goStale(context, run, [{ code: 'digest-differs' }]);
  }
  if (run.codeVersion !== context.deps.codeVersion) {
    const now = context.deps.codeVersion;
    return goStale(context, run, [{ code: 'other-version', did: 'drafted', by: run.codeVersion, now }]);
  }
  const untimely = run.plan.startsAt === undefined ? null : whyUntimely(context, run);
  return untimely === null ? enterHeld(context, run) : goStale(context, run, [untimely]);
}

/** The window may have been set anew since the moment was agreed on. */
function whyUntimely(context: RunContext, run: Run): RunSays | null {
  return missedStart(run, context.deps.clock.nowMs()) ?? outsideWindow(context, run);
}

/** The members are asked for their markers before they are read: what is read then, nobody else changes. */
async function enterHeld(context: RunContext, run: Run): Promise<Begun> {
  const { clock, timers } = context.deps;
  const until = clock.nowMs() + BLUR_MS;
  let before: string | null = null;
  while (!context.draining.aborted) {
    // Before the members are taken: nobody is outranked, and nobody kept out, for a plan that nobody approves any more.
    const lapsed = await context.deps.whyLapsed(run);
    if (lapsed !== null)
      return goStale(context, run, [{ code: 'approvals-lapsed', ...lapsed }, ...(await leave(context, run))]);
    const { refused, silent } = await hold(context, run, START_NEED_MS, run.plan.takesOver);
    if (refused.length > 0) return goStale(context, run, refused);
    const seen = await lookAgain(context);
    const change = changeSince(context, run, seen, silent);
    if (change === null) return enter(context, run, seen);
    if (clock.nowMs() >= until || (!change.mayBlur && change.topic === before)) {
      return goStale(context, run, [change.what, ...(await leave(context, run))]);
    }
    before = change.topic;
    await timers.sleep(PAUSE_MS, context.draining);
  }
  return { isOurs: false, run };
}

interface Change {
  readonly what: RunSays;
  /** The same for the same change, whatever its details. */
  readonly topic: string;
  /** Another look could say otherwise. */
  readonly mayBlur: boolean;
}

/** A member that does not take the marker is nobody's, as far as others can see: not before it answered may anything begin. */
function changeSince(context: RunContext, run: Run, seen: Seen, [silent]: readonly MemberName[]): Change | null {
  const holding = stillHolds(run.plan, planInputOf(context, run, seen), VERBS);
  if (holding.kind === 'changed') {
    return { what: changeOf(holding.what), topic: topicOf(holding.what), mayBlur: holding.mayBlur };
  }
  return silent === undefined ? null : { what: { code: 'silent', member: silent }, topic: silent, mayBlur: true };
}

/** A refusal is told in the words of now: its own values may change their form. */
function changeOf(changed: ChangedSays): RunSays {
  return changed.of === 'refused' ? { code: 'text', text: changedWords(changed) } : { code: 'changed', changed };
}

function topicOf(changed: ChangedSays): string {
  if (changed.of !== 'refused' || changed.says.of !== 'finding') return canonicalJson(changed);
  const { kind, members } = changed.says.finding;
  return canonicalJson({ kind, members });
}

async function enter(context: RunContext, run: Run, seen: Seen): Promise<Begun> {
  const { deps, journal } = context;
  const record = startRecordOf(seen.observation, seen.diagnosis);
  await saveStart(deps.store, run, { ...record, baseline: baselineOf(planInputOf(context, run, seen)) });
  await deps.failpoints.hit('before-running');
  const moved = await journal.move({
    from: ['approved'],
    to: 'running',
    entries: [
      journal.entry('run-started', {
        code: 'starts',
        run: run.id,
        strategy: run.strategy,
        stages: run.plan.stages.length,
      }),
    ],
  });
  if (!moved.hasMoved) await leave(context, run);
  return { isOurs: moved.hasMoved, run: moved.run };
}

/** Whoever started it in the meantime needs the markers: they are that run's, not this start's. */
async function leave(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return (await context.journal.read()).state === 'running' ? [] : giveBack(context, run);
}

async function goStale(context: RunContext, { strategy }: Run, why: readonly RunSays[]): Promise<Begun> {
  const { journal, id, cluster } = context;
  const explanation: readonly RunSays[] = [
    ...why,
    { code: 'nothing-changed' },
    { code: 'draft-again', cluster: cluster.name, strategy },
  ];
  const { run } = await journal.move({
    from: ['approved'],
    to: 'stale',
    explanation,
    entries: [journal.entry('run-stale', [{ code: 'stands', run: id, as: 'stale' }, ...explanation])],
  });
  return { isOurs: false, run };
}

async function abortBeforeStart(context: RunContext, run: Run): Promise<Begun> {
  const { journal } = context;
  const moved = await journal.move({
    from: ['approved'],
    to: 'aborted',
    explanation: [{ code: 'aborted', by: run.abortRequestedBy, when: 'before-start' }, { code: 'nothing-changed' }],
    entries: [journal.entry('run-ended', { code: 'stands', run: run.id, as: 'aborted-before-start' })],
  });
  return { isOurs: false, run: moved.run };
}
