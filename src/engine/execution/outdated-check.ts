/** The site check `before-stop` permits an evacuation only for the moment, so an old answer is asked for again. */
import type { Run } from '../../domain/run/run.ts';
import { listRunSteps, type RunStep, type Step } from '../../domain/run/steps.ts';
import type { RunContext } from '../run-context.ts';

/** As `BEFORE_STOP_VALID_SECONDS` on the member. */
const MAX_AGE_MS = 300_000;

/**
 * Returns the check of an evacuation if its answer is too old, or the run has paused since. A check that an operator
 * has marked as done is not called again.
 */
export function findOutdatedCheck({ deps }: RunContext, run: Run, step: Step): RunStep | null {
  if (step.call.kind !== 'evacuate') return null;
  const check = listRunSteps(run).find(
    ({ call, member }) => member === step.member && call.kind === 'site-check' && call.name === 'before-stop',
  );
  if (check === undefined || check.record.takenBy !== undefined) return null;
  if (deps.clock.nowMs() - (check.record.endedAt ?? 0) > MAX_AGE_MS) return check;
  // The timeline's order holds even if the clock was set back.
  const [pause] = deps.store.listTimeline({ run: run.id, kind: 'run-paused', limit: 1 });
  if (pause === undefined) return null;
  const since = deps.store.listTimeline({ run: run.id, kind: 'step-started', after: pause.sequence });
  return since.some(({ says }) => says?.some((one) => one.code === 'step-sent' && one.id === check.id)) ? null : check;
}
