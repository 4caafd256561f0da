import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import type { ClusterObservation, MemberFacts, Reachability } from '../../src/domain/observation/observation.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { logLine, NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  deadMemberAhead,
  downgradedAll,
  planAndFormat,
  requirePlan,
} from '../support/decisions/planning.ts';

type MemberOverrides = Readonly<Record<string, Omit<MemberSpec, 'name'>>>;
const STALE_HEARTBEAT = { heartbeatMs: NOW - 3_600_000 };
const REQUEST: Partial<PlanInput> = { strategy: 'unblock-dead-row' };

/** Builds a cluster in which m3 died before an upgrade, so m1 and m2 are waiting for it. */
function missedUpgrade(overrides: MemberOverrides = {}): ClusterObservation {
  const members = threeMemberSpecs(
    { build: '5.21.3', daemon: 'waiting' },
    { ...overrides, m3: { build: '5.21.2', reach: UNREACHABLE, ...overrides['m3'] } },
  );
  return buildObservation({ members, source: 'live', row: { m3: STALE_HEARTBEAT } });
}

function onM2(facts: Partial<MemberFacts>): ClusterObservation {
  return deadMemberAhead({ m2: { facts } });
}

function withConnectionFailure(kind: Reachability['kind']): ClusterObservation {
  const text = 'no';
  const reach: Reachability = kind === 'host-key-refused' ? { kind, reason: 'changed', text } : { kind, text };
  return deadMemberAhead({ m3: { reach } });
}

function outline(recoveryPlan: Plan): readonly string[] {
  return recoveryPlan.stages.map(
    ({ steps }) => `${steps[0]?.id ?? '?'}: ${steps.map(({ member }) => member).join(' ')}`,
  );
}

function listPatches(recoveryPlan: Plan) {
  const calls = recoveryPlan.stages.flatMap(({ steps }) => steps.map(({ call }) => call));
  return calls.flatMap((call) => (call.kind === 'write-patch' ? [call.patch] : []));
}

describe('unblock-dead-row', () => {
  test("changes only the dead member's row, with a patch file on every surviving member and no step on the dead one", () => {
    const recoveryPlan = requirePlan(planAndFormat(deadMemberAhead(), REQUEST));
    expect(outline(recoveryPlan)).toEqual([
      '1-back-up: m1 m2',
      '2-write-patch: m1 m2',
      '3-await-patch-consumed: m1 m2',
      '4-await-ready: m1 m2',
      '5-remove-patch: m1 m2',
    ]);
    const guard = { target: 387, schema: 73, rowIds: [3], oldCounts: [402] };
    expect(listPatches(recoveryPlan)).toEqual([expect.objectContaining(guard), expect.objectContaining(guard)]);
    expect(
      listPatches(recoveryPlan).every(({ lifetimeS, mayRaise }) => lifetimeS <= 900 && mayRaise === undefined),
    ).toBe(true);
    expect(recoveryPlan.baseline.targets).toEqual([
      { member: 'm1', rowId: 1, extensions: 387, schema: 73 },
      { member: 'm2', rowId: 2, extensions: 387, schema: 73 },
    ]);
  });

  test('raises the recorded count if the dead member missed an upgrade', () => {
    const recoveryPlan = requirePlan(planAndFormat(missedUpgrade(), REQUEST));
    expect(listPatches(recoveryPlan)[0]).toMatchObject({ target: 402, rowIds: [3], oldCounts: [387], mayRaise: true });
    expect(recoveryPlan.givenUp).toMatchObject({ member: 'm3', rowId: 3, extensions: 402 });
    expect(recoveryPlan.givenUp?.followUp).toContain('fails at every start');
  });

  test('also applies to self-correcting releases, which wait for both older and newer members', () => {
    const fixed = threeMemberSpecs(
      { build: '5.21.4', daemon: 'waiting' },
      { m3: { build: '5.21.5', reach: UNREACHABLE } },
    );
    const recoveryPlan = requirePlan(
      planAndFormat(buildObservation({ members: fixed, row: { m3: STALE_HEARTBEAT } }), REQUEST),
    );
    expect(listPatches(recoveryPlan)[0]).toMatchObject({ target: 433, oldCounts: [442] });
  });

  test('names the excluded member, the required follow-up and the break-glass warning', () => {
    const recoveryPlan = requirePlan(planAndFormat(deadMemberAhead(), REQUEST));
    expect(recoveryPlan.givenUp).toMatchObject({ member: 'm3', rowId: 3, extensions: 387 });
    expect(recoveryPlan.irreversible.join(' ')).toContain('m3 is excluded');
    expect(recoveryPlan.irreversible.join(' ')).toContain('use the remove command');
    expect(recoveryPlan.irreversible.join(' ')).toContain('before it rejoins');
    expect(recoveryPlan.warnings[0]).toContain('BREAK-GLASS');
    expect(recoveryPlan.rollback).not.toContain('UPDATE');
  });

  test('is never recommended or selected automatically', () => {
    const unnamed = planAndFormat(deadMemberAhead());
    expect(getPlannedRefusalCodes(unnamed)).toContain('member-unreachable');
    expect(unnamed.alternatives.find(({ strategy }) => strategy === 'unblock-dead-row')).toMatchObject({
      possible: true,
      why: expect.stringContaining('break-glass approver') as string,
    });
    const named = planAndFormat(deadMemberAhead(), REQUEST);
    expect(named.kind === 'plan' && named.recommended).toBe(false);
  });
});

