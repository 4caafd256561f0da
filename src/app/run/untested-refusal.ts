/** The refusal of a host update with versions that the first cluster lacks, and the two ways forward. */
import { exceptPackages } from '../../domain/plan/operations/package-names.ts';
import { formatRequestCommand } from '../../domain/plan/operations/requests.ts';
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { formatChoices } from '../../messages/cards/answers.ts';
import { formatUntestedPackages, UNTESTED_CHOICES } from '../../messages/rollout.ts';
import { buildFirstRequest } from '../../planner/rollout.ts';
import type { CommandButton } from '../button-tokens/command-button.ts';
import { formatRequestLine, type PlanOptions } from './request-line.ts';
import type { RolloutContext } from './rollout-context.ts';

export function buildUntestedRefusal(
  plan: Plan,
  { first, names }: NonNullable<RolloutContext['untested']>,
  options: PlanOptions,
): { readonly refusal: Refusal; readonly choices: readonly CommandButton[] } {
  const rest = exceptPackages(readProcedure(plan), names);
  const choices = [
    { label: UNTESTED_CHOICES.updateFirst(first), line: formatRequestCommand(first, buildFirstRequest(plan)) },
    ...(rest === null
      ? []
      : [{ label: UNTESTED_CHOICES.leaveOut(), line: formatRequestLine(plan.cluster, rest, options) }]),
  ];
  const text = formatUntestedPackages(first, names, plan.startsAt !== undefined);
  const next = formatChoices(choices.map(({ line }) => line));
  return { refusal: { cluster: plan.cluster, reasons: [{ code: 'untested-packages', text }], next }, choices };
}
