/** Tests what `renew-certificate` plans, what it refuses, its gates, its verification and its cards. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import { listUnmetConditions } from '../../src/procedures/index.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import type { PlannerResult } from '../../src/planner/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { DAY_MS } from '../../src/domain/time/units.ts';
import { createVerifyHistory } from '../../src/domain/verification/index.ts';
import { summarizeLosses, summarizePlan } from '../../src/messages/cards/plan-summary.ts';
import { CERTIFICATE_MESSAGES } from '../../src/procedures/renew-certificate/messages.ts';
import { formatRefusalReason } from '../../src/messages/refusals/index.ts';
import { buildMaintenance, buildRaft } from '../support/observation/maintenance.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, logLine, NOW, UNREACHABLE } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const validity = (fromDays: number, toDays: number) => ({
  notBefore: NOW + fromDays * DAY_MS,
  notAfter: NOW + toDays * DAY_MS,
});
const OLD = { fingerprint: 'a'.repeat(64), ...validity(-300, 20) };
const NEW = { fingerprint: 'b'.repeat(64), ...validity(-1, 3650) };
const EXPIRED = { fingerprint: 'e'.repeat(64), ...validity(-300, -1) };
const SUPPLIED = { hasKey: true, certificate: { ...NEW, hasDnsName: true, allowsServerAuth: true } };

interface State extends Omit<MemberSpec, 'name'> {
  /** Defaults to OLD. */
  readonly file?: typeof OLD | null;
  /** Defaults to the file. */
  readonly loaded?: typeof OLD;
  readonly certificates?: Partial<MemberFacts['certificates']>;
  readonly acmeDomain?: string;
}

const LOCKED_OUT: State = { daemon: 'waiting', file: EXPIRED };
const REJECTED = {
  ...logLine('dqlite_attempt', 'warning', 'attempt 1: server 10.0.0.2:8443: dial: x509: certificate has expired'),
  captures: ['1', '10.0.0.2:8443'],
};
const RENEWED: State = { file: NEW };

function observe(states: readonly State[]): ClusterObservation {
  const raft = buildRaft(...states.map(() => 'voter' as const));
  const members = states.map(({ file = OLD, certificates, ...state }, index) => ({
    ...state,
    name: `m${index + 1}`,
    facts: {
      raft,
      log: [],
      clusterCertificate: file?.fingerprint ?? null,
      certificates: { cluster: file, server: validity(-300, 3000), ...certificates },
      ...state.facts,
    },
  }));
  const observation = buildObservation({ members });
  for (const [index, { file = OLD, loaded = file, acmeDomain }] of states.entries())
    Object.assign(observation.members[index].facts?.api ?? {}, { certificate: loaded?.fingerprint, acmeDomain });
  return observation;
}

function plan(states: readonly State[], ...members: readonly string[]): PlannerResult {
  const request = { name: 'renew-certificate', members: members.map(requireMemberName), options: {} } as const;
  return planOperation(aPlanInput(observe(states)), request);
}

function listStages(result: PlannerResult): readonly string[] {
  return requirePlan(result).stages.map(
    ({ steps }) => `${steps[0].call.kind} ${steps.map(({ member }) => member).join()}`,
  );
}

const getDetails = (result: PlannerResult) => requirePlan(result).operation.details;

