/** From `approved` to `running`, while the plan is the one that was approved. Else the run is `stale`, and says what changed. */
import { baselineOf } from '../domain/planner/index.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import { startRecordOf } from '../domain/verify/index.ts';
import type { RunContext } from './context.ts';
import { giveBackUnlessRunning } from './hold.ts';
import { planInputOf, type Seen } from './look-again.ts';
import { saveStart } from './start-record.ts';
import { checkStart } from './start-check.ts';

export interface Begun {
  /** True for the one caller that took the run from `approved` to `running`: only it may work on it. */
  readonly isOurs: boolean;
  /** As it is afterwards: `running`, `stale`, `aborted`, or `approved` still when the process drains. */
  readonly run: Run;
}

export async function begin(context: RunContext, run: Run): Promise<Begun> {
  if (run.state !== 'approved') return { isOurs: false, run };
  if (run.abortRequestedBy !== null) return abortBeforeStart(context, run);
  const checked = await checkStart(context, run);
  if (checked.kind === 'draining') return { isOurs: false, run };
  if (checked.kind === 'holds') return enter(context, run, checked.seen);
  const left = checked.mayHaveMarkers ? await giveBackUnlessRunning(context, run) : [];
  return goStale(context, run, [...checked.why, ...left]);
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
  if (!moved.hasMoved) await giveBackUnlessRunning(context, run);
  return { isOurs: moved.hasMoved, run: moved.run };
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
