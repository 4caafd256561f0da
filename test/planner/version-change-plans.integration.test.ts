/** Golden tests for plans that change all members to the same build: their steps and their messages. */
import { test } from 'vitest';
import type { PlanResult } from '../../src/domain/remediation/plan-result.ts';
import {
  alignRevisionCase,
  binaryFactsWith,
  buildThreeMemberCluster,
  plannedDowngradeCase,
  buildSnapFacts,
  upgradedCluster,
} from '../support/decisions/version-changes.ts';
import { downgradedOne } from '../support/decisions/planning.ts';
import { expectPlannerGolden } from '../support/decisions/planner-golden.ts';

const PLANS: Readonly<Record<string, () => PlanResult>> = {
  'one member is upgraded': alignRevisionCase(() => downgradedOne()),
  'two members are upgraded': alignRevisionCase(() =>
    buildThreeMemberCluster(
      { build: '5.21.3' },
      { m2: { build: '5.21.2', daemon: 'crash-looping' }, m3: { build: '5.21.2', daemon: 'crash-looping' } },
      { rows: 402 },
    ),
  ),
  'the only upgraded member is reverted': alignRevisionCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.2' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m3: 402 } },
      ),
    { to: '5.21.2' },
  ),
  'the only upgraded member is reverted, along with a member on another revision': alignRevisionCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.2' },
        {
          m2: {
            build: '5.21.2',
            facts: {
              snap: buildSnapFacts('5.21.2', { revision: '30999' }),
              binaries: [binaryFactsWith('5.21.2', { revision: '30999' })],
            },
          },
          m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' },
        },
        { rows: { m3: 402 } },
      ),
    { to: '30131' },
  ),
  'one member was upgraded, and another also has a higher recorded count': plannedDowngradeCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.2', daemon: 'crash-looping' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m2: 402, m3: 402 } },
      ),
    '5.21.2',
  ),
  'an evacuated member has a higher recorded count': plannedDowngradeCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.2', daemon: 'crash-looping' },
        { m3: { build: '5.21.3', kept: ['5.21.2'], daemon: 'waiting' } },
        { rows: { m2: 402, m3: 402 }, row: { m2: { state: 'evacuated' } } },
      ),
    '5.21.2',
  ),
  'all members are downgraded': plannedDowngradeCase(() => upgradedCluster(), '5.21.2'),
  'all members are downgraded by revision': plannedDowngradeCase(() => upgradedCluster(), '30131'),
  'two members are downgraded, and the third stays online and corrects the recorded counts': plannedDowngradeCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.3', kept: ['5.21.2'] },
        { m2: { build: '5.21.2', kept: [] } },
        { rows: { m1: 402, m2: 387, m3: 402 } },
      ),
    '5.21.2',
  ),
  'all members are downgraded, and refreshes are not held': plannedDowngradeCase(
    () =>
      upgradedCluster({
        m1: { facts: { snap: buildSnapFacts('5.21.3', { held: false }) } },
        m3: { facts: { snap: buildSnapFacts('5.21.3', { held: false }) } },
      }),
    '5.21.2',
  ),
  'one member is upgraded, and refreshes are not held': alignRevisionCase(() =>
    buildThreeMemberCluster(
      { build: '5.21.3' },
      {
        m1: { facts: { snap: buildSnapFacts('5.21.3', { held: false, tracking: null }) } },
        m3: {
          build: '5.21.2',
          daemon: 'crash-looping',
          facts: { snap: buildSnapFacts('5.21.2', { tracking: '5.21/edge' }) },
        },
      },
      { rows: 402 },
    ),
  ),
  'the channel is unknown': alignRevisionCase(() =>
    buildThreeMemberCluster(
      { build: '5.21.3', facts: { snap: buildSnapFacts('5.21.3', { tracking: null }) } },
      {
        m3: { build: '5.21.2', daemon: 'crash-looping', facts: { snap: buildSnapFacts('5.21.2', { tracking: null }) } },
      },
      { rows: 402 },
    ),
  ),
  'the first member is not a voter': plannedDowngradeCase(() => {
    const raft = ['stand-by', 'voter', 'voter'].map((role, index) => ({
      id: index + 1,
      address: `10.0.0.${index + 1}:8443`,
      name: null,
      role: role as 'voter' | 'stand-by',
    }));
    return upgradedCluster({ m1: { facts: { raft } }, m2: { facts: { raft } }, m3: { facts: { raft } } });
  }, '5.21.2'),
  'raft_nodes could not be read': plannedDowngradeCase(
    () => upgradedCluster({ m1: { facts: { raft: null } } }),
    '5.21.2',
  ),
  'raft_nodes is empty': plannedDowngradeCase(() => upgradedCluster({ m1: { facts: { raft: [] } } }), '5.21.2'),
  'to a schema that is newer than that of the database': alignRevisionCase(() =>
    buildThreeMemberCluster({ build: '5.4', daemon: 'waiting' }, { m3: { build: '5.2' } }, { databaseSchema: 60 }),
  ),
  'to a version between the installed versions': plannedDowngradeCase(
    () =>
      buildThreeMemberCluster(
        { build: '5.21.2', kept: ['5.21.3'], daemon: 'crash-looping' },
        { m1: { build: '5.21.4' } },
        { rows: 387 },
      ),
    '5.21.3',
  ),
  'to a newer schema': alignRevisionCase(() =>
    buildThreeMemberCluster(
      { build: '6.1', daemon: 'waiting' },
      { m3: { build: '6.6', daemon: 'waiting' } },
      { rows: { m3: 448 } },
    ),
  ),
  'to a build that matches several releases': plannedDowngradeCase(
    () => buildThreeMemberCluster({ build: '5.0.5', kept: ['5.0.4'], daemon: 'crash-looping' }, {}, { rows: 345 }),
    '504',
  ),
  'healing is on, and a member is online': alignRevisionCase(() =>
    buildThreeMemberCluster(
      { build: '5.21.3' },
      {
        m1: { facts: { settings: { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null } } },
        m3: { build: '5.21.2', daemon: 'crash-looping' },
      },
      { rows: 402 },
    ),
  ),
};

test('matches the golden plans for version changes', async () => {
  await expectPlannerGolden('move-steps', PLANS);
});
