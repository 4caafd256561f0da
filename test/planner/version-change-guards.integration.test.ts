/** Golden tests for the preconditions of a version change (align-revision and planned-downgrade). */
import { test } from 'vitest';
import type { BinaryFacts, MemberFacts } from '../../src/domain/observation/observation.ts';
import type { BuildName } from '../support/observation/builds.ts';
import {
  alignRevisionCase,
  binaryFactsWith,
  buildThreeMemberCluster,
  plannedDowngradeCase,
  buildSnapFacts,
  upgradedCluster,
  withDatabaseSchema,
  type MemberOverrides,
} from '../support/decisions/version-changes.ts';
import { UNREACHABLE } from '../support/observation/observation.ts';
import type { MemberSpec, ObservationSpec } from '../support/observation/observation-spec.ts';
import { expectPlannerGolden } from '../support/decisions/planner-golden.ts';

const refreshInProgress = { changes: [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }] };
const refreshDone = { changes: [{ id: '8', status: 'Done', summary: 'Refresh "lxd" snap', spawn: null }] };

/** Builds a cluster in which m3 crash-loops on a version one release older than that of the online members. */
const oneOlder = (m3: Omit<MemberSpec, 'name'> = {}, spec: Partial<ObservationSpec> = {}) =>
  buildThreeMemberCluster(
    { build: '5.21.3' },
    { m3: { build: '5.21.2', daemon: 'crash-looping', ...m3 } },
    { rows: 402, ...spec },
  );

/**
 * Builds a cluster in which m1 is already online on the older version, while m2 and m3 still run and record the newer
 * one.
 */
const partlyDowngraded = (m1: Omit<MemberSpec, 'name'> = {}) =>
  buildThreeMemberCluster(
    { build: '5.21.3', kept: ['5.21.2'] },
    { m1: { build: '5.21.2', kept: [], ...m1 } },
    { rows: { m1: 387, m2: 402, m3: 402 } },
  );

