/** Bringing members to one build: the steps, and what a person is told of them. */
import { test } from 'vitest';
import type { PlanResult } from '../../../src/domain/plan/plan.ts';
import { align, binaryLike, clusterOf, lower, snapOf, upgraded } from '../../support/moving.ts';
import { downgradedOne } from '../../support/planning.ts';
import { expectPlannerGolden } from '../../support/planner-golden.ts';

const PLANS: Readonly<Record<string, () => PlanResult>> = {
  'one member is upgraded': align(() => downgradedOne()),
  'two members are upgraded': align(() =>
    clusterOf(
      { build: '5.21.3' },
      { m2: { build: '5.21.2', daemon: 'crash-looping' }, m3: { build: '5.21.2', daemon: 'crash-looping' } },
      { rows: 402 },
    ),
  ),
  'the only upgraded member is reverted': align(
    () =>
      clusterOf(
        { build: '5.21.2' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m3: 402 } },
      ),
    { to: '5.21.2' },
  ),
  'the only upgraded member is reverted, along with a member on another revision': align(
    () =>
      clusterOf(
        { build: '5.21.2' },
        {
          m2: {
            build: '5.21.2',
            facts: {
              snap: snapOf('5.21.2', { revision: '30999' }),
              binaries: [binaryLike('5.21.2', { revision: '30999' })],
            },
          },
          m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' },
        },
        { rows: { m3: 402 } },
      ),
    { to: '30131' },
  ),
  'one member was upgraded, and another also has a higher recorded count': lower(
    () =>
      clusterOf(
        { build: '5.21.2', daemon: 'crash-looping' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m2: 402, m3: 402 } },
      ),
    '5.21.2',
  ),
  'an evacuated member has a higher recorded count': lower(
    () =>
      clusterOf(
        { build: '5.21.2', daemon: 'crash-looping' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m2: 402, m3: 402 }, row: { m2: { state: 'evacuated' } } },
      ),
    '5.21.2',
  ),
  'all members are downgraded': lower(() => upgraded(), '5.21.2'),
  'all members are downgraded by revision': lower(() => upgraded(), '30131'),
  'two members are downgraded, and the third stays online and corrects the recorded counts': lower(
    () =>
      clusterOf(
        { build: '5.21.3', kept: ['5.21.2'] },
        { m2: { build: '5.21.2', kept: [] } },
        { rows: { m1: 402, m2: 387, m3: 402 } },
      ),
    '5.21.2',
  ),
  'all members are downgraded, and refreshes are not held': lower(
    () =>
      upgraded({
        m1: { facts: { snap: snapOf('5.21.3', { held: false }) } },
        m3: { facts: { snap: snapOf('5.21.3', { held: false }) } },
      }),
    '5.21.2',
  ),
  'one member is upgraded, and refreshes are not held': align(() =>
    clusterOf(
      { build: '5.21.3' },
      {
        m1: { facts: { snap: snapOf('5.21.3', { held: false, tracking: null }) } },
        m3: { build: '5.21.2', daemon: 'crash-looping', facts: { snap: snapOf('5.21.2', { tracking: '5.21/edge' }) } },
      },
      { rows: 402 },
    ),
  ),
  'the channel is unknown': align(() =>
    clusterOf(
      { build: '5.21.3', facts: { snap: snapOf('5.21.3', { tracking: null }) } },
      { m3: { build: '5.21.2', daemon: 'crash-looping', facts: { snap: snapOf('5.21.2', { tracking: null }) } } },
      { rows: 402 },
    ),
  ),
  'the first member is not a voter': lower(() => {
    const raft = ['stand-by', 'voter', 'voter'].map((role, index) => ({
      id: index + 1,
      address: `10.0.0.${index + 1}:8443`,
      name: null,
      role: role as 'voter' | 'stand-by',
    }));
    return upgraded({ m1: { facts: { raft } }, m2: { facts: { raft } }, m3: { facts: { raft } } });
  }, '5.21.2'),
  'raft_nodes could not be read': lower(() => upgraded({ m1: { facts: { raft: null } } }), '5.21.2'),
  'raft_nodes is empty': lower(() => upgraded({ m1: { facts: { raft: [] } } }), '5.21.2'),
  'to a schema that is newer than that of the database': align(() =>
    clusterOf({ build: '5.4', daemon: 'waiting' }, { m3: { build: '5.2' } }, { databaseSchema: 60 }),
  ),
  'to a version between the installed versions': lower(
    () =>
      clusterOf(
        { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
        { m1: { build: '5.21.4' } },
        { rows: 387 },
      ),
    '5.21.3',
  ),
  'to a newer schema': align(() =>
    clusterOf({ build: '6.1', daemon: 'waiting' }, { m3: { build: '6.6', daemon: 'waiting' } }, { rows: { m3: 448 } }),
  ),
  'to a build that matches several releases': lower(
    () => clusterOf({ build: '5.0.5', kept: ['5.0.4'], daemon: 'crash-looping' }, {}, { rows: 345 }),
    '504',
  ),
  'healing is on, and a member is online': align(() =>
    clusterOf(
      { build: '5.21.3' },
      {
        m1: { facts: { settings: { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null } } },
        m3: { build: '5.21.2', daemon: 'crash-looping' },
      },
      { rows: 402 },
    ),
  ),
};

test('the steps that bring members to one build', async () => {
  await expectPlannerGolden('move-steps', PLANS);
});
