/** The buttons under a look at a cluster: what one would do next, the recovery before the others. */
import type { Action } from '../../chat/message.ts';
import { commandsAfterExplanation, commandsAfterStatus } from '../../chat/views/next.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { lineActions, type LineButton } from '../context/line-button.ts';
import type { StartedRun } from '../../domain/message-params/acts.ts';

/** Under the status, which says what is so. */
export function statusActions(
  key: string,
  cluster: string,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return lineActions(key, buttonsFor(commandsAfterStatus(cluster, findings), run));
}

/** Under the explanation, which says why. */
export function explanationActions(
  key: string,
  cluster: string,
  { findings }: Diagnosis,
  run: StartedRun | null = null,
): readonly Action[] {
  return lineActions(key, buttonsFor(commandsAfterExplanation(cluster, findings), run));
}

const LABELS: Readonly<Record<string, string>> = {
  recover: 'Draft recovery',
  explain: 'Why?',
  doctor: 'Check everything',
  status: 'Look again',
  timeline: 'Timeline',
  runs: 'Show run',
};

/** While a run holds the cluster, its details take the place of a new recovery. */
function buttonsFor(lines: readonly string[], run: StartedRun | null): readonly LineButton[] {
  const offered = lines.map((line) => (run !== null && line.startsWith('recover ') ? `runs ${run.id}` : line));
  const buttons = offered.map((line): LineButton => {
    const [verb = ''] = line.split(' ');
    return { label: LABELS[verb] ?? line, line, style: verb === 'recover' ? 'primary' : 'plain' };
  });
  return buttons.toSorted((a, b) => Number(b.style === 'primary') - Number(a.style === 'primary'));
}
