/** The step that releases a lock of another installation. */
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { draftManual, type Members, type StepDraft } from './step-drafts.ts';
import { listForeignLocks } from '../../procedures/shared/guard-members.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { formatLockPath } from '../../text/shell-commands.ts';
import { clockTime } from '../../text/time.ts';

export function draftUnlock(context: PlannerContext, members: Members): StepDraft {
  const locks = listForeignLocks(context);
  const [first] = locks;
  const run = first === undefined ? 'the run on the other installation' : `run ${first.run} on ${first.installation}`;
  const end = first === undefined ? '' : ` at ${clockTime(Math.max(...locks.map(({ until }) => until)))}`;
  const text = `Finish or abort ${run}, or wait until its lock (${formatLockPath(context.pkg)}) expires${end}. Only if that host is gone for good, take over`;
  const command = buildNextCommand('recover', context.input.cluster.name, { 'take-over': true });
  return { ...draftManual('release-lock', members, text), lockstep: { role: 'typed', command } };
}
