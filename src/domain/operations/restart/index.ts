/**
 * The operation `restart` gives each selected member a new LXD process without stopping its instances. With `--snapd`,
 * it restarts snapd instead and leaves LXD alone.
 */
import { memberNames } from '../../diagnosis/rule-helpers.ts';
import type { OperationRequest, PlannedOperation } from '../../message-params/operations.ts';
import type { RestartDetails } from '../../message-params/restart.ts';
import { findHealingThreshold } from '../../strategies/shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../../strategies/shared/planner-context.ts';
import { getPlanRunId } from '../../strategies/shared/stage-drafts.ts';
import { type PlannedTargets, withCurrentSchema } from '../../strategies/shared/targets.ts';
import { type UnmetCondition, type VerificationInput, verifyFinalState } from '../../verification/index.ts';
import type { OperationRules } from '../operation.ts';
import { assessMemberStop } from '../stop-reasons.ts';
import {
  causesOutage,
  checkRestartGate,
  findRestartBlockers,
  guardRequestedHosts,
  listSkippedMembers,
} from './guards.ts';
import { listRequestedMembers, selectDaemons } from './selection.ts';
import { buildRestartStages, listRestartedMembers } from './stages.ts';
import { hasDatabase } from '../../cluster/history.ts';

type RestartRequest = OperationRequest<'restart'>;

/** systemd gives a hung snapd 90 s to exit before it kills it. */
const SNAPD_WAIT_S = 150;

export const restart: OperationRules<'restart'> = {
  needsMaintenanceFacts: (request) => !isSnapd(request),
  findBlockers: (context, request) =>
    isSnapd(request) ? guardRequestedHosts(context, request) : findRestartBlockers(context, request),
  stages(context, request) {
    if (!isSnapd(request)) return buildRestartStages(context, selectDaemons(context, request));
    const params = { kind: 'restart-snapd', run: getPlanRunId(context), waitS: SNAPD_WAIT_S } as const;
    return [{ members: listRequestedMembers(context, request), paramsFor: () => params }];
  },
  details: buildDetails,
  targets: (context, request) => buildStartTargets(context, listRestarted(context, request)),
  startedMembers: listRestarted,
  skippedMembers: listSkippedMembers,
  warnings(context, request) {
    if (isSnapd(request)) return [];
    const thresholdS = selectDaemons(context, request).online.length === 0 ? null : findHealingThreshold(context);
    return [
      { code: 'starts' },
      ...(thresholdS === null ? [] : [{ code: 'healing', thresholdS, isFirst: true } as const]),
    ];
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
  const notes = selection.online.flatMap(({ member }) => assessMemberStop(context, member, 'daemon').notes);
  return {
    started: memberNames(selection.stopped),
    hung: memberNames(selection.hung),
    notReady: memberNames(selection['not-ready']),
    reloaded: memberNames(selection.online),
    snapd: [],
    outage: !hasDatabase(context) ? 'already-down' : causesOutage(context, selection) ? 'brief' : 'none',
    sessions: notes.flatMap((note) => (note.kind === 'sessions' ? note.operations : [])).length,
  };
}

/** A dump can predate a member's rejoining or an upgrade. Without live rows, `verifyDaemons` reads them at the end. */
export function buildStartTargets(context: PlannerContext, members: readonly ReachedMember[]): PlannedTargets {
  const isLive = context.rows?.source === 'live';
  return withCurrentSchema(
    isLive ? context : { ...context, rows: null },
    members.map(({ member, row, installed }) => ({
      member,
      rowId: isLive ? (row?.id ?? 0) : 0,
      extensions: installed?.extensions ?? 0,
      schema: installed?.schema ?? row?.schema ?? 0,
    })),
  );
}

/** Verifies the restarted members as after a recovery. */
export function verifyDaemons(input: VerificationInput): readonly UnmetCondition[] {
  const { baseline } = input.plan;
  const { rows } = input.diagnosis;
  const targets = baseline.targets.map((target) => {
    const row = rows?.rows.find(({ name }) => name === target.member);
    return { ...target, rowId: target.rowId || (row?.id ?? 0), schema: target.schema || (row?.schema ?? 0) };
  });
  const databaseSchema = baseline.databaseSchema || (rows?.databaseSchema ?? 0);
  return verifyFinalState({ ...input, plan: { ...input.plan, baseline: { ...baseline, targets, databaseSchema } } })
    .unmet;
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
