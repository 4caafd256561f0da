/**
 * Starts a snapd change for the fake `snap` command, including the checks that refuse it and the wait for its
 * completion.
 */
import { addChange, findChangeInProgress, isChangeInProgress, formatRunningAppsError } from '../model/snapd.ts';
import type { ChangeSpec } from '../model/snapd.ts';
import { toolOutput, toolError, snapError } from './tool.ts';
import type { ToolReply, ToolContext } from './tool.ts';
import type { SnapArgs } from './snap-read.ts';

interface ChangeMessages {
  /** The message to print when the snapd change succeeds. */
  readonly successMessage: string;
  /** The prefix of the error message if the change is refused. */
  readonly refusal?: string;
}

/**
 * Starts a change and waits for it unless `--no-wait` is given. The change is refused if another is in progress, or if
 * it would replace the snap while a client session is open.
 */
export function startSnapChange(
  context: ToolContext,
  args: SnapArgs,
  spec: ChangeSpec,
  { successMessage, refusal = '' }: ChangeMessages,
): ToolReply {
  const { world, member } = context;
  const other = findChangeInProgress(member);
  if (other !== null) return toolError(`error: snap "lxd" has "${other.kind}" change in progress`, 10);
  const running = spec.steps.some((step) => step.kind === 'unlink' && !step.ignoreRunning)
    ? formatRunningAppsError(member)
    : null;
  if (running !== null) return snapError(`${refusal}${running}`);
  const added = addChange(world, member, spec);
  if (args.flags.has('--no-wait')) return toolOutput(`${added.id}\n`);
  return () => {
    if (isChangeInProgress(added)) return null;
    if (added.status === 'Done') return toolOutput(`${successMessage}\n`);
    return toolError(`error: cannot perform the following tasks:\n${added.problem ?? '- Start snap "lxd" services'}`);
  };
}
