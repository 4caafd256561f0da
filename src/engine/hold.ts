/**
 * A run and the markers by which it has its members to itself: taken before anything is read that it acts on, renewed before a stage
 * that could outlast them, given back before the run is recorded as ended, so that a crash in between repeats the end and not the
 * question. A pause leaves them until their deadline: nobody knows how long it lasts.
 */
import { isEnded, type Run } from '../domain/run/run.ts';
import type { PlanStage } from '../domain/plan/step.ts';
import { requireRunId, type MemberName, type RunId } from '../domain/base/ids.ts';
import type { RunSays } from '../domain/says/run.ts';
import type { TakenOver } from '../domain/plan/take-over.ts';
import type { Store } from '../ports/store.ts';
import { execLimitMs } from './send.ts';
import type { RunContext } from './context.ts';

/** Every attempt of the longest step, and what is looked at in between. */
const ATTEMPTS = 3;
const SLACK_MS = 60_000;
/** The verification, and what it puts back. */
export const VERIFY_NEED_MS = 600_000;
/** For what comes before the first stage. */
export const START_NEED_MS = 300_000;

export function needOf(context: RunContext, { steps }: PlanStage): number {
  return ATTEMPTS * Math.max(...steps.map((step) => execLimitMs(context, step))) + SLACK_MS;
}

export interface HoldAnswer {
  /** Who has the cluster; then nothing of this run is left on any member. */
  readonly refused: readonly RunSays[];
  /** Members that did not answer. */
  readonly silent: readonly MemberName[];
  /** Members on which there was no marker of this run. */
  readonly placed: readonly MemberName[];
}

const HOLDS: HoldAnswer = { refused: [], silent: [], placed: [] };

/** Asks the members only when what they have would not last. `outranks`: only at the start of a run that was approved to take over. */
export async function hold(
  context: RunContext,
  run: Run,
  needMs: number,
  outranks: readonly TakenOver[] = [],
): Promise<HoldAnswer> {
  const { deps, cluster } = context;
  if (context.hold.until - deps.clock.nowMs() > needMs) return HOLDS;
  const members = membersOf(context, run);
  const claim = { cluster, members, run: run.id, by: run.requestedBy, needMs, outranks, plan: run.plan };
  const answer = await deps.markers.take({ ...claim, isOver: (id) => findEnded(context, id) });
  if (answer.kind === 'refused') {
    // Placed on some and refused on others: whoever has those must not find ours in the way.
    const left = await giveBack(context, run);
    return { ...HOLDS, refused: [...answer.reasons, ...left] };
  }
  context.hold.until = answer.silent.length > 0 ? 0 : answer.until;
  if (context.hold.until > 0) await deps.store.setMeta(deadlineKey(run), String(answer.until));
  if (answer.takenOver.length > 0) {
    const says: RunSays = { code: 'taken-over', members: answer.takenOver, wasApproved: outranks.length > 0 };
    await context.journal.note([context.journal.entry('note', says)]);
  }
  await deps.failpoints.hit('after-marker');
  return { refused: [], silent: answer.silent, placed: answer.placed };
}

/**
 * Members that are not this run's any more; asks them, whatever was known. Somebody may have taken over, done their work and
 * gone again while this process stood still.
 */
export async function findLost(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  context.hold.until = 0;
  const { refused, placed } = await hold(context, run, START_NEED_MS);
  return refused.length > 0 || placed.length === 0 ? refused : standAside(context, run, placed);
}

/** For a run whose markers were gone, and have just been placed anew: it waits now, and must not keep out who has the cluster since. */
export async function standAside(
  context: RunContext,
  run: Run,
  placed: readonly MemberName[],
): Promise<readonly RunSays[]> {
  return [{ code: 'marker-gone', members: placed }, ...(await giveBack(context, run))];
}

/** Until when the members were this run's, as far as was recorded, ms; 0 when it never was. */
export async function findDeadline(store: Store, run: Run): Promise<number> {
  return Number((await store.getMeta(deadlineKey(run))) ?? 0);
}

function deadlineKey({ id }: Run): string {
  return `run-held-until:${id}`;
}

/** True when this process stood still for so long that the markers which it had may be somebody else's by now: nothing may begin. */
export function hasOutlived({ hold: { until }, deps }: RunContext): boolean {
  return until > 0 && until <= deps.clock.nowMs();
}

/** What could not be taken away. */
export async function giveBack(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  context.hold.until = 0;
  const members = await context.deps.markers.drop(context.cluster, membersOf(context, run), run.id);
  return members.length === 0 ? [] : [{ code: 'marker-left', run: run.id, members }];
}

/** For the card of a paused run. */
export function keptOut({ hold: { until }, deps }: RunContext): readonly RunSays[] {
  return until <= deps.clock.nowMs() ? [] : [{ code: 'others-kept-out', until }];
}

function membersOf({ cluster }: RunContext, run: Run): readonly MemberName[] {
  return cluster.members.map(({ name }) => name).filter((name) => name !== run.plan.givenUp?.member);
}

async function findEnded({ deps }: RunContext, text: string): Promise<RunId | null> {
  const id = requireRunId(text);
  const known = await deps.store.findRun(id);
  return known !== null && isEnded(known.state) ? id : null;
}

/** Whoever started it in the meantime needs the markers: they are that run's, not this start's. */
export async function giveBackUnlessRunning(context: RunContext, run: Run): Promise<readonly RunSays[]> {
  return (await context.journal.read()).state === 'running' ? [] : giveBack(context, run);
}
