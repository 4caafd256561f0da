/** When a stage waits at a gate before it stops a daemon, and how long a restart is announced to take. */
import { getStepTraits } from '../plan/step-table.ts';
import type { PlanStage } from '../plan/step.ts';

/** Whether a step of the stage could stop a daemon that is online by then. */
export function mayStopOnlineDaemon({ steps }: PlanStage): boolean {
  return steps.map(({ call }) => getStepTraits(call.kind)).some((traits) => traits.stopsDaemon && !traits.sparesOnline);
}

/** A plan announces that a new daemon is running this long after the old one has ended. systemd needs a few seconds. */
export const ANNOUNCED_RESTART_S = 10;

/** Long enough for an election, and for a daemon that waits for the others to try again. */
export const STOP_GATE_WAIT_S = 90;

/** Returns how long the stage's gate may stay closed before the run pauses, or null if the stage has no gate. */
export function findGateWaitS(stage: PlanStage): number | null {
  return stage.gate?.waitS ?? (mayStopOnlineDaemon(stage) ? STOP_GATE_WAIT_S : null);
}