test.each<[RefusalCode, string, ClusterObservation]>([
  ['member-not-dead', 'all members are reachable', downgradedAll()],
  ['member-not-dead', "the member's host rejects the login", withConnectionFailure('auth-failed')],
  ['member-not-dead', "the member's host key has changed", withConnectionFailure('host-key-refused')],
  ['member-not-dead', "the member's host refuses sudo", withConnectionFailure('sudo-refused')],
  ['member-not-dead', 'the member returns unexpected output', withConnectionFailure('garbled')],
  ['member-not-dead', 'the connection to the member was lost', withConnectionFailure('lost')],
  ['member-not-dead', 'the probe timed out after the login', withConnectionFailure('timed-out')],
  [
    'member-not-dead',
    "the member's host proves its key and then closes the connection, as it does while it boots",
    deadMemberAhead({ m3: { reach: { kind: 'unreachable', text: 'closed', sign: 'host-key' } } }),
  ],
  [
    'member-not-dead',
    "the member's heartbeat is recent",
    deadMemberAhead({}, { row: { m3: { heartbeatMs: NOW - 59_000 } } }),
  ],
  ['member-unreachable', 'two members are unreachable', deadMemberAhead({ m2: { reach: UNREACHABLE } })],
  ['somebody-serves', 'a member is online', deadMemberAhead({ m1: { daemon: 'serving' } })],
  ['nobody-crash-loops', 'a surviving member is stopped', deadMemberAhead({ m2: { daemon: 'stopped' } })],
  [
    'mixed-binaries',
    'the surviving members run different versions',
    deadMemberAhead({ m2: { build: '5.21.3', daemon: 'waiting' } }),
  ],
  [
    'several-odd-rows',
    'a surviving member also has a wrong recorded count',
    deadMemberAhead({}, { rows: { m1: 402, m3: 402 } }),
  ],
  [
    'several-odd-rows',
    'all recorded counts are wrong because all members were downgraded',
    deadMemberAhead({}, { rows: 402 }),
  ],
  ['schema-newer', "the dead member's row has a newer schema", deadMemberAhead({}, { row: { m3: { schema: 78 } } })],
  [
    'schema-inconsistent',
    "the dead member's row has an older schema",
    deadMemberAhead({}, { row: { m3: { schema: 72 } } }),
  ],
  ['schema-inconsistent', 'the database has an older schema', deadMemberAhead({}, { databaseSchema: 72 })],
  ['probe-incomplete', 'the nodes table could not be read', deadMemberAhead({}, { rows: null })],
  ['own-row-missing', 'the dead member has no row', buildObservation({ members: deadSpecs(), row: { m3: null } })],
  ['member-pending', 'the dead member is pending', deadMemberAhead({}, { row: { m3: { state: 'pending' } } })],
  [
    'crash-loop-other-cause',
    'the log shows a different fatal error',
    onM2({ log: [logLine('patch_failed', 'fatal', 'x')] }),
  ],
  ['crash-loop-other-cause', 'the log shows no fatal error', onM2({ log: [] })],
  [
    'crash-loop-other-cause',
    'a surviving member is waiting for a leader instead of an upgrade',
    missedUpgrade({ m2: { facts: { log: [logLine('no_leader', 'blocked', 'x')] } } }),
  ],
  ['crash-loop-other-cause', 'members crash-loop although the dead member has a lower recorded count', lowerRow()],
  ['quorum-lost', 'there is no quorum without the dead member', withoutQuorum()],
  ['extension-bump-env', 'the API extension count is artificially bumped', onM2({ extensionBump: 2 })],
  ['patch-left-over', 'a foreign patch file exists', onM2({ leftovers: { ...noLeftovers(), patchGlobal: 'x' } })],
  [
    'crossing-tracks',
    "the dead member's recorded count belongs to another track",
    deadMemberAhead({}, { rows: { m3: 420 } }),
  ],
  ['disk-low', 'there is not enough disk space for a backup', onM2({ disk: { databaseBytes: 9, freeBytes: 9 } })],
  [
    'strategy-not-available',
    "the dead member's recorded count matches the others",
    deadMemberAhead({}, { rows: { m3: 387 } }),
  ],
  [
    'strategy-not-available',
    'the dead member is evacuated',
    deadMemberAhead({}, { row: { m3: { state: 'evacuated' } } }),
  ],
])('refuses with %s when %s', (code, _why, observation) => {
  expect(getPlannedRefusalCodes(planAndFormat(observation, REQUEST))).toContain(code);
});

