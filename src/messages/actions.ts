/** Names the open run, and says what to do about it. */
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import { isOperation } from '../domain/common/operation-names.ts';
import type { ActiveRun } from '../domain/plan/actions.ts';
import { clockTime } from '../text/time.ts';

export function formatRunName({ id, strategy, isDowngrade }: ActiveRun): string {
  if (isOperation(strategy)) return `Run ${id} (${strategy})`;
  if (isDowngrade === true) return `Downgrade run ${id}`;
  return `${strategy === 'upgrade' ? 'Upgrade' : 'Recovery'} run ${id}`;
}

export function formatActiveRun(run: ActiveRun): RichText {
  const { id, isPaused, needs, waitsFor } = run;
  const name = formatRunName(run);
  if (waitsFor?.kind === 'approval') return richText`${name} awaits approval: ${lxdCommand(`runs ${id}`)}`;
  if (waitsFor?.kind === 'start') {
    return richText`${name} starts at ${clockTime(waitsFor.at)} if its plan still holds: ${lxdCommand(`runs ${id}`)}`;
  }
  if (needs === 'new-plan') return richText`${name} is paused and cannot continue: ${lxdCommand(`abort ${id}`)}`;
  if (needs === 'approval') return richText`${name} is paused and needs a new approval: ${lxdCommand(`runs ${id}`)}`;
  return isPaused
    ? richText`${name} is paused. See why, and how to go on: ${lxdCommand(`runs ${id}`)}`
    : richText`${name} is in progress: ${lxdCommand(`runs ${id}`)}`;
}
