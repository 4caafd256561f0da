/** What keeps Lockstep from bringing members to one build, to the word. */
import { test } from 'vitest';
import type { BinaryFacts, MemberFacts } from '../../../src/domain/observation/observation.ts';
import type { BuildName } from '../../support/builds.ts';
import {
  align,
  binaryLike,
  clusterOf,
  lower,
  snapOf,
  upgraded,
  withDatabaseSchema,
  type Each,
} from '../../support/moving.ts';
import { UNREACHABLE } from '../../support/observation.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation-spec.ts';
import { expectPlannerGolden } from '../../support/planner-golden.ts';

const doing = { changes: [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }] };
const done = { changes: [{ id: '8', status: 'Done', summary: 'Refresh "lxd" snap', spawn: null }] };

/** m3 one version lower than what the others serve. */
const behind = (m3: Omit<MemberSpec, 'name'> = {}, spec: Partial<ObservationSpec> = {}) =>
  clusterOf({ build: '5.21.3' }, { m3: { build: '5.21.2', daemon: 'crash-looping', ...m3 } }, { rows: 402, ...spec });

/** m1 serves the lower version already, the rows of the others are above it. */
const halfway = (m1: Omit<MemberSpec, 'name'> = {}) =>
  clusterOf(
    { build: '5.21.3', kept: ['5.21.2'] },
    { m1: { build: '5.21.2', kept: [], ...m1 } },
    { rows: { m1: 387, m2: 402, m3: 402 } },
  );

test('what keeps members from being aligned', async () => {
  const version = (text: string): Partial<MemberFacts> => ({ snap: snapOf('5.21.2', { version: text }) });
  await expectPlannerGolden('move-align', {
    'all members have the same version': align(() => clusterOf({ build: '5.21.2' })),
    'one member is older': align(() => behind()),
    'to a version that a member has': align(() => behind(), { to: '5.21.3' }),
    'to a version with its build suffix': align(() => behind(), { to: '5.21.3-75def3c' }),
    'to a version that no member has': align(() => behind(), { to: '5.21.5' }),
    'to a revision that no member has': align(() => behind(), { to: '99' }),
    'to a string that is not a version': align(() => behind(), { to: 'latest' }),
    'to the older version, with one higher recorded count': align(
      () => behind({}, { rows: { m1: 387, m2: 387, m3: 402 } }),
      {
        to: '5.21.2',
      },
    ),
    'to the older version, with all recorded counts higher': align(() => behind(), { to: '5.21.2' }),
    'to the older version, whose online member cannot read the nodes table': align(
      () => halfway({ facts: { nodes: null } }),
      {
        to: '5.21.2',
      },
    ),
    'two versions share the highest API extension count': align(() =>
      clusterOf({ build: '5.21.2' }, { m3: { build: '6.1' } }),
    ),
    'two versions share the highest count, and no target was specified': align(
      () => clusterOf({ build: '5.21.2' }, { m3: { build: '6.1' } }),
      {
        to: null,
      },
    ),
    'two versions share the highest count, and a target was specified': align(
      () => clusterOf({ build: '5.21.2' }, { m3: { build: '6.1' } }),
      {
        to: '6.1',
      },
    ),
    'no binary could be measured': align(() =>
      clusterOf(
        { build: '5.21.2', facts: { binaries: [] } },
        { m3: { build: '5.21.3', facts: { binaries: [] } } },
        { rows: 402 },
      ),
    ),
    'one member has a different architecture': align(() => behind({ facts: { architecture: 'aarch64' } })),
    'two members have a different architecture': align(() =>
      clusterOf(
        { build: '5.21.2', daemon: 'crash-looping', facts: { architecture: 'aarch64' } },
        { m1: { build: '5.21.3', daemon: 'serving', facts: {} } },
        { rows: 402 },
      ),
    ),
    'one member is stopped': align(() => behind({ daemon: 'stopped' })),
    'two members are stopped': align(() =>
      clusterOf(
        { build: '5.21.3' },
        { m1: { daemon: 'stopped' }, m3: { build: '5.21.2', daemon: 'stopped' } },
        { rows: 402 },
      ),
    ),
    'one member runs a binary that is no longer installed': align(() => behind({ daemon: 'waiting', runs: '5.21.3' })),
    'the database has a newer schema than every binary': align(() => behind({}, { databaseSchema: 78 })),
    'a row has a newer schema than every binary': align(() =>
      behind({}, { row: { m1: { schema: 78 } }, databaseSchema: 73 }),
    ),
    'the database schema is unknown': align(() => withDatabaseSchema(behind(), null)),
    'the change would cross tracks': align(() =>
      clusterOf({ build: '5.21.2', daemon: 'waiting' }, { m3: { build: '6.6' } }),
    ),
    'to another track': align(() => clusterOf({ build: '5.21.2', kept: ['6.6'] }, { m3: { build: '5.21.3' } }), {
      to: '38700',
    }),
    'one member has a version that is not in the release table': align(() => behind({ facts: version('5.21.9-x') })),
    'two members have a version that is not in the release table': align(() =>
      clusterOf(
        { build: '5.21.2', daemon: 'crash-looping', facts: version('5.21.9-x') },
        { m1: { build: '5.21.3', daemon: 'serving', facts: {} } },
        { rows: 402 },
      ),
    ),
    'a snapd change is stuck on a waiting member': align(() =>
      clusterOf({ build: '5.21.2', facts: {} }, { m3: { build: '5.21.3', daemon: 'waiting', facts: doing } }),
    ),
    'a snapd change is stuck on a waiting member that will be refreshed': align(
      () =>
        clusterOf({ build: '5.21.2', kept: ['5.21.3'] }, { m3: { build: '5.21.3', daemon: 'waiting', facts: doing } }),
      { to: '5.21.2' },
    ),
    'a snapd change has finished on a waiting member that will be refreshed': align(
      () =>
        clusterOf({ build: '5.21.2', kept: ['5.21.3'] }, { m3: { build: '5.21.3', daemon: 'waiting', facts: done } }),
      { to: '5.21.2' },
    ),
    'snapd changes could not be read on a waiting member that will be refreshed': align(
      () =>
        clusterOf(
          { build: '5.21.2', kept: ['5.21.3'] },
          { m3: { build: '5.21.3', daemon: 'waiting', facts: { changes: null } } },
        ),
      { to: '5.21.2' },
    ),
    'a snapd change is stuck on a crash-looping member that will be refreshed': align(() => behind({ facts: doing })),
    'a recorded count does not match the running daemon': align(() =>
      clusterOf(
        { build: '5.21.3' },
        { m3: { build: '5.21.2', daemon: 'crash-looping' } },
        { rows: { m1: 387, m2: 402, m3: 387 } },
      ),
    ),
    'all members crash-loop, and no binary could be measured': align(() =>
      clusterOf(
        { build: '5.21.2', daemon: 'crash-looping', facts: { binaries: [] } },
        { m3: { build: '5.21.3' } },
        { rows: 402 },
      ),
    ),
    'the newer version is known only from the API': align(() =>
      clusterOf(
        { build: '5.21.3', facts: { binaries: [] } },
        { m3: { build: '5.21.2', daemon: 'crash-looping', facts: {} } },
        { rows: 402 },
      ),
    ),
    'the snap details of the newer members could not be read': align(() =>
      clusterOf(
        { build: '5.21.3', facts: { snap: null } },
        { m3: { build: '5.21.2', daemon: 'crash-looping', facts: {} } },
        { rows: 402 },
      ),
    ),
    'the architecture of one member is unknown': align(() => behind({ facts: { architecture: null } })),
    'one member has no row': align(() => behind({}, { row: { m3: null } })),
    'the nodes table could not be read': align(() => behind({}, { rows: null })),
    'one member is unreachable': align(() => behind({ reach: UNREACHABLE })),
    'not enough disk space': align(() => behind({ facts: { disk: { databaseBytes: 10, freeBytes: 30 } } })),
  });
});

