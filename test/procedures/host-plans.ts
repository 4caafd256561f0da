/** Plans the operations that stop hosts, for a cluster in a given state. */
import { listCalledMembers } from '../../src/domain/plan/step.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { ok } from '../../src/domain/common/result.ts';
import type { MaintenanceFacts, MemberInstance } from '../../src/domain/observation/maintenance-facts.ts';
import type { MemberFacts } from '../../src/domain/observation/observation.ts';
import { planOperation } from '../../src/planner/plan-operation.ts';
import { listRefusalCodes, type PlannerResult } from '../../src/planner/planner-result.ts';
import { getMessages } from '../../src/procedures/index.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { withTestedLinks } from '../support/observation/links.ts';
import { buildInstance, buildMaintenance, buildRaft, buildWorkload } from '../support/observation/maintenance.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation } from '../support/observation/observation.ts';

export interface State {
  readonly names?: readonly string[];
  readonly leader?: string;
  readonly evacuated?: string;
  readonly members?: Readonly<Record<string, Omit<MemberSpec, 'name'>>>;
  readonly facts?: Partial<MemberFacts>;
  readonly hosts?: Readonly<Record<string, Partial<MaintenanceFacts>>>;
  readonly input?: object;
}

export const CURRENT_KERNEL = { running: '6.1.0-9-amd64', installed: [{ version: '6.1.0-9-amd64', installedAt: 0 }] };

export function buildInput({
  names = ['m1', 'm2', 'm3'],
  leader = 'm1',
  evacuated,
  members = {},
  facts,
  hosts,
  input,
}: State) {
  const raft = buildRaft(...names.map((_, index) => (index > 0 && names.length === 2 ? 'spare' : 'voter')));
  const clusterList = names.map((name) => ({
    name,
    url: null,
    status: 'Online',
    isLeader: name === leader,
  }));
  const observation = buildObservation({
    members: names.map((name) => ({
      name,
      ...members[name],
      facts: { raft, clusterList, ...facts, ...members[name]?.facts },
    })),
    row: evacuated === undefined ? {} : { [evacuated]: { state: 'evacuated' } },
  });
  return aPlanInput(withTestedLinks(observation), {
    maintenance: buildMaintenance(hosts),
    confirmStop: 'at-approval',
    ...input,
  });
}

export function plan(line: string, state: State = {}): PlannerResult {
  const [name, ...words] = line.split(' ');
  const members = words.filter((word) => !word.startsWith('--')).map(requireMemberName);
  const options = Object.fromEntries(
    words.filter((word) => word.startsWith('--')).map((word) => [word.slice(2), true]),
  );
  return planOperation(buildInput(state), { name, members, options });
}

export function listStages(result: PlannerResult): readonly string[] {
  if (result.kind === 'refusal') return listRefusalCodes(result);
  return result.plan.stages.map(({ steps, gate }) =>
    [steps[0].call.kind, ...steps.flatMap(listCalledMembers), ...(gate === undefined ? [] : [`if ${gate.check}`])].join(
      ' ',
    ),
  );
}

export function listReboots(result: PlannerResult): readonly string[] {
  return listStages(result).flatMap((stage) => /^reboot (\S+)/.exec(stage)?.[1] ?? []);
}

export function listReasons(result: PlannerResult): readonly string[] {
  return result.kind === 'plan'
    ? []
    : result.reasons.map(({ says }) => ('blocker' in says ? says.blocker.kind : says.of));
}

export function describeImpact(result: PlannerResult) {
  const planned = requirePlan(result);
  return getMessages(planned.operation).describe(planned, planned.operation);
}

export function withInstances(...instances: readonly Partial<MemberInstance>[]): Partial<MaintenanceFacts> {
  return { workload: ok(buildWorkload({ instances: instances.map(buildInstance) })) };
}
