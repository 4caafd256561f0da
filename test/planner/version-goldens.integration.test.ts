/**
 * Golden tests for the version, API extension count, schema and track preconditions that block a change to the nodes
 * table.
 */
import { test } from 'vitest';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import type { PlanResult } from '../../src/domain/remediation/plan-result.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { BUILDS, type BuildName } from '../support/observation/builds.ts';
import {
  binaryFactsWith,
  buildSnapFacts,
  withDatabaseSchema,
  type MemberOverrides,
} from '../support/decisions/version-changes.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import { buildBinaryFacts, type MemberSpec, type ObservationSpec } from '../support/observation/observation-spec.ts';
import {
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { expectPlannerGolden } from '../support/decisions/planner-golden.ts';

function patch(
  overrides: MemberOverrides,
  spec: Partial<ObservationSpec> = {},
  options: Partial<PlanInput> = {},
): () => PlanResult {
  return () => planAndFormat(downgradedAll(overrides, spec), { strategy: 'patch-in-place', ...options });
}

function planFor(observation: () => ClusterObservation, options: Partial<PlanInput> = {}): () => PlanResult {
  return () => planAndFormat(observation(), options);
}

/** Applies the given facts to all three members. */
const onAllMembers = (facts: Partial<MemberFacts>): MemberOverrides => ({
  m1: { facts },
  m2: { facts },
  m3: { facts },
});

/** Plans a patch for a cluster in which all members crash-loop on `build` and the recorded count is `rows`. */
function downgradedTo(build: BuildName, rows: number, facts: Partial<MemberFacts> = {}): () => PlanResult {
  return planFor(
    () => buildObservation({ members: threeMemberSpecs({ build, daemon: 'crash-looping', facts }), rows }),
    {
      strategy: 'patch-in-place',
    },
  );
}

test('checks for unknown or conflicting API extension counts', async () => {
  const unread = [binaryFactsWith('5.21.2', { extensions: null, schema: null, names: null })];
  const api = {
    version: '5.21.2',
    extensions: BUILDS['5.21.3'].names,
    serverName: null,
    clustered: true,
    clusterAddress: null,
  };
  const process = { pid: 7, exe: buildBinaryFacts('5.21.2').path, extensions: 387 };
  await expectPlannerGolden('version-counts', {
    'no binary could be read on one member': patch({ m2: { facts: { binaries: unread } } }),
    'no binary could be read on any member': patch(onAllMembers({ binaries: unread })),
    'neither the binary nor the snap of one member could be read': patch({
      m2: { facts: { binaries: [], snap: null } },
    }),
    'the schema of the binary is unknown': patch(
      onAllMembers({ binaries: [binaryFactsWith('5.21.2', { schema: null })] }),
    ),
    'the API reports a different extension count': patch({ m2: { facts: { api, process } } }),
    'the count is artificially bumped by zero': patch(onAllMembers({ extensionBump: 0 })),
    'the count is artificially bumped on two members': patch({
      m1: { facts: { extensionBump: 1 } },
      m3: { facts: { extensionBump: -1 } },
    }),
    'one member has a different version': patch({ m3: { build: '5.21.3' } }),
    'three versions': patch({ m1: { build: '5.21.4' }, m3: { build: '5.21.3' } }),
    'a different version with the same count': patch({ m3: { facts: { snap: buildSnapFacts('6.1') } } }),
    'the version of one member is unknown': patch({ m3: { facts: { snap: null } } }),
    'different API extensions with the same count': patch({
      m3: { facts: { binaries: [binaryFactsWith('5.21.2', { names: BUILDS['6.1'].names })] } },
    }),
    'one API extension name differs': patch({
      m1: {
        facts: {
          binaries: [
            binaryFactsWith('5.21.2', { names: BUILDS['5.21.2'].names.map((one, at) => (at === 0 ? 'x' : one)) }),
          ],
        },
      },
    }),
    'the API extension names are unknown': patch({
      m3: { facts: { binaries: [binaryFactsWith('5.21.2', { names: null })] } },
    }),
    'mixed versions, and one member is unreachable': patch({ m1: { build: '5.21.3' }, m2: { reach: UNREACHABLE } }),
    'one binary has a different schema': patch({
      m2: { facts: { binaries: [binaryFactsWith('5.21.2', { schema: 72 })] } },
    }),
    'one member runs a binary other than the installed one': patch({ m2: { daemon: 'waiting', runs: '5.21.3' } }),
    'two members run a binary other than the installed one': patch({
      m2: { daemon: 'waiting', runs: '5.21.3' },
      m3: { daemon: 'waiting', runs: '5.21.3' },
    }),
    'the API extensions of a running process could not be counted': patch({
      m2: { daemon: 'waiting', facts: { process: { pid: 7, exe: null, extensions: null } } },
    }),
  });
});

test('checks for incompatible schemas', async () => {
  const rows = (m2: number, databaseSchema?: number) =>
    patch({}, { row: { m2: { schema: m2 } }, ...(databaseSchema === undefined ? {} : { databaseSchema }) });
  await expectPlannerGolden('version-schemas', {
    'a row has a newer schema': rows(74),
    'the database has a newer schema': patch({}, { databaseSchema: 74 }),
    'a row has an older schema': rows(72),
    'a row has an older schema and the correct count': patch(
      {},
      { rows: { m1: 402, m2: 387, m3: 402 }, row: { m2: { schema: 72 } } },
    ),
    'the database has an older schema': patch({}, { databaseSchema: 72 }),
    'the database schema is unknown': planFor(() => withDatabaseSchema(downgradedAll(), null), {
      strategy: 'patch-in-place',
    }),
    'the database has a newer schema, and all recorded counts are correct': patch(
      {},
      { rows: 387, databaseSchema: 74 },
    ),
  });
});

test('checks for changes that would cross tracks', async () => {
  await expectPlannerGolden('version-tracks', {
    'the recorded count belongs to a later release of the same track': downgradedTo('5.21.2', 402),
    'the recorded count matches no release': downgradedTo('5.21.2', 399),
    'the recorded count exists only in another track': downgradedTo('5.21.2', 429),
    'the recorded count exists in two tracks': downgradedTo('5.21.2', 433),
    'the recorded count exists in two tracks, and the members follow the other track': downgradedTo('5.21.2', 433, {
      snap: buildSnapFacts('5.21.2', { tracking: '6/stable' }),
    }),
    'the recorded count exists in two tracks, and the members follow no channel': downgradedTo('5.21.2', 433, {
      snap: buildSnapFacts('5.21.2', { tracking: null }),
    }),
    'the recorded version shares only its count with another track': downgradedTo('5.0.1', 317, {
      snap: buildSnapFacts('5.0.1', { tracking: '4.0/stable' }),
    }),
    'a non-LTS release': downgradedTo('6.1', 420),
    'a version that is not in the release table': downgradedTo('5.21.2', 402, {
      snap: buildSnapFacts('5.21.2', { version: '5.21.9-abc' }),
    }),
    'a version string that is not a release number': downgradedTo('5.21.2', 402, {
      snap: buildSnapFacts('5.21.2', { version: 'git-1a2b3c4' }),
    }),
    'all recorded counts are correct': downgradedTo('6.1', 387),
  });
});

test('checks the preconditions for correcting the live database', async () => {
  const live = (overrides: MemberOverrides = {}) =>
    planFor(() => revertedWhileOnline(overrides), { strategy: 'sql-live' });
  const mixed = (row: ObservationSpec['row'] = {}, overrides: MemberOverrides = {}, databaseSchema?: number) =>
    planFor(
      () =>
        buildObservation({
          members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' }, ...overrides }),
          rows: 387,
          row,
          ...(databaseSchema === undefined ? {} : { databaseSchema }),
        }),
      { strategy: 'sql-live' },
    );
  const dump = (observation: ClusterObservation) => ({
    ...observation,
    members: observation.members.map((one) =>
      one.facts?.nodes
        ? { ...one, facts: { ...one.facts, nodes: { ...one.facts.nodes, source: 'disk' as const } } }
        : one,
    ),
  });
  await expectPlannerGolden('version-live', {
    'no member is online': planFor(() => downgradedAll(), { strategy: 'sql-live' }),
    'the online member returned no nodes table': live({ m1: { facts: { nodes: null } } }),
    'the online member returned a dump': planFor(() => dump(revertedWhileOnline()), { strategy: 'sql-live' }),
    'two online members returned no nodes table': live({
      m1: { facts: { nodes: null } },
      m2: { daemon: 'serving', facts: { nodes: null } },
    }),
    'the cluster is healthy': planFor(() => buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }), {
      strategy: 'sql-live',
    }),
    'the wrong recorded counts belong to waiting members': live({
      m2: { daemon: 'waiting' },
      m3: { daemon: 'waiting' },
    }),
    'a wrong recorded count belongs to a stopped member': live({ m3: { daemon: 'stopped' } }),
    'different binaries': mixed(),
    'the row of an online member has an older schema': mixed({ m1: { schema: 72 } }, {}, 73),
    'two rows have an older schema': mixed({ m1: { schema: 72 }, m2: { schema: 72 } }, {}, 73),
    'the database schema differs from the rows and the binaries': mixed({}, {}, 74),
    'the database schema is unknown': planFor(() => withDatabaseSchema(revertedWhileOnline(), null), {
      strategy: 'sql-live',
    }),
    'the schema of the running binary is unknown': mixed(
      {},
      {
        m1: { facts: { binaries: [binaryFactsWith('5.21.3', { schema: null })] } },
      },
    ),
    'a row is evacuated': mixed({ m1: { state: 'evacuated' } }),
    'a row is pending': mixed({ m1: { state: 'pending' } }),
    'only pending members have wrong recorded counts': mixed({ m1: { state: 'pending' }, m2: { state: 'pending' } }),
    'two older versions have the same count': planFor(
      () => buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '6.1' } }), rows: 402 }),
      { strategy: 'sql-live' },
    ),
  });
});

