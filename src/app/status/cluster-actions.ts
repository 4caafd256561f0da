/** The next-step buttons on status and explanation cards. */
import type { Action } from '../../chat/message.ts';
import { commandsAfterExplanation, commandsAfterStatus } from '../../chat/views/next.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { buildCommandActions, type CommandButton } from '../context/line-button.ts';
import type { StartedRun } from '../../domain/message-params/acts.ts';

/** Returns the next-step buttons for a status card, with recovery first. */
export function statusActions(
  key: string,
  cluster: string,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return buildCommandActions(key, buildButtons(commandsAfterStatus(cluster, findings), run));
}

/** Returns the next-step buttons for an explanation card, with recovery first. */
export function explanationActions(
  key: string,
  cluster: string,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return buildCommandActions(key, buildButtons(commandsAfterExplanation(cluster, findings), run));
}

const BUTTON_LABELS: Readonly<Record<string, string>> = {
  recover: 'Draft recovery',
  explain: 'Why?',
  doctor: 'Check everything',
  status: 'Look again',
  timeline: 'Timeline',
  runs: 'Show run',
};

/** While a run is active on the cluster, a button for its details replaces the recovery button. */
function buildButtons(lines: readonly string[], run: StartedRun | null): readonly CommandButton[] {
  const commands = lines.map((line) => (run !== null && line.startsWith('recover ') ? `runs ${run.id}` : line));
  const buttons = commands.map((line): CommandButton => {
    const [commandName = ''] = line.split(' ');
    return { label: BUTTON_LABELS[commandName] ?? line, line, style: commandName === 'recover' ? 'primary' : 'plain' };
  });
  return buttons.toSorted((a, b) => Number(b.style === 'primary') - Number(a.style === 'primary'));
}
