/** All are stopped, all get the file, all start together. */
import type { StepCall } from '../../plan/step.ts';
import {
  awaitConsumed,
  awaitReady,
  backUp,
  READY_AFTER_START_S,
  removePatch,
  runOf,
  writePatch,
  type StageDraft,
} from '../shared/drafts.ts';
import { withHealing } from '../shared/healing.ts';
import { requirePatch } from '../shared/patch.ts';
import type { PlannerView, ReachedMember } from '../shared/view.ts';

/** LXD's default of `core.shutdown_timeout`, in minutes. */
const DEFAULT_SHUTDOWN_MIN = 5;
const SHUTDOWN_SLACK_S = 120;
/** The unit's own `TimeoutStopSec`, 600 s, and room for the sockets. */
const STOP_PLAIN_S = 620;

export function stages(view: PlannerView): readonly StageDraft[] {
  const run = runOf(view);
  const patch = requirePatch(view, 600);
  const unheld = view.reached.filter(({ facts }) => facts.snap?.held === false);
  return withHealing(view, [
    { members: unheld, callFor: () => ({ kind: 'hold-refreshes' }) },
    {
      members: toStop(view),
      callFor: (member) => stopCall(view, member),
    },
    backUp(view, run, true),
    writePatch(view.reached, run, patch),
    { members: view.reached, callFor: () => ({ kind: 'start' }) },
    awaitConsumed(view.reached),
    awaitReady(view.reached, READY_AFTER_START_S),
    removePatch(view, run),
    { members: unheld, callFor: () => ({ kind: 'release-hold' }) },
  ]);
}

/** A stopped member too: a client of its socket would start it in the middle of the backup. */
function toStop(view: PlannerView): readonly ReachedMember[] {
  return view.reached.filter(({ phase, facts }) => phase !== 'stopped' || facts.stopKnowsCrashed === true);
}

function stopCall(view: PlannerView, { phase, facts }: ReachedMember): StepCall {
  if (phase !== 'serving') return { kind: 'stop-not-ready' };
  if (view.input.instances === 'stop') return { kind: 'stop-plain', waitS: STOP_PLAIN_S };
  const minutes = facts.settings?.shutdownTimeoutMin ?? DEFAULT_SHUTDOWN_MIN;
  return { kind: 'stop-serving', waitS: minutes * 60 + SHUTDOWN_SLACK_S };
}
