/** Derives from the step records in which state a quorum recovery has left the survivors. */
import type { MemberName } from '../common/ids.ts';
import type { StepKind } from '../enums/step-kinds.ts';
import type { RunEvent } from '../message-params/event-payloads.ts';
import type { Run } from './run.ts';
import { listRunSteps, mayHaveRun } from './steps.ts';

/** Returns nothing for another kind of run, before the first stop, and once all survivors are ready. */
export function reportUnfinishedQuorumRecovery(
  run: Run,
  { isEnding }: { readonly isEnding: boolean },
): readonly RunEvent<'quorum-unfinished'>[] {
  const { operation, cluster } = run.plan;
  const steps = listRunSteps(run);
  if (operation?.name !== 'recover-quorum' || steps.every(({ record }) => record.state === 'done')) return [];
  const listSent = (...kinds: readonly StepKind[]): readonly MemberName[] =>
    steps.filter(({ call, record }) => kinds.includes(call.kind) && mayHaveRun(record)).map(({ member }) => member);
  const stops = listSent('stop-not-ready');
  if (stops.length === 0) return [];
  const changed = listSent('rewrite-raft', 'replace-raft-log');
  const started = steps.filter(({ call, record }) => call.kind === 'start' && record.state === 'done');
  const stopped = stops.filter((member) => !started.some((step) => step.member === member));
  const phase = listSent('start').length > 0 ? 'start' : changed.length > 0 ? 'rewrite' : 'stop';
  return [
    { code: 'quorum-unfinished', cluster, run: run.id, dead: operation.members, phase, stopped, changed, isEnding },
  ];
}
