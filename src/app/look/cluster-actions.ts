/** The buttons under a look at a cluster: what one would do next, the recovery before the others. */
import type { Action } from '../../chat/message.ts';
import { commandsAfterExplanation, commandsAfterStatus } from '../../chat/views/next.ts';
import type { Diagnosis } from '../../domain/diagnose/types.ts';
import { lineActions, type LineButton } from '../call/line-button.ts';

/** Under the status, which says what is so. */
export function statusActions(key: string, cluster: string, { findings }: Diagnosis): readonly Action[] {
  return lineActions(key, buttonsFor(commandsAfterStatus(cluster, findings)));
}

/** Under the explanation, which says why. */
export function explanationActions(key: string, cluster: string, { findings }: Diagnosis): readonly Action[] {
  return lineActions(key, buttonsFor(commandsAfterExplanation(cluster, findings)));
}

const LABELS: Readonly<Record<string, string>> = {
  recover: 'Draft recovery',
  explain: 'Why?',
  doctor: 'Check everything',
  status: 'Look again',
  timeline: 'Timeline',
};

function buttonsFor(lines: readonly string[]): readonly LineButton[] {
  const buttons = lines.map((line): LineButton => {
    const [verb = ''] = line.split(' ');
    return { label: LABELS[verb] ?? line, line, style: verb === 'recover' ? 'primary' : 'plain' };
  });
  return buttons.toSorted((a, b) => Number(b.style === 'primary') - Number(a.style === 'primary'));
}
