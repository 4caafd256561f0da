/**
 * Lists the scripts that a run sent to its members. Members that received the same script in the same step are grouped.
 */
import type { Run } from '../domain/run/run.ts';

export function listExecutedScripts({ steps, compiled }: Run): readonly ExecutedScript[] {
  const scripts = new Map(compiled.map(({ id, member, text }) => [`${id}@${member}`, text]));
  const groups = new Map<string, { id: string; text: string; steps: Run['steps'][number][] }>();
  for (const step of steps) {
    if (step.state === 'pending') continue;
    const text = scripts.get(`${step.id}@${step.member}`) ?? '';
    const key = `${step.id}\n${text}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { id: step.id, text, steps: [step] });
    else group.steps.push(step);
  }
  return [...groups.values()];
}

/** One script, with the step record of each member that received it. */
export interface ExecutedScript {
  readonly id: string;
  readonly text: string;
  readonly steps: Run['steps'];
}
