/**
 * Adapts the step types in `src/lxd` to the engine. A result that is neither a success nor a clear failure is
 * `unknown`, and a postcondition check then decides.
 */
import { parseRemainingUpdates } from '../lxd/parse/staged-updates.ts';
import { parseStepCheck, parseStepResult, type StepStatus } from '../lxd/step-result.ts';
import type { StepCatalog, StepVerdict } from './deps.ts';

export const LXD_STEP_CATALOG: StepCatalog = {
  readStep(step, stdout, exitCode) {
    const result = parseStepResult(step.call.kind, stdout, exitCode);
    if (result.kind === 'unknown') {
      return { kind: 'unknown', note: result.isCutOff ? { code: 'cut-off' } : { code: 'exit', exit: exitCode } };
    }
    const { status, values } = result;
    if (status === 'done' && values['counted'] === 'yes')
      return { kind: 'done', note: { code: 'counted', ...parseRemainingUpdates(stdout) } };
    return { kind: VERDICT_BY_STATUS[status], note: { code: 'answer', status, values } };
  },
  readCheck(step, stdout, exitCode) {
    const verdict = parseStepCheck(step.call.kind, stdout, exitCode);
    return verdict === 'cannot-tell'
      ? { kind: 'unknown', note: { code: 'look-exit', exit: exitCode } }
      : { kind: verdict, note: { code: 'look', found: verdict } };
  },
};

/** `waiting` means that the step timed out before its condition was met. */
const VERDICT_BY_STATUS: Readonly<Record<StepStatus, StepVerdict['kind']>> = {
  done: 'done',
  already: 'done',
  waiting: 'failed',
  refused: 'failed',
  foreign: 'failed',
  failed: 'failed',
};