test('checks that the daemons are in the state that the strategy requires', async () => {
  const instances = (count: number) => ({
    facts: { instances: { running: Array.from({ length: count }, (_, pid) => ({ pid: pid + 1, name: `c${pid}` })) } },
  });
  const stop = (overrides: MemberOverrides, confirmStop: PlanInput['confirmStop'], policy: 'keep' | 'stop' = 'stop') =>
    planFor(() => revertedWhileOnline(overrides), { strategy: 'stop-patch-start', instances: policy, confirmStop });
  const waiting: Omit<MemberSpec, 'name'> = { daemon: 'waiting' };
  const selfCorrecting = (overrides: MemberOverrides) =>
    planFor(
      () =>
        buildObservation({ members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }, overrides), rows: 442 }),
      {
        strategy: 'stop-patch-start',
      },
    );
  await expectPlannerGolden('version-daemons', {
    'all members are stopped': planFor(() => stoppedAll(), { strategy: 'patch-in-place' }),
    'all members are waiting after a downgrade': patch({ m1: waiting, m2: waiting, m3: waiting }),
    'one member is waiting, and the others crash-loop': patch({ m1: waiting }),
    'one member is stopped': patch({ m3: { daemon: 'stopped' } }),
    'two members are stopped': patch({ m2: { daemon: 'stopped' }, m3: { daemon: 'failed' } }),
    'one member is online': planFor(() => revertedWhileOnline(), { strategy: 'patch-in-place' }),
    'two members are online': planFor(() => revertedWhileOnline({ m2: { daemon: 'serving' } }), {
      strategy: 'patch-in-place',
    }),
    'the snap cannot stop a crashed daemon': planFor(
      () => downgradedAll({ m1: { facts: { stopKnowsCrashed: false } }, m2: { facts: { stopKnowsCrashed: null } } }),
      { strategy: 'stop-patch-start' },
    ),
    'the snap cannot stop a waiting daemon': planFor(
      () => downgradedAll({ m1: { ...waiting, facts: { stopKnowsCrashed: false } } }),
      { strategy: 'stop-patch-start' },
    ),
    'the snap cannot stop a crashed daemon, but LXD is already stopped': planFor(
      () => downgradedAll({ m1: { daemon: 'stopped', facts: { stopKnowsCrashed: false } } }),
      { strategy: 'stop-patch-start' },
    ),
    'stopping one instance, without confirmation': stop({ m1: instances(1) }, null),
    'stopping two instances, with three confirmed': stop({ m1: instances(2) }, 3),
    'stopping two instances, with two confirmed': stop({ m1: instances(2) }, 2),
    'stopping two instances, to be confirmed by the approver': stop({ m1: instances(2) }, 'at-approval'),
    'there are no instances to stop': stop({}, null),
    'two instances are kept running': stop({ m1: instances(2) }, null, 'keep'),
    'the instances to stop could not be counted': stop({ m1: { facts: { instances: null } } }, null),
    'the instances of a crash-looping member could not be counted': stop({ m2: { facts: { instances: null } } }, null),
    'the instances could not be counted and are kept running': stop(
      { m1: { facts: { instances: null } } },
      null,
      'keep',
    ),
    'all members run a self-correcting release': selfCorrecting({}),
    'all members but one run a self-correcting release': selfCorrecting({
      m3: { facts: { snap: buildSnapFacts('5.21.4', { version: '5.21.3-x' }) } },
    }),
    'no version skew, one member is waiting': planFor(() =>
      buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: waiting }) }),
    ),
    'no version skew, two members are waiting': planFor(() =>
      buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: waiting, m2: waiting }) }),
    ),
    'all members are waiting, and the nodes table could not be read': planFor(() =>
      buildObservation({ members: threeMemberSpecs({ build: '5.21.2', ...waiting }), rows: null }),
    ),
    'one member is stopped, and the nodes table could not be read': planFor(() =>
      buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: { daemon: 'stopped' } }), rows: null }),
    ),
    'different binaries, and one member is waiting': planFor(
      () =>
        buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m3: { build: '5.21.3', ...waiting } }) }),
      { strategy: 'patch-in-place' },
    ),
    'one member was downgraded to an unknown version': planFor(() => downgradedOne({ m3: { facts: { snap: null } } }), {
      strategy: 'patch-in-place',
    }),
    'one member with an unknown architecture was downgraded': planFor(
      () => downgradedOne({ m3: { facts: { architecture: null } } }),
      {
        strategy: 'patch-in-place',
      },
    ),
    'two members with different architectures were downgraded': planFor(
      () => downgradedOne({ m2: { build: '5.21.2', daemon: 'crash-looping', facts: { architecture: 'aarch64' } } }),
      { strategy: 'patch-in-place' },
    ),
    'one member was downgraded, and the other two have different versions': planFor(
      () =>
        buildObservation({
          members: threeMemberSpecs(
            { build: '5.21.2' },
            { m2: { build: '6.1' }, m3: { build: '5.0.2', daemon: 'crash-looping' } },
          ),
        }),
      { strategy: 'patch-in-place' },
    ),
    'one member was downgraded': planFor(() => downgradedOne(), { strategy: 'patch-in-place' }),
    'all members are unreachable': planFor(() =>
      downgradedAll(Object.fromEntries(['m1', 'm2', 'm3'].map((name) => [name, { reach: UNREACHABLE }]))),
    ),
  });
});

