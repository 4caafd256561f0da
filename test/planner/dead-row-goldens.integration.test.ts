/** Golden tests for excluding a dead member and for rolling back a run: the refusals and the plans. */
import { test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type {
  ClusterObservation,
  MemberFacts,
  NodeRow,
  Reachability,
} from '../../src/domain/observation/observation.ts';
import type { PlanResult } from '../../src/domain/remediation/plan-result.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import {
  alignRevisionCase,
  buildThreeMemberCluster,
  buildSnapFacts,
  upgradedCluster,
  withDatabaseSchema,
  type MemberOverrides,
} from '../support/decisions/version-changes.ts';
import { logLine, NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import type { ObservationSpec } from '../support/observation/observation-spec.ts';
import { deadMemberAhead, downgradedAll, planAndFormat, requirePlan } from '../support/decisions/planning.ts';
import { expectPlannerGolden } from '../support/decisions/planner-golden.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';

const HEALING = { settings: { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null } };

function unblock(make: () => ClusterObservation): () => PlanResult {
  return () => planAndFormat(make(), { strategy: 'unblock-dead-row' });
}

const dead = (overrides: MemberOverrides = {}, spec: Partial<ObservationSpec> = {}) =>
  unblock(() => deadMemberAhead(overrides, spec));
const withDeadRow = (row: Partial<NodeRow>) => dead({}, { row: { m3: row } });

/** Plans for a cluster in which m3 died before an upgrade, so m1 and m2 are waiting for it. */
const missedUpgrade = (facts: Partial<MemberFacts> = {}) =>
  unblock(() =>
    buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.3', daemon: 'waiting' },
        { m2: { facts }, m3: { build: '5.21.2', reach: UNREACHABLE } },
      ),
      source: 'live',
      row: { m3: { heartbeatMs: NOW - 3_600_000 } },
    }),
  );

const WAITS_FOR_LEADER = { log: [logLine('no_leader', 'blocked', 'x')] };

test('matches the golden refusals of unblock-dead-row', async () => {
  const reach = (failure: Reachability) => dead({ m3: { reach: failure } });
  await expectPlannerGolden('dead-row', {
    'no blockers': dead(),
    'all members are reachable': unblock(() => downgradedAll()),
    'two members are unreachable': dead({ m2: { reach: UNREACHABLE } }),
    'the connection times out': reach({ kind: 'timed-out', text: 'x' }),
    'the host is overloaded': reach({ kind: 'slow', text: 'x' }),
    'the login is refused': reach({ kind: 'auth-failed', text: 'x' }),
    'its host key changed': reach({ kind: 'host-key-refused', reason: 'changed', text: 'x' }),
    'sudo is refused': reach({ kind: 'sudo-refused', text: 'x' }),
    'the connection was lost': reach({ kind: 'lost', text: 'x' }),
    'the dead member has no row': unblock(() =>
      buildObservation({
        members: threeMemberSpecs(
          { build: '5.21.2', daemon: 'crash-looping' },
          { m3: { build: '5.21.3', reach: UNREACHABLE } },
        ),
        row: { m3: null },
      }),
    ),
    'its last heartbeat is just under a minute old': withDeadRow({ heartbeatMs: NOW - 59_999 }),
    'its last heartbeat is a minute old': withDeadRow({ heartbeatMs: NOW - 60_000 }),
    'its last heartbeat is unknown': withDeadRow({ heartbeatMs: null }),
    'one member is online': dead({ m1: { daemon: 'serving' } }),
    'two members are online': dead({ m1: { daemon: 'serving' }, m2: { daemon: 'serving' } }),
    'one member is stopped': dead({ m2: { daemon: 'stopped' } }),
    'two members are stopped': dead({ m1: { daemon: 'stopped' }, m2: { daemon: 'stopped' } }),
    'the database schema is unknown': unblock(() => withDatabaseSchema(deadMemberAhead(), null)),
    'its row has a newer schema': withDeadRow({ schema: 74 }),
    'the database has a newer schema': dead({}, { databaseSchema: 74 }),
    'its row has an older schema': withDeadRow({ schema: 72 }),
    'the database has an older schema': dead({}, { databaseSchema: 72 }),
    'a surviving member also has a wrong recorded count': dead({}, { rows: { m1: 402, m3: 402 } }),
    'all recorded counts are wrong': dead({}, { rows: 402 }),
    'one member crash-loops for another reason': dead({ m2: { facts: { log: [] } } }),
    'both surviving members crash-loop for another reason': dead({
      m1: { facts: { log: [] } },
      m2: { facts: { log: [] } },
    }),
    'its recorded count matches the others': dead({}, { rows: { m3: 387 } }),
    'the dead member is evacuated': withDeadRow({ state: 'evacuated' }),
    'the dead member is pending': withDeadRow({ state: 'pending' }),
    'its recorded count belongs to another track': dead({}, { rows: { m3: 420 } }),
    'the surviving members run different versions': dead({ m2: { build: '5.21.3', daemon: 'waiting' } }),
    'it missed an upgrade, and the others are waiting': missedUpgrade(),
    'it missed an upgrade, and one member is waiting for a leader': missedUpgrade(WAITS_FOR_LEADER),
    'it missed an upgrade, and one member crash-loops': unblock(() =>
      buildObservation({
        members: threeMemberSpecs(
          { build: '5.21.3', daemon: 'waiting' },
          { m2: { daemon: 'crash-looping' }, m3: { build: '5.21.2', reach: UNREACHABLE } },
        ),
        source: 'live',
        row: { m3: { heartbeatMs: NOW - 3_600_000 } },
      }),
    ),
    'its recorded count is higher, and one member is waiting on a release that does not self-correct': dead({
      m2: { daemon: 'waiting' },
    }),
  });
});

