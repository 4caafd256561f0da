/** Derives from the step records in which state a quorum recovery has left the survivors. */
import type { RunEvent } from '../message-params/event-payloads.ts';
import type { Run } from './run.ts';
import { listAffectedMembers, listRunSteps } from './steps.ts';

/** Returns nothing for another kind of run, and before the first stop. */
export function reportUnfinishedQuorumRecovery(
  run: Run,
  { isEnding }: { readonly isEnding: boolean },
): readonly RunEvent<'quorum-unfinished'>[] {
  const { operation, cluster } = run.plan;
  const steps = listRunSteps(run);
  if (operation?.name !== 'recover-quorum') return [];
  const stops = listAffectedMembers(run, 'stop-not-ready');
  if (stops.length === 0) return [];
  const changed = listAffectedMembers(run, 'rewrite-raft', 'replace-raft-log');
  const started = steps.filter(({ call, record }) => call.kind === 'start' && record.state === 'done');
  const stopped = stops.filter((member) => !started.some((step) => step.member === member));
  const phase = listAffectedMembers(run, 'start').length > 0 ? 'start' : changed.length > 0 ? 'rewrite' : 'stop';
  return [
    { code: 'quorum-unfinished', cluster, run: run.id, dead: operation.members, phase, stopped, changed, isEnding },
  ];
}
