/** How `snap` begins a change of the LXD snap: what refuses it, and who waits for it. */
import { addChange, changeInProgress, isOpen, runningAppsText } from '../model/snapd.ts';
import type { ChangeStep } from '../model/types.ts';
import { done, failed, snapFailed } from './answer.ts';
import type { Reply, ToolContext } from './answer.ts';
import type { Words } from './snap-read.ts';

interface Wanted {
  readonly kind: string;
  readonly summary: string;
  readonly steps: readonly ChangeStep[];
}

interface Sayings {
  /** When it is done. */
  readonly said: string;
  /** What stands before the reason of a refusal. */
  readonly refusal?: string;
}

/** Refused while another change is in progress or, where it replaces the snap, a session is open; waited for unless `--no-wait`. */
export function begin(context: ToolContext, words: Words, wanted: Wanted, { said, refusal = '' }: Sayings): Reply {
  const { world, member } = context;
  const other = changeInProgress(member);
  if (other !== null) return failed(`error: snap "lxd" has "${other.kind}" change in progress`, 10);
  const running = wanted.steps.some((step) => step.kind === 'unlink' && !step.ignoreRunning)
    ? runningAppsText(member)
    : null;
  if (running !== null) return snapFailed(`${refusal}${running}`);
  const added = addChange(world, member, wanted);
  if (words.flags.has('--no-wait')) return done(`${added.id}\n`);
  return () => {
    if (isOpen(added)) return null;
    if (added.status === 'Done') return done(`${said}\n`);
    return failed(`error: cannot perform the following tasks:\n${added.problem ?? '- Start snap "lxd" services'}`);
  };
}