test('matches the golden refusals of align-revision', async () => {
  const version = (text: string): Partial<MemberFacts> => ({ snap: buildSnapFacts('5.21.2', { version: text }) });
  await expectPlannerGolden('move-align', {
    'all members have the same version': alignRevisionCase(() => buildThreeMemberCluster({ build: '5.21.2' })),
    'one member is older': alignRevisionCase(() => oneOlder()),
    'to a version that a member has': alignRevisionCase(() => oneOlder(), { to: '5.21.3' }),
    'to a version with its build suffix': alignRevisionCase(() => oneOlder(), { to: '5.21.3-75def3c' }),
    'to a version that no member has': alignRevisionCase(() => oneOlder(), { to: '5.21.5' }),
    'to a revision that no member has': alignRevisionCase(() => oneOlder(), { to: '99' }),
    'to a string that is not a version': alignRevisionCase(() => oneOlder(), { to: 'latest' }),
    'to the older version, with one higher recorded count': alignRevisionCase(
      () => oneOlder({}, { rows: { m1: 387, m2: 387, m3: 402 } }),
      {
        to: '5.21.2',
      },
    ),
    'to the older version, with all recorded counts higher': alignRevisionCase(() => oneOlder(), { to: '5.21.2' }),
    'to the older version, whose online member cannot read the nodes table': alignRevisionCase(
      () => partlyDowngraded({ facts: { nodes: null } }),
      {
        to: '5.21.2',
      },
    ),
    'two versions share the highest API extension count': alignRevisionCase(() =>
      buildThreeMemberCluster({ build: '5.21.2' }, { m3: { build: '6.1' } }),
    ),
    'two versions share the highest count, and no target was specified': alignRevisionCase(
      () => buildThreeMemberCluster({ build: '5.21.2' }, { m3: { build: '6.1' } }),
      {
        to: null,
      },
    ),
    'two versions share the highest count, and a target was specified': alignRevisionCase(
      () => buildThreeMemberCluster({ build: '5.21.2' }, { m3: { build: '6.1' } }),
      {
        to: '6.1',
      },
    ),
    'no binary could be measured': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.2', facts: { binaries: [] } },
        { m3: { build: '5.21.3', facts: { binaries: [] } } },
        { rows: 402 },
      ),
    ),
    'one member has a different architecture': alignRevisionCase(() =>
      oneOlder({ facts: { architecture: 'aarch64' } }),
    ),
    'two members have a different architecture': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.2', daemon: 'crash-looping', facts: { architecture: 'aarch64' } },
        { m1: { build: '5.21.3', daemon: 'serving', facts: {} } },
        { rows: 402 },
      ),
    ),
    'one member is stopped': alignRevisionCase(() => oneOlder({ daemon: 'stopped' })),
    'two members are stopped': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.3' },
        { m1: { daemon: 'stopped' }, m3: { build: '5.21.2', daemon: 'stopped' } },
        { rows: 402 },
      ),
    ),
    'one member runs a binary that is no longer installed': alignRevisionCase(() =>
      oneOlder({ daemon: 'waiting', runs: '5.21.3' }),
    ),
    'the database has a newer schema than every binary': alignRevisionCase(() => oneOlder({}, { databaseSchema: 78 })),
    'a row has a newer schema than every binary': alignRevisionCase(() =>
      oneOlder({}, { row: { m1: { schema: 78 } }, databaseSchema: 73 }),
    ),
    'the database schema is unknown': alignRevisionCase(() => withDatabaseSchema(oneOlder(), null)),
    'the change would cross tracks': alignRevisionCase(() =>
      buildThreeMemberCluster({ build: '5.21.2', daemon: 'waiting' }, { m3: { build: '6.6' } }),
    ),
    'to another track': alignRevisionCase(
      () => buildThreeMemberCluster({ build: '5.21.2', kept: ['6.6'] }, { m3: { build: '5.21.3' } }),
      {
        to: '38700',
      },
    ),
    'one member has a version that is not in the release table': alignRevisionCase(() =>
      oneOlder({ facts: version('5.21.9-x') }),
    ),
    'two members have a version that is not in the release table': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.2', daemon: 'crash-looping', facts: version('5.21.9-x') },
        { m1: { build: '5.21.3', daemon: 'serving', facts: {} } },
        { rows: 402 },
      ),
    ),
    'a snapd change is stuck on a waiting member': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.2', facts: {} },
        { m3: { build: '5.21.3', daemon: 'waiting', facts: refreshInProgress } },
      ),
    ),
    'a snapd change is stuck on a waiting member that will be refreshed': alignRevisionCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.21.2', kept: ['5.21.3'] },
          { m3: { build: '5.21.3', daemon: 'waiting', facts: refreshInProgress } },
        ),
      { to: '5.21.2' },
    ),
    'a snapd change has finished on a waiting member that will be refreshed': alignRevisionCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.21.2', kept: ['5.21.3'] },
          { m3: { build: '5.21.3', daemon: 'waiting', facts: refreshDone } },
        ),
      { to: '5.21.2' },
    ),
    'snapd changes could not be read on a waiting member that will be refreshed': alignRevisionCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.21.2', kept: ['5.21.3'] },
          { m3: { build: '5.21.3', daemon: 'waiting', facts: { changes: null } } },
        ),
      { to: '5.21.2' },
    ),
    'a snapd change is stuck on a crash-looping member that will be refreshed': alignRevisionCase(() =>
      oneOlder({ facts: refreshInProgress }),
    ),
    'a recorded count does not match the running daemon': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.3' },
        { m3: { build: '5.21.2', daemon: 'crash-looping' } },
        { rows: { m1: 387, m2: 402, m3: 387 } },
      ),
    ),
    'all members crash-loop, and no binary could be measured': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.2', daemon: 'crash-looping', facts: { binaries: [] } },
        { m3: { build: '5.21.3' } },
        { rows: 402 },
      ),
    ),
    'the newer version is known only from the API': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.3', facts: { binaries: [] } },
        { m3: { build: '5.21.2', daemon: 'crash-looping', facts: {} } },
        { rows: 402 },
      ),
    ),
    'the snap details of the newer members could not be read': alignRevisionCase(() =>
      buildThreeMemberCluster(
        { build: '5.21.3', facts: { snap: null } },
        { m3: { build: '5.21.2', daemon: 'crash-looping', facts: {} } },
        { rows: 402 },
      ),
    ),
    'the architecture of one member is unknown': alignRevisionCase(() => oneOlder({ facts: { architecture: null } })),
    'one member has no row': alignRevisionCase(() => oneOlder({}, { row: { m3: null } })),
    'the nodes table could not be read': alignRevisionCase(() => oneOlder({}, { rows: null })),
    'one member is unreachable': alignRevisionCase(() => oneOlder({ reach: UNREACHABLE })),
    'not enough disk space': alignRevisionCase(() =>
      oneOlder({ facts: { disk: { databaseBytes: 10, freeBytes: 30 } } }),
    ),
  });
});

