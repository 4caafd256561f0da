/** The stages of a restart: first the daemons that are down, and then the online ones, one at a time. */
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { withComparison } from '../shared/comparison-stages.ts';
import { buildHealingDeferral, findHealingThreshold } from '../shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import {
  buildAwaitReadyStage,
  getPlanRunId,
  READY_AFTER_START_TIMEOUT_S,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { getExitTimeoutS } from '../shared/shutdown.ts';
import { listRevived, type RestartSelection } from './selection.ts';
import { hasDatabase } from '../../domain/cluster/liveness.ts';

/** Long enough for a restarted member's next heartbeat and for LXD's own background tasks. */
const GATE_WAIT_S = 90;
const MAX_WAIT_S = 7200;
/** How long a hung daemon gets to exit before it is killed. A suspended one cannot handle the signal at all. */
const KILL_AFTER_S = 30;

export function buildRestartStages(context: PlannerContext, selection: RestartSelection): readonly StageDraft[] {
  const { stopped, hung, 'not-ready': notReady, online } = selection;
  // Without a database, no daemon becomes ready before the others run.
  const revivals = hasDatabase(context)
    ? [
        { stopped, hung: [], notReady: [] },
        ...hung.map((member) => ({ stopped: [], hung: [member], notReady: [] })),
        ...notReady.map((member) => ({ stopped: [], hung: [], notReady: [member] })),
      ]
    : [{ stopped, hung, notReady }];
  return [
    buildHealingDeferral(context, listRevived(selection)),
    ...revivals.flatMap((group) => buildRevival(context, group)),
    ...buildReloads(context, online),
  ];
}

export function listRestartedMembers(selection: RestartSelection): readonly ReachedMember[] {
  return [...listRevived(selection), ...selection.online];
}

function buildRevival(
  context: PlannerContext,
  { stopped, hung, notReady }: Readonly<Record<'stopped' | 'hung' | 'notReady', readonly ReachedMember[]>>,
): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const kill = ({ facts }: ReachedMember): StepParams => ({
    kind: 'reload',
    run,
    waitS: facts.process?.state === 'suspended' ? 1 : KILL_AFTER_S,
    kills: true,
  });
  return [
    buildGatedStage(notReady, 'ok-to-replace', () => ({ kind: 'stop-not-ready' })),
    buildGatedStage(hung, 'ok-to-replace', kill),
    buildGatedStage([...stopped, ...notReady], 'ok-to-start', () => ({ kind: 'start' })),
    buildAwaitReadyStage([...stopped, ...hung, ...notReady], READY_AFTER_START_TIMEOUT_S),
  ];
}

/** Automatic healing is off meanwhile, so that LXD does not start a restarting member's instances elsewhere. */
function buildReloads(context: PlannerContext, online: readonly ReachedMember[]): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const reloads = online.flatMap((member) =>
    withComparison(member, [
      buildGatedStage([member], 'ok-to-stop', () => ({
        kind: 'reload',
        run,
        waitS: Math.min(MAX_WAIT_S, getExitTimeoutS(member)),
      })),
      buildAwaitReadyStage([member], READY_AFTER_START_TIMEOUT_S),
    ]),
  );
  const thresholdS = findHealingThreshold(context);
  if (thresholdS === null) return reloads;
  const members = online.slice(0, 1);
  return [
    { members, paramsFor: () => ({ kind: 'healing-off', thresholdS }) },
    ...reloads,
    { members, paramsFor: () => ({ kind: 'healing-back', thresholdS }), after: 'verify' },
  ];
}

function buildGatedStage(
  members: readonly ReachedMember[],
  check: StageGate['check'],
  paramsFor: StageDraft['paramsFor'],
): StageDraft {
  const [first] = members;
  // A daemon that is down must be started whatever has happened to the instances elsewhere.
  const instances = check === 'ok-to-stop' ? ({ checksInstances: true } as const) : {};
  return {
    members,
    paramsFor,
    ...(first === undefined ? {} : { gate: { check, member: first.member, waitS: GATE_WAIT_S, ...instances } }),
  };
}