describe('plans', () => {
  test('the API and no restart while the certificate is valid', () => {
    const result = plan([{}, {}, {}]);
    expect(listStages(result)).toEqual([
      'stage-certificate m1',
      'receive-file m2,m3',
      'prepare-certificate m1,m2,m3',
      'update-certificate m1',
      'await-certificate m1,m2,m3',
      'await-peer m1,m2,m3',
    ]);
    expect(getDetails(result)).toMatchObject({ method: 'api', origin: 'generated', certificate: null, outage: 'none' });
    expect(requirePlan(result).stages[5].steps.map(({ call }) => call.peer)).toEqual(['m2', 'm3', 'm1']);
  });

  test('a warning that names the cluster links, which pin the certificate', () => {
    const maintenance = buildMaintenance({ m1: { clusterLinks: ['standby'] } });
    const request = { name: 'renew-certificate', members: [], options: {} } as const;
    const result = planOperation(aPlanInput(observe([{}, {}, {}]), { maintenance }), request);
    expect(JSON.stringify(summarizePlan(requirePlan(result)))).toContain('standby');
    expect(getDetails(plan([{}, {}, {}]))).not.toHaveProperty('links');
  });

  test('no transfer for a cluster of one member', () => {
    expect(listStages(plan([{}])).join()).not.toMatch(/receive-file|await-peer/);
  });

  test('the files and one restart of all members after expiry', () => {
    const result = plan([LOCKED_OUT, { daemon: 'crash-looping', file: EXPIRED }, { daemon: 'stopped', file: EXPIRED }]);
    expect(listStages(result).slice(2, 7)).toEqual([
      'prepare-certificate m1,m2,m3',
      'install-certificate m1,m2,m3',
      'reload m1,m2',
      'start m3',
      'await-ready m1,m2,m3',
    ]);
    expect(getDetails(result)).toMatchObject({ method: 'files', outage: 'already-down' });
    expect(getDetails(plan([{ file: EXPIRED }, { file: EXPIRED }, { file: EXPIRED }])).outage).toBe('brief');
  });

  test('a supplied pair, whose fingerprint the approval covers', () => {
    const result = plan([{}, { certificates: { supplied: SUPPLIED } }, {}]);
    expect(requirePlan(result).stages[0].steps).toMatchObject([
      { member: 'm2', call: { origin: 'supplied', fingerprint: NEW.fingerprint } },
    ]);
  });

  test.for([[[]], [['m3']]])('a repair of only the member that missed a renewal, with the members %j', ([named]) => {
    const result = plan([RENEWED, RENEWED, { daemon: 'waiting' }], ...named);
    expect(listStages(result)).toEqual([
      'stage-certificate m1',
      ...['receive-file', 'prepare-certificate', 'install-certificate', 'reload'].map((kind) => `${kind} m3`),
      'await-ready m3',
      'await-certificate m3',
      'await-peer m3,m1',
    ]);
    expect(getDetails(result)).toMatchObject({ certificate: { fingerprint: NEW.fingerprint }, outage: 'none' });
  });

  test.for<[string, readonly State[], string, readonly string[]]>([
    ['one member has no certificate', [{ file: null, daemon: 'crash-looping' }, {}, {}], 'm2', ['m1']],
    ['one member has not loaded its file', [{ file: NEW, loaded: OLD }, RENEWED, RENEWED], 'm2', ['m1']],
    ['the API updated only the others', [{}, RENEWED, RENEWED], 'm2', ['m1']],
    ['the API updated only one member', [{}, RENEWED, {}], 'm1', ['m2']],
    ['the API updated one of two members', [{}, RENEWED], 'm2', ['m1']],
    [
      'one file was replaced after expiry',
      [LOCKED_OUT, { ...LOCKED_OUT, file: NEW }, LOCKED_OUT],
      'm2',
      ['m1', 'm2', 'm3'],
    ],
    [
      'no waiting member was restarted',
      Array(3).fill({ daemon: 'waiting', file: NEW, facts: { log: [REJECTED] } }),
      'm1',
      ['m1', 'm2', 'm3'],
    ],
    ['no member was restarted', Array(3).fill({ file: NEW, loaded: EXPIRED }), 'm1', ['m1', 'm2', 'm3']],
  ])('a repair if %s', ([, states, source, members]) => {
    expect(getDetails(plan(states))).toMatchObject({ method: 'repair', origin: 'current', source, members });
  });

  test('a repair of the named member if two certificates have as many members', () => {
    expect(getDetails(plan([{}, RENEWED], 'm2'))).toMatchObject({ source: 'm1', members: ['m2'] });
  });

  test('a repair of a named member that does not start with the right certificate, because its key may be wrong', () => {
    expect(listStages(plan([{}, {}, { daemon: 'crash-looping' }], 'm3'))).toContain('install-certificate m3');
  });

  test('a renewal with ACME once the certificate has expired, and a repair with a certificate authority', () => {
    expect(getDetails(plan(Array(3).fill({ file: EXPIRED, acmeDomain: 'a.example' }))).method).toBe('files');
    expect(getDetails(plan([{ certificates: { hasAuthority: true } }, {}, RENEWED])).method).toBe('repair');
  });
});