/** Returns the facts of a member that has 6.3 installed and retains 6.1. */
function featureReleaseFacts(): Partial<MemberFacts> {
  const installed = binaryFactsWith('6.1', {
    revision: '30300',
    path: '/snap/lxd/30300/bin/lxd',
    extensions: 420,
    names: null,
  });
  return {
    snap: buildSnapFacts('6.1', { version: '6.3-x', revision: '30300' }),
    binaries: [installed, binaryFactsWith('6.1')],
  };
}

test('matches the golden refusals of planned-downgrade', async () => {
  const retaining = (build: BuildName, changes: Partial<BinaryFacts>): Omit<MemberSpec, 'name'> => ({
    facts: { binaries: [binaryFactsWith('5.21.3'), binaryFactsWith(build, changes)] },
  });
  const allRetaining = (build: BuildName, changes: Partial<BinaryFacts>): MemberOverrides => ({
    m1: retaining(build, changes),
    m2: retaining(build, changes),
    m3: retaining(build, changes),
  });
  await expectPlannerGolden('move-lower', {
    'no target version': plannedDowngradeCase(() => upgradedCluster(), null),
    'a version that all members retain': plannedDowngradeCase(() => upgradedCluster(), '5.21.2'),
    'a version with surrounding whitespace': plannedDowngradeCase(() => upgradedCluster(), ' 5.21.2 '),
    'a revision that all members retain': plannedDowngradeCase(() => upgradedCluster(), '30131'),
    'a version with a build suffix that cannot be confirmed': plannedDowngradeCase(
      () => upgradedCluster(),
      '5.21.2-2f4ba6b',
    ),
    'a version that one member retains': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.21.3' }, { m1: { kept: ['5.21.2'] } }),
      '5.21.2',
    ),
    'a version that no member retains': plannedDowngradeCase(() => upgradedCluster(), '5.21.1'),
    'a revision of a sideloaded snap': plannedDowngradeCase(() => upgradedCluster(), 'x7'),
    'a number that is not a valid revision': plannedDowngradeCase(() => upgradedCluster(), '030131'),
    'an empty target': plannedDowngradeCase(() => upgradedCluster(), ''),
    'the installed version': plannedDowngradeCase(() => upgradedCluster(), '5.21.3'),
    'the installed version, with higher recorded counts': plannedDowngradeCase(
      () => upgradedCluster({}, { rows: 433 }),
      '5.21.3',
    ),
    'a newer version': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.21.2', kept: ['5.21.3'] }),
      '5.21.3',
    ),
    'a newer version, with one recorded count that is higher still': plannedDowngradeCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
          {},
          { rows: { m1: 433, m2: 387, m3: 387 } },
        ),
      '5.21.3',
    ),
    'the newest version, which one member has installed': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.21.2' }, { m1: { build: '5.21.3' } }),
      '5.21.3',
    ),
    'one revision with different API extension counts': plannedDowngradeCase(
      () => upgradedCluster({ m2: retaining('5.21.2', { extensions: 386 }) }),
      '30131',
    ),
    'one revision with different schemas': plannedDowngradeCase(
      () => upgradedCluster({ m2: retaining('5.21.2', { schema: 72 }) }),
      '30131',
    ),
    'a version that has several revisions': plannedDowngradeCase(
      () => upgradedCluster({ m2: retaining('5.21.2', { revision: '30999' }) }),
      '5.21.2',
    ),
    'one of several revisions of a version': plannedDowngradeCase(
      () => upgradedCluster({ m2: retaining('5.21.2', { revision: '30999' }) }),
      '30131',
    ),
    'a binary with an unknown API extension count': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { extensions: null })),
      '30131',
    ),
    'a binary with an unknown schema': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { schema: null })),
      '30131',
    ),
    'a binary that matches no release': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { extensions: 390 })),
      '30131',
    ),
    'a binary with an older schema': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { schema: 72 })),
      '30131',
    ),
    'an older local schema': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { localSchema: 42 })),
      '5.21.2',
    ),
    'an older local schema that is unknown on the first member': plannedDowngradeCase(
      () =>
        upgradedCluster({
          ...allRetaining('5.21.2', { localSchema: 42 }),
          m1: retaining('5.21.2', { localSchema: null }),
        }),
      '5.21.2',
    ),
    'a revision that matches releases in two tracks': plannedDowngradeCase(
      () => upgradedCluster({ m3: { build: '6.6' } }),
      '30131',
    ),
    'an unknown local schema': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { localSchema: null })),
      '5.21.2',
    ),
    'a newer local schema in a revision that is not installed': plannedDowngradeCase(
      () =>
        upgradedCluster({
          m1: {
            facts: {
              binaries: [
                binaryFactsWith('5.21.3'),
                binaryFactsWith('5.21.2'),
                binaryFactsWith('5.21.4', { localSchema: 99 }),
              ],
            },
          },
        }),
      '5.21.2',
    ),
    'a non-LTS release': plannedDowngradeCase(() => buildThreeMemberCluster({ build: '5.4', kept: ['5.2'] }), '5.2'),
    'another track': plannedDowngradeCase(() => upgradedCluster({ m1: { kept: ['5.0.2'] } }), '502'),
    'a revision whose API extension count occurs in two tracks': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.0.2', kept: ['5.0.1', '5.2'] }),
      '501',
    ),
    'a version whose API extension count occurs in two releases of the track': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.0.5', kept: ['5.0.4'] }),
      '5.0.4',
    ),
    'a revision whose API extension count occurs in two releases of the track': plannedDowngradeCase(
      () => buildThreeMemberCluster({ build: '5.0.5', kept: ['5.0.4'] }),
      '504',
    ),
    'a version between the installed versions': plannedDowngradeCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
          { m1: { build: '5.21.4' } },
          { rows: 387 },
        ),
      '5.21.3',
    ),
    'a newer schema with fewer API extensions': plannedDowngradeCase(
      () => upgradedCluster(allRetaining('5.21.2', { schema: 74 })),
      '30131',
    ),
    'a non-LTS release that matches the recorded counts': plannedDowngradeCase(
      () =>
        buildThreeMemberCluster(
          { build: '6.1', daemon: 'crash-looping', facts: featureReleaseFacts() },
          {},
          { rows: 387 },
        ),
      '30200',
    ),
    'no revision for the architecture of one member': plannedDowngradeCase(
      () =>
        buildThreeMemberCluster(
          { build: '5.0.5', kept: ['5.0.4'], daemon: 'crash-looping' },
          { m3: { facts: { architecture: 'aarch64', binaries: [binaryFactsWith('5.0.5')] } } },
          { rows: 345 },
        ),
      '504',
    ),
    'one member stays online but cannot read the nodes table, and the other recorded counts are higher':
      plannedDowngradeCase(() => partlyDowngraded({ facts: { nodes: null } }), '5.21.2'),
    'one member stays online and reads the nodes table, and the other recorded counts are higher': plannedDowngradeCase(
      () => partlyDowngraded(),
      '5.21.2',
    ),
    'one member is unreachable': plannedDowngradeCase(() => upgradedCluster({ m2: { reach: UNREACHABLE } }), '5.21.2'),
  });
});
