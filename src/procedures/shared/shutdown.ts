/** What an online daemon does with its running operations and sessions when a step stops it. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { getDaemonRules } from '../../domain/observation/daemon-rules.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import type { RunningOperation } from '../../domain/observation/maintenance-facts.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import type { StageDraft } from './stage-drafts.ts';

/** LXD's default `core.shutdown_timeout`, in minutes. */
const DEFAULT_SHUTDOWN_MIN = 5;
const SHUTDOWN_MARGIN_S = 120;

export interface ShutdownDelay {
  readonly operations: readonly RunningOperation[];
  readonly waitS: number;
}

/** Returns how long a step waits for the daemon to exit, in seconds. */
export function getExitTimeoutS(node: ReachedMember): number {
  return getShutdownTimeoutS(node) + SHUTDOWN_MARGIN_S;
}

/** Returns the plan's `shutdownWaitS`. */
export function predictShutdownWait(
  context: PlannerContext,
  stages: readonly StageDraft[],
): Pick<Plan, 'shutdownWaitS'> {
  const waits = stages.flatMap(({ members, paramsFor }) =>
    members.flatMap((node) => findShutdownWaitS(context, node, paramsFor(node)) ?? []),
  );
  return waits.length === 0 ? {} : { shutdownWaitS: Math.max(...waits) };
}

/** Returns what the member's daemon will wait for if this step is sent now, or null if it exits at once. */
export function findShutdownDelay(context: PlannerContext, member: MemberName, step: StepParams): ShutdownDelay | null {
  const node = context.reached.find((reached) => reached.member === member);
  const waitS = node === undefined ? null : findShutdownWaitS(context, node, step);
  const reading = findMaintenanceFacts(context.input.maintenance ?? [], member)?.operations;
  if (waitS === null || waitS === 0 || reading?.ok !== true || reading.value.length === 0) return null;
  return { operations: reading.value, waitS };
}

/** Returns 0 if the daemon cuts its operations off, and null if the step stops no daemon that users can be working with. */
function findShutdownWaitS({ pkg }: PlannerContext, node: ReachedMember, step: StepParams): number | null {
  // A reboot follows an evacuation, which has ended the sessions.
  if (!getStepTraits(step.kind).stopsDaemon || step.kind === 'reboot' || !isOnline(node)) return null;
  const rules = getDaemonRules(pkg, node.facts.api?.version ?? null, node.version);
  if (rules.has('cutsOffOperations') && step.kind !== 'stop-plain') return 0;
  const waitS = getShutdownTimeoutS(node);
  return step.kind === 'reload' && step.kills === true ? Math.min(waitS, step.waitS) : waitS;
}

function getShutdownTimeoutS({ facts }: ReachedMember): number {
  return (facts.settings?.shutdownTimeoutMin ?? DEFAULT_SHUTDOWN_MIN) * 60;
}
