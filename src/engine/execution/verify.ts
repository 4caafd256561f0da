/**
 * The verification at the end: probe, judge, wait, until all is as planned, or something is lost for good, or the time is over.
 * Success is never assumed from steps that went well.
 */
import type { Run } from '../../domain/run/run.ts';
import { beginHistory, foldHistory, judgeEnd, verifyLimitMs } from '../../domain/verification/index.ts';
import { VERBS } from '../../lxd/steps/index.ts';
import type { RunContext } from '../run-context.ts';
import { extendLease, hasLease, renewLease, VERIFY_NEED_MS } from '../lease/run-lease.ts';
import { lookAgain, type Seen } from '../reprobe.ts';
import { findStart } from '../admission/start-record.ts';
import { stepsToDo, runSteps } from './execute-step.ts';
import { type Ending, stoppedAt, endMissed, withoutLease } from '../outcome.ts';

/** Between two looks while members come up. */
const PROBE_EVERY_MS = 2_000;
/** Once all are ready only heartbeats are waited for: what a look comes late is time that a person waits for the last word. */
const PROBE_READY_MS = 500;
/** Time for the members to be ready at all, once every step is done. */
const READY_LIMIT_MS = 60_000;

export async function verifyEnd(context: RunContext, run: Run): Promise<Ending> {
  const { deps, draining } = context;
  await deps.failpoints.hit('before-verify');
  const start = await findStart(deps.store, run);
  const plan = { ...run.plan, baseline: start.baseline };
  const times = { begun: deps.clock.monotonicMs(), allReady: Infinity };
  let history = beginHistory(start);
  for (;;) {
    const now = await context.journal.read();
    if (draining.aborted) return { kind: 'as-it-is', run: now };
    if (now.abortRequestedBy !== null) return { kind: 'aborted', run: now };
    const probedAt = deps.clock.monotonicMs();
    const seen = await lookAgain(context);
    history = foldHistory(history, seen.observation, seen.diagnosis, plan.baseline.targets);
    if (history.allReadyAt !== null) times.allReady = Math.min(times.allReady, probedAt);
    // Such as automatic healing, which goes back when every member serves and never before.
    const due = stepsToDo(context, now).filter(({ stage }) => stage.after === 'verify');
    const { met, unmet } = judgeEnd({ verbs: VERBS, plan, ...seen, history, settingsAreBack: due.length === 0 });
    if (met && due.length === 0) {
      // What happened while the members were not this run's is not its success.
      const failure = await renewLease(context, now);
      if (failure !== null) return withoutLease(now, failure);
      return { kind: 'verified', run: now, baseline: start.baseline, seen };
    }
    if (met) {
      const failure = await extendLease(context, run, VERIFY_NEED_MS);
      if (failure !== null) return withoutLease(now, failure);
      // Verified so far; what is put back now is asked for by the next look.
      if (await runSteps(context, now, due)) continue;
      const after = await context.journal.read();
      if (draining.aborted || after.abortRequestedBy !== null || !hasLease(context)) continue;
      return stoppedAt(after, due);
    }
    if (unmet.some(({ lasting }) => lasting) || isOver(context, times, seen)) return endMissed(unmet);
    const pause = history.allReadyAt === null ? PROBE_EVERY_MS : PROBE_READY_MS;
    await deps.timers.sleep(pause, draining);
  }
}

/** On the monotonic clock. `allReady` is infinite until a probe has found every member ready. */
interface Times {
  readonly begun: number;
  readonly allReady: number;
}

function isOver({ deps }: RunContext, { begun, allReady }: Times, { observation }: Seen): boolean {
  const now = deps.clock.monotonicMs();
  return allReady === Infinity ? now - begun > READY_LIMIT_MS : now - allReady > verifyLimitMs(observation);
}
