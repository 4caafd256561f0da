/** Everything that Lockstep concludes from one scene, as codes and values. */
import { getDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import { runDiagnosisRules } from '../../../../src/domain/diagnosis/index.ts';
import type { Diagnosis } from '../../../../src/domain/diagnosis/types.ts';
import { declaresDead, RUN_TYPES } from '../../../../src/domain/common/operation-names.ts';
import { assessStop } from '../../../../src/domain/maintenance/stop-gate.ts';
import { buildRequest, type ProcedureRequest } from '../../../../src/domain/plan/operations/requests.ts';
import type { StopAssessment } from '../../../../src/domain/maintenance/stop-results.ts';
import type { Plan } from '../../../../src/domain/plan/plan.ts';
import {
  buildStartRecord,
  createVerifyHistory,
  updateVerifyHistory,
} from '../../../../src/domain/verification/index.ts';
import { reportInstanceChanges } from '../../../../src/domain/verification/instance-changes.ts';
import { buildPlan } from '../../../../src/planner/build-plan.ts';
import { findBlockers, listUnmetConditions } from '../../../../src/procedures/index.ts';
import { buildPlannerContext } from '../../../../src/procedures/shared/planner-context.ts';
import type { Reason } from '../../../../src/procedures/shared/reasons.ts';
import { aCluster } from '../../../support/observation/cluster.ts';
import type { Scene } from './scenes.ts';
import { recordProbes } from '../../../support/decisions/verification.ts';

const CLUSTER = aCluster();

interface Decision {
  readonly reasons: readonly Reason[];
  /** Null if there are reasons against it. */
  readonly plan: Plan | null;
}

export interface Conclusions {
  readonly scene: Scene;
  readonly diagnosis: Diagnosis;
  /** By request. */
  readonly decisions: ReadonlyMap<string, Decision>;
  readonly stops: readonly StopAssessment[];
}

/** Every procedure, with the members that its command takes. The scenarios put their faults on the last members. */
function listRequests({ observation }: Scene): readonly ProcedureRequest[] {
  const names = observation.members.map(({ member }) => member);
  const [first, last] = [names.slice(0, 1), names.slice(-1)];
  const targets = {
    restart: [[], first, last],
    reboot: [[], first],
    evacuate: [first, last],
    restore: [names.slice(1, 2), last],
    resync: [last],
    remove: [last],
    'recover-quorum': [names.slice(Math.floor(names.length / 2))],
  };
  // Without this choice, an evacuation would only ask for it.
  const options = { evacuate: { 'move-instances': true } };
  return RUN_TYPES.flatMap((name) =>
    (targets[name] ?? [[]]).map((members) => ({ ...buildRequest(name, members), options: options[name] ?? {} })),
  );
}

export function conclude(scene: Scene): Conclusions {
  const { observation, releases, maintenance, raftLogs } = scene;
  const diagnosis = runDiagnosisRules(observation, releases);
  const context = buildPlannerContext({
    observation,
    diagnosis,
    releases,
    maintenance,
    raftLogs,
    cluster: CLUSTER,
    instances: 'keep',
    confirmStop: 'at-approval',
    run: null,
  });
  const decisions = listRequests(scene).map((request) => {
    // The planner refuses a request that names a stale entry before it asks the procedure.
    const stale = diagnosis.findings.find(
      ({ kind, members }) => kind === 'stale-entry' && members.includes(request.members[0]),
    );
    const reasons =
      stale === undefined || declaresDead(request.name)
        ? findBlockers(context, request)
        : [{ code: 'inventory-mismatch', says: { of: 'finding', finding: stale } }];
    const plan = reasons.length === 0 ? buildPlan(context, request) : null;
    return [[request.name, ...request.members].join(' '), { reasons, plan }] as const;
  });
  const stops = observation.members.map(({ member }) =>
    assessStop(getDiagnosisContext(observation, releases), { maintenance, member, scope: 'host' }),
  );
  return { scene, diagnosis, decisions: new Map(decisions), stops };
}

/** Verifies a plan that was admitted at `start` against what Lockstep sees at `end`. */
export function verifyRun(plan: Plan, start: Conclusions, { scene: { observation }, diagnosis }: Conclusions) {
  const before = createVerifyHistory(buildStartRecord(start.scene.observation, start.diagnosis));
  const history = updateVerifyHistory(before, observation, diagnosis, plan.baseline.targets);
  const record = recordProbes(history.start, observation);
  const input = {
    plan,
    observation,
    diagnosis,
    history,
    instanceRecord: record,
    areSettingsRestored: true,
  };
  const evidence = { start: history.start, baseline: plan.baseline, record, observation };
  return { unmet: listUnmetConditions(input), started: reportInstanceChanges({ plan, steps: [] }, evidence) };
}