const supplying = (change: object, hasKey = true): State => ({
  certificates: { supplied: { hasKey, certificate: { ...SUPPLIED.certificate, ...change } } },
});

test.for<[string, readonly State[], string, string?]>([
  ['an unreachable member', [{}, {}, { reach: UNREACHABLE }], 'unread'],
  ['an unreachable member after expiry', [LOCKED_OUT, LOCKED_OUT, { reach: UNREACHABLE }], 'unread'],
  ['a stopped member', [{}, {}, { daemon: 'stopped' }], 'members-offline'],
  ['unread certificates', [{}, {}, { facts: { certificates: undefined } }], 'certificate-unread'],
  ['a member without openssl', [{}, {}, { facts: { lacks: ['openssl'] } }], 'certificate-no-openssl'],
  ['a wrong clock', [{}, {}, { facts: { clockOffsetMs: -DAY_MS } }], 'certificate-clock'],
  ['an expired server.crt', [{}, {}, { certificates: { server: EXPIRED } }], 'certificate-server-expired'],
  ['a certificate authority', [{ certificates: { hasAuthority: true } }, {}, {}], 'certificate-authority'],
  ['ACME', [{ acmeDomain: 'lxd.example.com' }, {}, {}], 'certificate-acme'],
  ['a supplied pair without a key', [supplying({}, false), {}, {}], 'certificate-supplied'],
  ['a supplied pair that has expired', [supplying(EXPIRED), {}, {}], 'certificate-supplied'],
  ['a supplied pair that is in use', [supplying(OLD), {}, {}], 'certificate-supplied'],
  ['a supplied pair without a name', [supplying({ hasDnsName: false }), {}, {}], 'certificate-supplied'],
  ['a supplied pair for clients', [supplying({ allowsServerAuth: false }), {}, {}], 'certificate-supplied'],
  ['two supplied pairs', [supplying({}), supplying({ fingerprint: 'c' }), {}], 'certificate-supplied-differ'],
  ['a repair of a sound member', [{}, {}, {}], 'certificate-in-place', 'm1'],
  ['a repair of the wrong member', [{}, {}, RENEWED], 'certificate-not-only', 'm1'],
  ['a repair without a valid certificate', [LOCKED_OUT, LOCKED_OUT, LOCKED_OUT], 'certificate-not-only', 'm1'],
  ['a repair of an unidentified host', [{}, {}, { ...LOCKED_OUT, facts: { raft: [] } }], 'certificate-stranger'],
  ['a repair of a host whose database is unread', [{}, {}, { ...LOCKED_OUT, facts: { raft: null } }], 'address-unread'],
  [
    'a repair of a host from another cluster',
    [{}, {}, { ...LOCKED_OUT, facts: { raft: [{ id: 1, address: '10.9.9.9:8443', name: 'x', role: 'voter' }] } }],
    'finding',
  ],
  [
    'a restart that would apply a patch file',
    [LOCKED_OUT, LOCKED_OUT, { ...LOCKED_OUT, facts: { leftovers: { ...NO_LEFTOVERS, patchLocal: true } } }],
    'patch-there',
  ],
])('refuses %s', ([, states, reason, member]) => {
  const result = member === undefined ? plan(states) : plan(states, member);
  expect(result).toMatchObject({ kind: 'refusal', reasons: [{ says: { of: reason } }] });
  expect(formatRefusalReason(result.reasons[0].says, SNAP_LXD)).toMatchSnapshot();
});

