/** Titles of refusals. */
import { isOperation } from '../../domain/common/operation-names.ts';
import { getMessages } from '../../procedures/index.ts';
import { RECOVERY_MESSAGES } from '../../procedures/recover/messages.ts';

/** An action that can be refused. The title of a refusal names the action and its target. */
export type RefusedAction =
  | 'abort'
  | 'abort-staging'
  | 'approve'
  | 'reject'
  | 'resume'
  | 'wait'
  | 'undo'
  | 'plan'
  | 'open-incident'
  | 'change'
  | 'change-watch';

const TITLE_PREFIXES: Readonly<Record<RefusedAction, string>> = {
  abort: 'Cannot abort run',
  'abort-staging': 'Cannot abort the upgrade download on',
  approve: 'Cannot approve run',
  reject: 'Cannot reject run',
  resume: 'Cannot resume run',
  wait: 'Cannot wait for run',
  undo: 'Cannot roll back run',
  plan: 'Cannot schedule a run on',
  'open-incident': 'Cannot open an incident on',
  change: 'Cannot update incident',
  'change-watch': 'Cannot change monitoring for',
};

export function formatRefusedActionTitle(action: RefusedAction, target: string): string {
  return `${TITLE_PREFIXES[action]} ${target}`;
}

/** Returns the title for a command that was refused before it started. */
export function formatRefusedCommandTitle(command: string, cluster: string | null): string {
  if (cluster === null) return `Cannot run "${command}"`;
  if (command === 'recover') return RECOVERY_MESSAGES.refusalTitle(cluster);
  if (command === 'upgrade' || isOperation(command)) return getMessages({ name: command }).refusalTitle(cluster);
  return `Cannot run "${command}" on ${cluster}`;
}