const UNBLOCK_CASES: Readonly<Record<string, () => PlanResult>> = {
  'its recorded count is higher': dead(),
  'it missed an upgrade': missedUpgrade(),
  'its recorded count is higher, on a self-correcting release': unblock(() =>
    buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.4', daemon: 'waiting' },
        { m3: { build: '5.21.5', reach: UNREACHABLE } },
      ),
      row: { m3: { heartbeatMs: NOW - 3_600_000 } },
    }),
  ),
  'healing is on': dead({ m1: { facts: HEALING }, m2: { facts: HEALING } }),
  'instances are running': dead({
    m1: { facts: { instances: { running: [{ pid: 7, name: 'c7' }] } } },
  }),
};

test('matches the golden plans of unblock-dead-row', async () => {
  await expectPlannerGolden('dead-row-steps', UNBLOCK_CASES);
});

const RUN = requireRunId('rfirst1');

/**
 * Builds a cluster after a successful patch: all members are online on the older version and retain the previous
 * revision.
 */
const patched = (overrides: MemberOverrides = {}, spec: Partial<ObservationSpec> = {}) =>
  buildThreeMemberCluster({ build: '5.21.2', kept: ['5.21.3'] }, overrides, spec);

function undo(make: () => ClusterObservation, options: Partial<PlanInput> = {}): () => PlanResult {
  return () => planAndFormat(make(), { strategy: 'rollback', undo: { run: RUN, count: 402 }, ...options });
}

/** Plans the rollback of a run that excluded m3. */
function undoExclusion(make: () => ClusterObservation): () => PlanResult {
  return () => {
    const { givenUp } = requirePlan(planAndFormat(deadMemberAhead(), { strategy: 'unblock-dead-row' }).raw);
    if (givenUp === undefined) throw new Error('the plan excludes no member');
    return planAndFormat(make(), { strategy: 'rollback', undo: { run: RUN, count: 402, givenUp } });
  };
}

const file = (header: string) => ({
  facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: `${header}\nUPDATE nodes SET schema=1;\n` } },
});
const OWN_PATCH_FILE = file('-- lockstep rfirst1');