describe('after approval', () => {
  function listGateReasons({ operation, stages }: Plan, kind: string, states: readonly State[]): readonly string[] {
    const { gate } = stages.find(({ steps }) => steps[0].call.kind === kind);
    return checkStageGate(aPlanInput(observe(states)), operation, gate, gate.member).map(({ says }) => says.of);
  }

  test('needs a new plan if the certificate has changed or expired', () => {
    const approved = requirePlan(plan([{}, {}, {}]));
    const revalidate = (state: State) => revalidatePlan(approved, aPlanInput(observe(Array(3).fill(state))));
    expect([{}, RENEWED, { file: EXPIRED }].map((state) => revalidate(state).kind)).toEqual([
      'holds',
      'changed',
      'changed',
    ]);
  });

  test('is bound to the member list only if that was read live, because a dump on disk may be outdated', () => {
    const hasMemberList = (state: State) =>
      requirePlan(plan(Array(3).fill(state))).facts.some(({ of }) => of === 'rows');
    expect([{}, LOCKED_OUT].map(hasMemberList)).toEqual([true, false]);
  });

  test('uses the API only while all members are online with one certificate', () => {
    const approved = requirePlan(plan([{}, {}, {}]));
    expect(listGateReasons(approved, 'update-certificate', [{}, {}, {}])).toEqual([]);
    expect(listGateReasons(approved, 'update-certificate', [{}, {}, { daemon: 'stopped' }])).toEqual([
      'members-offline',
    ]);
    expect(listGateReasons(approved, 'update-certificate', [{}, RENEWED, {}])).toEqual(['certificate-mixed']);
  });

  test('installs only while all members are reachable, and restarts without one that was lost since', () => {
    const approved = requirePlan(plan([LOCKED_OUT, LOCKED_OUT, LOCKED_OUT]));
    const installed = { ...LOCKED_OUT, file: NEW };
    const lost = [installed, installed, { reach: UNREACHABLE }];
    expect(listGateReasons(approved, 'install-certificate', [installed, LOCKED_OUT, LOCKED_OUT])).toEqual([]);
    expect(listGateReasons(approved, 'install-certificate', lost)).toEqual(['unread']);
    expect(listGateReasons(approved, 'reload', lost)).toEqual([]);
  });

  test.for<[string, readonly State[], readonly string[]]>([
    ['all use a new certificate', [RENEWED, RENEWED, RENEWED], []],
    ['all still use the old one', [{}, {}, {}], ['m1', 'm2', 'm3']],
    ['one has the old file', [RENEWED, RENEWED, {}], ['m3']],
    ['one has not loaded the new file', [RENEWED, { file: NEW, loaded: OLD }, RENEWED], ['m2']],
  ])('verifies the certificate if %s', ([, states, unmet]) => {
    const conditions = listUnmetConditions({
      ...aPlanInput(observe(states)),
      plan: requirePlan(plan([{}, {}, {}])),
      history: createVerifyHistory({ heartbeats: {}, pids: {} }),
    });
    expect(conditions.filter(({ code }) => code === 'operation').map(({ member }) => member)).toEqual(unmet);
  });
});

test.for<[string, readonly State[]]>([
  ['a renewal', [{}, {}, {}]],
  ['a supplied pair after expiry', [{ ...LOCKED_OUT, ...supplying({}) }, LOCKED_OUT, LOCKED_OUT]],
  ['a repair', [RENEWED, RENEWED, LOCKED_OUT]],
])('words the card and the result of %s', ([, states]) => {
  const planned = requirePlan(plan(states));
  const values = { fingerprint: NEW.fingerprint, expires: 'Nov~~5~04:40:00~2036~GMT' };
  const result = CERTIFICATE_MESSAGES.result(
    planned.operation,
    { steps: [{ note: { code: 'answer', status: 'done', values } }] },
    SNAP_LXD,
  );
  expect([
    ...[...summarizeLosses(planned), ...summarizePlan(planned)].map(
      ([label, text]) => `${label}: ${richTextToString(text)}`,
    ),
    result,
  ]).toMatchSnapshot();
});
