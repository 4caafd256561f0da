/**
 * The operation `restart` gives each selected member a new LXD process without stopping its instances. With `--snapd`,
 * it restarts snapd instead and leaves LXD alone.
 */
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { RestartDetails } from '../../domain/plan/operations/restart.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { getPlanRunId } from '../shared/stage-drafts.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/index.ts';
import type { ProcedureRules } from '../procedure.ts';
import { causesOutage, isOnlyVoter } from '../shared/plan-stops.ts';
import { assessMemberStop } from '../shared/stop-reasons.ts';
import { checkRestartGate, findRestartBlockers, listEndedOperations } from './guards.ts';
import { selectDaemons } from './selection.ts';
import { buildRestartStages, listRestartedMembers } from './stages.ts';
import {
  guardRequestedHosts,
  listSkippedMembers,
  listRequestedMembers,
  buildStartTargets,
  verifyDaemons,
} from '../shared/start.ts';
import { hasDatabase } from '../../domain/cluster/liveness.ts';
import { memberNames } from '../../domain/common/ids.ts';

type RestartRequest = OperationRequest<'restart'>;

/** systemd gives a hung snapd 90 s to exit before it kills it. */
const SNAPD_WAIT_S = 150;

export const restart: ProcedureRules<'restart'> = {
  requires: (request) => (isSnapd(request) ? ['hasSnapd'] : []),
  needsMaintenanceFacts: (request) => !isSnapd(request),
  findBlockers: (context, request) =>
    isSnapd(request) ? guardRequestedHosts(context, request) : findRestartBlockers(context, request),
  stages(context, request) {
    if (!isSnapd(request)) return buildRestartStages(context, selectDaemons(context, request));
    const params = { kind: 'restart-snapd', run: getPlanRunId(context), waitS: SNAPD_WAIT_S } as const;
    return [{ members: listRequestedMembers(context, request), paramsFor: () => params }];
  },
  declaresOutage: isOnlyVoter,
  details: buildDetails,
  targets: (context, request) => buildStartTargets(context, listRestarted(context, request)),
  startedMembers: listRestarted,
  skippedMembers: listSkippedMembers,
  effects(context, request) {
    if (isSnapd(request)) return {};
    const { online } = selectDaemons(context, request);
    const thresholdS = online.length === 0 ? null : findHealingThreshold(context);
    const healing = thresholdS === null ? [] : [{ code: 'healing', thresholdS, isFirst: true } as const];
    return { warnings: [{ code: 'starts' }, ...healing] };
  },
  checkGate: checkRestartGate,
  verify: (input, operation) => (isSnapd(operation) ? verifySnapd(input, operation) : verifyDaemons(input)),
};

function isSnapd({ options }: RestartRequest): boolean {
  return options.snapd === true;
}

function listRestarted(context: PlannerContext, request: RestartRequest): readonly ReachedMember[] {
  return isSnapd(request) ? [] : listRestartedMembers(selectDaemons(context, request));
}

function buildDetails(context: PlannerContext, request: RestartRequest): RestartDetails {
  if (isSnapd(request)) {
    const snapd = memberNames(listRequestedMembers(context, request));
    return { started: [], hung: [], notReady: [], reloaded: [], snapd, outage: 'none', sessions: 0 };
  }
  const selection = selectDaemons(context, request);
  const work = selection.online.flatMap(({ member }) =>
    assessMemberStop(context, member, 'daemon')
      .notes.filter((note) => 'operations' in note)
      .map((note) => ({ member, note })),
  );
  const hasOutage = causesOutage(context, buildRestartStages(context, selection));
  const ended = listEndedOperations(context, request, selection);
  return {
    started: memberNames(selection.stopped),
    hung: memberNames(selection.hung),
    notReady: memberNames(selection['not-ready']),
    reloaded: memberNames(selection.online),
    snapd: [],
    outage: !hasDatabase(context) ? 'already-down' : hasOutage ? 'brief' : 'none',
    sessions: work.flatMap(({ note }) => (note.kind === 'sessions' ? note.operations : [])).length,
    ...(work.length > 0 && { work }),
    ...(ended.length > 0 && { ended }),
  };
}

function verifySnapd(
  { observation }: VerificationInput,
  { details }: PlannedOperation<'restart'>,
): readonly UnmetCondition[] {
  return details.snapd.flatMap((member): readonly UnmetCondition[] => {
    const facts = observation.members.find((one) => one.member === member)?.facts ?? null;
    if (facts === null) return [{ code: 'unreachable', member, lasting: false }];
    if (facts.snap !== null && facts.changes !== null) return [];
    return [{ code: 'operation', member, says: { of: 'snapd-silent', member }, lasting: false }];
  });
}
