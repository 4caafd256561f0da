/** What the stages of a plan are called on its way from the approval to the end. */
import type { StepParams } from '../../domain/codes/step-kinds.ts';
import type { Strategy } from '../../domain/codes/strategy-names.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { formatUnknownCode } from '../unknown-code.ts';

export function formatStageTitle({ strategy }: Pick<Plan, 'strategy'>, { title, steps }: PlanStage): string {
  const [first] = steps;
  return title ?? (first === undefined ? 'Nothing' : formatStepTypeTitle(strategy, first.call));
}

/** The title of its stage; its id where the plan has no such step. */
export function formatStepTitle(plan: Pick<Plan, 'strategy' | 'stages'>, id: string): string {
  const stage = plan.stages.find(({ steps }) => steps.some((step) => step.id === id));
  return stage === undefined ? id : formatStageTitle(plan, stage);
}

export function formatStepTypeTitle(strategy: Strategy, call: StepParams): string {
  switch (call.kind) {
    case 'hold-refreshes':
      return 'Hold refreshes';
    case 'release-hold':
      return 'Release the hold';
    case 'back-up':
      return call.consistent
        ? 'Check that LXD is stopped, and back up the database directory'
        : 'Back up the database directory';
    case 'stop-serving':
    case 'stop-not-ready':
    case 'stop-plain':
      return 'Stop LXD and its sockets';
    case 'write-patch':
      return 'Write the guarded patch';
    case 'await-patch-consumed':
      return 'Wait until LXD has taken the patch';
    case 'remove-patch':
      return 'Make sure that no patch file is left';
    case 'run-sql':
      return 'Correct the rows in the live database';
    case 'end-change':
      return 'End the change of the snap that waits for LXD';
    case 'ask-snapd':
      return 'Ask each member whether it can be refreshed';
    case 'refresh':
      return 'Refresh LXD, all at the same time';
    case 'check-refreshed':
      return 'Check that all have it and nobody serves';
    case 'check-staged':
      return 'Check what lies ready, and that snapd would take it';
    case 'prepare-upgrade':
      return 'Prepare every member, and close the store';
    case 'install-staged':
      return 'Install the new LXD';
    case 'check-upgraded':
      return 'Check the upgraded LXD and its instances';
    case 'check-resources':
      return 'Check storage pools and networks';
    case 'tidy-upgrade':
      return 'After the verification: open the store and tidy up';
    case 'start':
      return 'Start all members together';
    case 'await-ready':
      return strategy === 'sql-live' ? 'Wait until LXD is ready' : 'Wait until every member is ready';
    case 'healing-off':
      return 'Switch automatic healing off';
    case 'healing-back':
      return 'After the verification: put automatic healing back';
    default:
      return formatUnknownCode(call satisfies never);
  }
}