const ROLLBACK_CASES: Readonly<Record<string, () => PlanResult>> = {
  'the patch file exists on one member': undo(() => downgradedAll({ m1: OWN_PATCH_FILE })),
  'the patch file exists on two members': undo(() => downgradedAll({ m1: OWN_PATCH_FILE, m3: OWN_PATCH_FILE })),
  'the patch was applied': undo(() => patched()),
  'the patch was applied, and refreshes are not held': undo(() =>
    patched({ m2: { facts: { snap: buildSnapFacts('5.21.2', { held: false }) } } }),
  ),
  'the patch was applied, and one member is on the previous revision': undo(() =>
    patched({ m1: { build: '5.21.3' } }, { rows: 387 }),
  ),
  'the patch file of a run that excluded a member': undoExclusion(() => deadMemberAhead({ m1: OWN_PATCH_FILE })),
  'the patch file of a run that excluded a member that is reachable again': undoExclusion(() =>
    downgradedAll({ m1: OWN_PATCH_FILE }),
  ),
};

test('matches the golden refusals of rollback', async () => {
  await expectPlannerGolden('undo', {
    ...ROLLBACK_CASES,
    'no run was specified': undo(() => patched(), { undo: null }),
    'the run wrote no patch': undo(() => patched(), { undo: { run: RUN, count: null } }),
    'no member retains the previous revision': undo(() => buildThreeMemberCluster({ build: '5.21.2' })),
    'all members are already on the previous revision': undo(() => upgradedCluster()),
    'all members are on the previous revision, and the recorded counts are higher': undo(() =>
      upgradedCluster({}, { rows: 433 }),
    ),
    'two recorded counts are higher than that of the previous revision': undo(() =>
      patched({ m1: { daemon: 'stopped' } }, { rows: { m1: 387, m2: 433, m3: 433 } }),
    ),
    'all recorded counts are higher than that of the previous revision': undo(() =>
      buildThreeMemberCluster({ build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' }, {}, { rows: 433 }),
    ),
    'the patch file belongs to another run': undo(() => downgradedAll({ m2: file('-- lockstep rother1') })),
    'the patch file has the run header on its second line': undo(() =>
      downgradedAll({ m2: file('x\n-- lockstep rfirst1') }),
    ),
    'the check for leftover files failed': undo(() => patched({ m2: { facts: { leftovers: null } } })),
    'the patch file exists, and one member is unreachable': undo(() =>
      downgradedAll({ m1: OWN_PATCH_FILE, m3: { reach: UNREACHABLE } }),
    ),
    'the patch file exists, and LXD is not a snap on one member': undo(() =>
      downgradedAll({ m1: OWN_PATCH_FILE, m3: { facts: { install: 'not-a-snap' } } }),
    ),
    'the patch file exists, and the excluded member and one other are unreachable': undoExclusion(() =>
      deadMemberAhead({ m1: OWN_PATCH_FILE, m2: { reach: UNREACHABLE } }),
    ),
    'the patch file exists, the excluded member is unreachable, and a lock file is invalid': undoExclusion(() =>
      deadMemberAhead({ m1: OWN_PATCH_FILE, m2: { facts: { marker: { kind: 'unreadable' } } } }),
    ),
    'the patch of a run that excluded a member was applied': undoExclusion(() => deadMemberAhead()),
    'one member is stopped': undo(() => patched({ m3: { daemon: 'stopped' } })),
    'a recorded count does not match the running daemon': undo(() =>
      patched({}, { rows: { m1: 402, m2: 387, m3: 387 } }),
    ),
  });
});

test('matches the golden plans of rollback', async () => {
  await expectPlannerGolden('undo-steps', ROLLBACK_CASES);
});

test('accepts a target version only with strategies that support one', async () => {
  await expectPlannerGolden('version-asked', {
    'a version with align-revision': alignRevisionCase(() => patched({ m3: { build: '5.21.3' } }), { to: '5.21.3' }),
    'a version with patch-in-place': () => planAndFormat(downgradedAll(), { strategy: 'patch-in-place', to: '5.21.2' }),
    'a version without a strategy': () => planAndFormat(upgradedCluster(), { to: '5.21.2' }),
    'no version and no strategy': () => planAndFormat(upgradedCluster(), { to: null }),
  });
});
