/** The texts of the fake cluster's catalogue: a verb, and the whole call, so that the members do what this very step says. */
import type { StepParams } from '../../src/domain/plan/step.ts';

/** What stands for the compiled text of a step. */
export function orderText(call: StepParams): string {
  return `do ${JSON.stringify(call)}`;
}

export function lookText(call: StepParams): string {
  return `look ${JSON.stringify(call)}`;
}

/** Goes before a text for a member that is not the run's any more: nothing of it runs there. */
export const LOST = 'not yours\n';

export interface Order {
  readonly verb: 'do' | 'look';
  readonly call: StepParams;
}

export function requireOrder(text: string): Order {
  const [, verb, json] = /^(do|look) (\{.*\})$/s.exec(text) ?? [];
  if (json === undefined) throw new Error(`not a text of this catalogue: ${text}`);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by the two functions above alone
  return { verb: verb === 'do' ? 'do' : 'look', call: JSON.parse(json) as StepParams };
}
