/** Stages of `stop-patch-start`. */
import type { StepParams } from '../../plan/step.ts';
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_AFTER_START_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import type { PlannerContext, ReachedMember } from '../shared/view.ts';

/** LXD's default `core.shutdown_timeout`, in minutes. */
const DEFAULT_SHUTDOWN_MIN = 5;
const SHUTDOWN_MARGIN_S = 120;
/** The systemd unit's `TimeoutStopSec` of 600 s, plus time to stop the sockets. */
const STOP_PLAIN_TIMEOUT_S = 620;

export function buildStopPatchStartStages(context: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const patch = requirePatchParams(context, 600);
  const unheld = context.reached.filter(({ facts }) => facts.snap?.held === false);
  return withHealingDisabled(context, [
    { members: unheld, paramsFor: () => ({ kind: 'hold-refreshes' }) },
    {
      members: listMembersToStop(context),
      paramsFor: (member) => buildStopParams(context, member),
    },
    buildBackupStage(context, run, true),
    buildWritePatchStage(context.reached, run, patch),
    { members: context.reached, paramsFor: () => ({ kind: 'start' }) },
    buildAwaitConsumedStage(context.reached),
    buildAwaitReadyStage(context.reached, READY_AFTER_START_TIMEOUT_S),
    buildRemovePatchStage(context, run),
    { members: unheld, paramsFor: () => ({ kind: 'release-hold' }) },
  ]);
}

/** Includes members that are already stopped, because socket activation could start LXD in the middle of the backup. */
function listMembersToStop(context: PlannerContext): readonly ReachedMember[] {
  return context.reached.filter(({ phase, facts }) => phase !== 'stopped' || facts.stopKnowsCrashed === true);
}

function buildStopParams(context: PlannerContext, { phase, facts }: ReachedMember): StepParams {
  if (phase !== 'serving') return { kind: 'stop-not-ready' };
  if (context.input.instances === 'stop') return { kind: 'stop-plain', waitS: STOP_PLAIN_TIMEOUT_S };
  const minutes = facts.settings?.shutdownTimeoutMin ?? DEFAULT_SHUTDOWN_MIN;
  return { kind: 'stop-serving', waitS: minutes * 60 + SHUTDOWN_MARGIN_S };
}