test('suggests removing the dead member if a member is online', () => {
  const planned = planAndFormat(deadMemberAhead({ m1: { daemon: 'serving' } }), REQUEST);
  expect(planned.kind === 'refusal' && planned.refusal.next).toContain('/lxd remove prod m3');
});

function deadSpecs(): readonly MemberSpec[] {
  return threeMemberSpecs(
    { build: '5.21.2', daemon: 'crash-looping' },
    { m3: { build: '5.21.3', reach: UNREACHABLE } },
  );
}

function lowerRow(): ClusterObservation {
  const members = threeMemberSpecs(
    { build: '5.21.3', daemon: 'crash-looping' },
    { m3: { build: '5.21.2', reach: UNREACHABLE } },
  );
  return buildObservation({ members, row: { m3: STALE_HEARTBEAT } });
}

function noLeftovers() {
  return { patchGlobal: null, patchLocal: false, recoveryTarball: false, lxdDebug: false };
}

/** Builds a cluster whose only voters are m1 and the dead m3. */
function withoutQuorum(): ClusterObservation {
  const raft = [1, 2, 3].map((id) => ({
    id,
    address: `10.0.0.${id}:8443`,
    name: `m${id}`,
    role: id === 2 ? ('stand-by' as const) : ('voter' as const),
  }));
  return deadMemberAhead({ m1: { facts: { raft } }, m2: { facts: { raft } } });
}

test.for(['accepted', 'refused', undefined] as const)('the plan shows that an SSH connection was %s', (sign) => {
  const observation = deadMemberAhead({ m3: { reach: { kind: 'unreachable', text: 'no', sign } } });
  const plan = JSON.stringify(requirePlan(planAndFormat(observation, REQUEST)));
  expect(/An SSH connection to m3 was (\w+)/.exec(plan)?.[1]).toBe(sign);
});
