/** Whether a run may go on by the cluster's change window. */
import { checkChangeWindow } from '../domain/policy/policy.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/says/run.ts';
import type { RunContext } from './context.ts';

/** Who broke the glass was not bound by the window either. */
export function outsideWindow({ cluster, deps }: RunContext, { approvals }: Run): RunSays | null {
  const isGlass = approvals.some(({ decision, reason }) => decision === 'approve' && reason !== null);
  const reason = isGlass ? null : checkChangeWindow(cluster, deps.clock.nowMs());
  if (reason === null) return null;
  const { cluster: name, window } = reason.says;
  return { code: 'outside-window', cluster: name, window };
}
