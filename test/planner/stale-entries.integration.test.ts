/** The entry of a removed member in clusters.yaml changes no plan, except that the plan lists it. */
import { expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { STRATEGIES } from '../../src/domain/common/strategy-names.ts';
import type { ClusterObservation, MemberObservation } from '../../src/domain/observation/observation.ts';
import { type PlanInput, planRecovery } from '../../src/planner/index.ts';
import { planOperation } from '../../src/planner/plan-operation.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { LONG_SILENT, SILENT, withDeclared } from '../support/observation/dead-members.ts';
import { buildMaintenance, THREE_VOTERS } from '../support/observation/maintenance.ts';
import { aSnap, NO_LXD } from '../support/observation/member-facts.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { buildRemovalAnswers } from '../support/observation/removal.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';
import { SCENARIOS } from '../domain/goldens/scenarios/index.ts';

function buildHost(host: Omit<MemberSpec, 'name'>): MemberObservation {
  const members = [...threeMemberSpecs({}), { name: 'gone', ...host }];
  return buildObservation({ members, source: 'disk' }).members[3];
}

/** What the host of the removed member does now. All but the first need the record of the removal. */
const HOSTS = {
  silent: buildHost(SILENT),
  stopped: buildHost({ daemon: 'stopped', facts: { instances: { running: [] } } }),
  'without LXD': buildHost({ daemon: 'stopped', facts: { ...NO_LXD, install: 'absent' } }),
  'with another host key': buildHost({ reach: { kind: 'host-key-refused', reason: 'changed', text: '' } }),
};

function addStaleEntry(observation: ClusterObservation, kind: keyof typeof HOSTS): ClusterObservation {
  const stale = HOSTS[kind];
  const extended = {
    ...observation,
    configured: [...observation.configured, { name: stale.member, host: stale.host, port: stale.port }],
    members: [...observation.members, stale],
  };
  return kind === 'silent' ? extended : withDeclared(extended, ['gone'], { isRemoved: true, isQuorumRecovery: false });
}

const KINDS = Object.keys(HOSTS) as (keyof typeof HOSTS)[];

const RECOVERIES = [
  ...SCENARIOS.filter(({ observation }) => observation.declaredDead === undefined).flatMap(
    ({ observation, asks = [] }) => [{}, ...asks].map((ask) => ({ observation, ask })),
  ),
  {
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2', ...stagedMemberSpec('5.21.3') }) }),
    ask: { strategy: 'upgrade', confirmStop: 'at-approval' } satisfies Partial<PlanInput>,
  },
].flatMap(({ observation, ask }) => {
  const result = planRecovery(aPlanInput(observation, ask));
  return result.kind === 'plan' && result.plan.staleEntries === undefined
    ? [{ observation, ask, plan: result.plan }]
    : [];
});

test.for(STRATEGIES)('%s is planned and admitted as without the entry', (strategy) => {
  const cases = RECOVERIES.filter(({ plan }) => plan.strategy === strategy);
  expect(cases).not.toEqual([]);
  for (const { observation, ask, plan } of cases) {
    for (const kind of KINDS) {
      const input = aPlanInput(addStaleEntry(observation, kind), ask);
      const planned = requirePlan(planRecovery(input));
      expect(planned, kind).toEqual({ ...plan, staleEntries: ['gone'] });
      expect(revalidatePlan(planned, aPlanInput(observation, ask)), kind).toEqual({ kind: 'holds' });
    }
  }
});

function observe(facts: MemberSpec['facts'] = {}, row = {}): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ facts: { ...THREE_VOTERS.facts, ...facts } }), row });
}

const ONE_DEAD = buildObservation({
  members: threeMemberSpecs(THREE_VOTERS, { m3: SILENT }),
  row: { m3: LONG_SILENT },
});

const ONE_STOPPED = buildObservation({ members: threeMemberSpecs(THREE_VOTERS, { m3: { daemon: 'stopped' } }) });
const RAFT_LOGS = ['m1', 'm2', 'm3'].map((member) => ({ member, log: { kind: 'intact', term: 2, index: 90 } }));

const OPERATION_CASES = [
  { name: 'restart', observation: observe() },
  { name: 'hold', observation: observe({ snap: aSnap({ held: false }) }) },
  { name: 'unhold', observation: observe({ snap: aSnap({ held: true }) }) },
  { name: 'evacuate', members: ['m2'], observation: observe() },
  { name: 'restore', members: ['m2'], observation: observe({}, { m2: { state: 'evacuated' } }) },
  { name: 'reboot', observation: observe() },
  { name: 'resync', members: ['m3'], observation: ONE_STOPPED, input: { raftLogs: RAFT_LOGS } },
  { name: 'remove', members: ['m3'], observation: ONE_DEAD, input: { maintenance: buildRemovalAnswers() } },
];

test.for(OPERATION_CASES)('$name is planned as without the entry', ({ name, members = [], observation, input }) => {
  const request = { name, members: members.map(requireMemberName), options: {} };
  const planFrom = (probed: ClusterObservation) => {
    const options = { maintenance: buildMaintenance(), confirmStop: 'at-approval', ...input } as const;
    return requirePlan(planOperation(aPlanInput(probed, options), request));
  };
  for (const kind of KINDS) {
    expect(planFrom(addStaleEntry(observation, kind)), kind).toEqual({
      ...planFrom(observation),
      staleEntries: ['gone'],
    });
  }
});