test('checks whether automatic healing could interfere', async () => {
  const withHealing = (healingThresholdS: number | null) => ({
    settings: { offlineThresholdS: null, healingThresholdS, shutdownTimeoutMin: null },
  });
  const live = (overrides: MemberOverrides) => planFor(() => revertedWhileOnline(overrides), { strategy: 'sql-live' });
  const nodes = { source: 'disk' as const, at: NOW - 60_000, rows: [], databaseSchema: 73 };
  await expectPlannerGolden('version-healing', {
    'healing is on, and an online member can disable it': live({ m1: { facts: withHealing(300) } }),
    'healing is on, and one member is waiting': live({ m1: { facts: withHealing(300) }, m2: { daemon: 'waiting' } }),
    'healing is on, and two members are waiting': planFor(
      () =>
        revertedWhileOnline({ m1: { facts: withHealing(300) }, m2: { daemon: 'waiting' }, m3: { daemon: 'waiting' } }),
      { strategy: 'stop-patch-start' },
    ),
    'healing is off in the live database and on in a dump': live({
      m1: { facts: withHealing(0) },
      m2: { facts: { ...withHealing(300), nodes }, daemon: 'waiting' },
    }),
    'healing is on in a dump, and the online member could not read the setting': live({
      m1: { facts: { settings: null } },
      m2: { facts: withHealing(300) },
    }),
    'no member is online': patch(onAllMembers(withHealing(300))),
    'the healing threshold is not set': live({ m1: { facts: withHealing(null) } }),
  });
});
