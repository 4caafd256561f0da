/** Reads from a run's steps how each host compared with its earlier state. */
import type { MemberName } from '../common/ids.ts';
import type { HostComparison } from '../timeline/host-comparison.ts';
import type { Run } from './run.ts';
import { getStepKind, isSkipped } from './steps.ts';

export interface ComparedHost {
  readonly member: MemberName;
  /** Null if someone has marked the step, or the one that records the earlier state, as done. */
  readonly comparison: HostComparison | null;
}

/** Lists the hosts that the run has gone past. A comparison that failed is the cause of a pause instead. */
export function listComparedHosts({ steps }: Pick<Run, 'steps'>): readonly ComparedHost[] {
  return steps
    .filter((step) => getStepKind(step) === 'compare-instances' && step.state === 'done' && !isSkipped(step))
    .map(({ member, note }) => ({ member, comparison: note?.code === 'compared' ? note.comparison : null }));
}

/** Returns the comparison at which the run has paused or ended. */
export function findFailedComparison({ steps }: Pick<Run, 'steps'>): ComparedHost | undefined {
  return steps.flatMap(({ member, state, note }) =>
    state === 'failed' && note?.code === 'compared' ? { member, comparison: note.comparison } : [],
  )[0];
}

export function hasLackingInstance(run: Pick<Run, 'steps'>): boolean {
  return listComparedHosts(run).some(({ comparison }) => comparison !== null && comparison.lacking > 0);
}