/** 6.3 is installed, and 6.1 is kept. */
function between(): Partial<MemberFacts> {
  const installed = binaryLike('6.1', {
    revision: '30300',
    path: '/snap/lxd/30300/bin/lxd',
    extensions: 420,
    names: null,
  });
  return { snap: snapOf('6.1', { version: '6.3-x', revision: '30300' }), binaries: [installed, binaryLike('6.1')] };
}

test('what keeps a cluster from being taken lower', async () => {
  const kept = (build: BuildName, changes: Partial<BinaryFacts>): Omit<MemberSpec, 'name'> => ({
    facts: { binaries: [binaryLike('5.21.3'), binaryLike(build, changes)] },
  });
  const allKeep = (build: BuildName, changes: Partial<BinaryFacts>): Each => ({
    m1: kept(build, changes),
    m2: kept(build, changes),
    m3: kept(build, changes),
  });
  await expectPlannerGolden('move-lower', {
    'no target version': lower(() => upgraded(), null),
    'a version that all members retain': lower(() => upgraded(), '5.21.2'),
    'a version with surrounding whitespace': lower(() => upgraded(), ' 5.21.2 '),
    'a revision that all members retain': lower(() => upgraded(), '30131'),
    'a version with a build suffix that cannot be confirmed': lower(() => upgraded(), '5.21.2-2f4ba6b'),
    'a version that one member retains': lower(
      () => clusterOf({ build: '5.21.3' }, { m1: { kept: ['5.21.2'] } }),
      '5.21.2',
    ),
    'a version that no member retains': lower(() => upgraded(), '5.21.1'),
    'a revision of a sideloaded snap': lower(() => upgraded(), 'x7'),
    'a number that is not a valid revision': lower(() => upgraded(), '030131'),
    'an empty target': lower(() => upgraded(), ''),
    'the installed version': lower(() => upgraded(), '5.21.3'),
    'the installed version, with higher recorded counts': lower(() => upgraded({}, { rows: 433 }), '5.21.3'),
    'a newer version': lower(() => clusterOf({ build: '5.21.2', kept: ['5.21.3'] }), '5.21.3'),
    'a newer version, with one recorded count that is higher still': lower(
      () =>
        clusterOf(
          { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
          {},
          { rows: { m1: 433, m2: 387, m3: 387 } },
        ),
      '5.21.3',
    ),
    'the newest version, which one member has installed': lower(
      () => clusterOf({ build: '5.21.2' }, { m1: { build: '5.21.3' } }),
      '5.21.3',
    ),
    'one revision with different API extension counts': lower(
      () => upgraded({ m2: kept('5.21.2', { extensions: 386 }) }),
      '30131',
    ),
    'one revision with different schemas': lower(() => upgraded({ m2: kept('5.21.2', { schema: 72 }) }), '30131'),
    'a version that has several revisions': lower(
      () => upgraded({ m2: kept('5.21.2', { revision: '30999' }) }),
      '5.21.2',
    ),
    'one of several revisions of a version': lower(
      () => upgraded({ m2: kept('5.21.2', { revision: '30999' }) }),
      '30131',
    ),
    'a binary with an unknown API extension count': lower(
      () => upgraded(allKeep('5.21.2', { extensions: null })),
      '30131',
    ),
    'a binary with an unknown schema': lower(() => upgraded(allKeep('5.21.2', { schema: null })), '30131'),
    'a binary that matches no release': lower(() => upgraded(allKeep('5.21.2', { extensions: 390 })), '30131'),
    'a binary with an older schema': lower(() => upgraded(allKeep('5.21.2', { schema: 72 })), '30131'),
    'an older local schema': lower(() => upgraded(allKeep('5.21.2', { localSchema: 42 })), '5.21.2'),
    'an older local schema that is unknown on the first member': lower(
      () => upgraded({ ...allKeep('5.21.2', { localSchema: 42 }), m1: kept('5.21.2', { localSchema: null }) }),
      '5.21.2',
    ),
    'a revision that matches releases in two tracks': lower(() => upgraded({ m3: { build: '6.6' } }), '30131'),
    'an unknown local schema': lower(() => upgraded(allKeep('5.21.2', { localSchema: null })), '5.21.2'),
    'a newer local schema in a revision that is not installed': lower(
      () =>
        upgraded({
          m1: {
            facts: {
              binaries: [binaryLike('5.21.3'), binaryLike('5.21.2'), binaryLike('5.21.4', { localSchema: 99 })],
            },
          },
        }),
      '5.21.2',
    ),
    'a non-LTS release': lower(() => clusterOf({ build: '5.4', kept: ['5.2'] }), '5.2'),
    'another track': lower(() => upgraded({ m1: { kept: ['5.0.2'] } }), '502'),
    'a revision whose API extension count occurs in two tracks': lower(
      () => clusterOf({ build: '5.0.2', kept: ['5.0.1', '5.2'] }),
      '501',
    ),
    'a version whose API extension count occurs in two releases of the track': lower(
      () => clusterOf({ build: '5.0.5', kept: ['5.0.4'] }),
      '5.0.4',
    ),
    'a revision whose API extension count occurs in two releases of the track': lower(
      () => clusterOf({ build: '5.0.5', kept: ['5.0.4'] }),
      '504',
    ),
    'a version between the installed versions': lower(
      () =>
        clusterOf(
          { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
          { m1: { build: '5.21.4' } },
          { rows: 387 },
        ),
      '5.21.3',
    ),
    'a newer schema with fewer API extensions': lower(() => upgraded(allKeep('5.21.2', { schema: 74 })), '30131'),
    'a non-LTS release that matches the recorded counts': lower(
      () => clusterOf({ build: '6.1', daemon: 'crash-looping', facts: between() }, {}, { rows: 387 }),
      '30200',
    ),
    'no revision for the architecture of one member': lower(
      () =>
        clusterOf(
          { build: '5.0.5', kept: ['5.0.4'], daemon: 'crash-looping' },
          { m3: { facts: { architecture: 'aarch64', binaries: [binaryLike('5.0.5')] } } },
          { rows: 345 },
        ),
      '504',
    ),
    'one member stays online but cannot read the nodes table, and the other recorded counts are higher': lower(
      () => halfway({ facts: { nodes: null } }),
      '5.21.2',
    ),
    'one member stays online and reads the nodes table, and the other recorded counts are higher': lower(
      () => halfway(),
      '5.21.2',
    ),
    'one member is unreachable': lower(() => upgraded({ m2: { reach: UNREACHABLE } }), '5.21.2'),
  });
});
