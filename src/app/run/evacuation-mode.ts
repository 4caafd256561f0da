/** The options that say whether `evacuate`, `restore` and `reboot` stop or move instances, and the question for one. */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import {
  EVACUATION_MODES,
  type EvacuationMode,
  type EvacuationOptions,
} from '../../domain/plan/operations/evacuation.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { PlannerResult } from '../../planner/planner-result.ts';
import { EVACUATION_MODE_LABELS } from '../../procedures/shared/messages.ts';
import type { CommandButton } from '../button-tokens/command-button.ts';
import { formatRequestLine, type PlanOptions } from './request-line.ts';

export function parseEvacuationOptions(
  command: string,
  values: Readonly<Record<EvacuationMode, boolean>>,
): Result<EvacuationOptions, Problem> {
  const [mode, other] = EVACUATION_MODES.filter((name) => values[name]);
  if (mode === undefined) return ok({});
  if (other === undefined) return ok({ [mode]: true });
  const next = unprefixedCommand(`help ${command}`);
  return err({
    code: 'bad-argument',
    text: `Nothing was run, because --${mode} and --${other} contradict each other. Give only one of them.`,
    next,
  });
}

/** If only a choice keeps the request from being planned, returns the whole request once more with each answer. */
export function listModeChoices(
  result: PlannerResult,
  request: OperationRequest,
  options: PlanOptions,
): readonly CommandButton[] {
  if (result.kind !== 'refusal' || result.reasons.some(({ code }) => code !== 'choice-required')) return [];
  const modes = new Set(result.reasons.flatMap(({ says }) => ('choices' in says ? says.choices : [])));
  return [...modes].map((mode) => ({
    label: EVACUATION_MODE_LABELS[mode],
    line: formatRequestLine(result.cluster, { ...request, options: { ...request.options, [mode]: true } }, options),
  }));
}
