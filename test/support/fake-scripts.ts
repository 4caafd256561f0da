/**
 * The scripts that the fake cluster executes. Each is `do` (run) or `look` (postcondition check), followed by the step
 * params as JSON, so the fake member does exactly what the step specifies.
 */
import type { StepParams } from '../../src/domain/enums/step-kinds.ts';

/** Builds the fake equivalent of a step's compiled script. */
export function buildFakeStepScript(call: StepParams): string {
  return `do ${JSON.stringify(call)}`;
}

export function buildFakeCheckScript(call: StepParams): string {
  return `look ${JSON.stringify(call)}`;
}

/**
 * A prefix for scripts sent to a member on which the run has lost its lock. The fake cluster does not execute such
 * scripts.
 */
export const LOCK_LOST_PREFIX = 'lock lost\n';

export interface FakeScript {
  readonly verb: 'do' | 'look';
  readonly call: StepParams;
}

export function requireFakeScript(text: string): FakeScript {
  const [, verb, json] = /^(do|look) (\{.*\})$/s.exec(text) ?? [];
  if (json === undefined) throw new Error(`not a fake step script: ${text}`);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the two builders above produce this JSON
  return { verb: verb === 'do' ? 'do' : 'look', call: JSON.parse(json) as StepParams };
}
