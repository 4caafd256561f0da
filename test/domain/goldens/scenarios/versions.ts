/**
 * Scenarios in which the installed binaries do not match each other or the versions recorded in the cluster database.
 */
import type { Scenario } from '../../../support/decisions/golden.ts';
import { logLine, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { binary, fatal, buildScenario, buildSnapFacts } from './facts.ts';

const DOWNGRADED = { build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' } as const;

export const VERSIONS: readonly Scenario[] = [
  buildScenario(
    'in-step',
    'A healthy cluster',
    { members: threeMemberSpecs({ kept: ['5.0.1'] }) },
    {
      checks: ['5.0.4', '5.0.2', '5.0.1', '501', '5.4', '5.21.3', '999', '5.0.99', 'latest; rm -rf /', ''],
    },
  ),
  buildScenario('in-step-one-member', 'The only member is healthy', { members: [{ name: 'm1' }] }),
  buildScenario('in-step-no-member', 'No member is configured', { members: [] }),
  buildScenario('in-step-two-builds', 'Members are online with two builds that have the same API extension count', {
    members: threeMemberSpecs({ build: '5.0.4' }, { m1: { build: '5.0.5' } }),
  }),
  buildScenario(
    'downgraded-all',
    'Every member was downgraded and crash-loops',
    { members: threeMemberSpecs(DOWNGRADED), rows: 318 },
    {
      checks: ['5.0.2', '5.0.1', '502'],
    },
  ),
  buildScenario('downgraded-all-failed', 'Every member was downgraded, and its systemd unit has failed', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'failed' }),
    rows: 318,
  }),
  buildScenario('downgraded-all-stopped', 'Every member was downgraded and is stopped', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'stopped' }),
    rows: 318,
  }),
  buildScenario('downgraded-one-row', 'Only one recorded count is too high', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: { m2: 318 },
  }),
  buildScenario('downgraded-several-counts', 'The recorded counts are too high and differ from each other', {
    members: threeMemberSpecs({ build: '5.21.2', daemon: 'crash-looping' }),
    rows: { m1: 402, m2: 433, m3: 402 },
  }),
  buildScenario('downgraded-unknown-member', 'Two downgraded members crash-loop, and the third is unreachable', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { reach: UNREACHABLE } }),
    rows: 318,
  }),
  buildScenario('downgraded-evacuated', 'Only the recorded count of an evacuated member is too high', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: { m3: 318 },
    row: { m3: { state: 'evacuated' } },
  }),
  buildScenario('downgraded-no-table', 'Every member crash-loops, and the nodes table could not be read', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: null,
  }),
  buildScenario('put-back-while-serving', 'One member is online, and two crash-loop on stale recorded counts', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'crash-looping' }, { m1: { daemon: 'serving' } }),
    rows: { m2: 318, m3: 318 },
  }),
  buildScenario('put-back-one', 'Two members are online, and one crash-loops on its own stale recorded count', {
    members: threeMemberSpecs({ build: '5.0.1' }, { m3: { daemon: 'crash-looping' } }),
    rows: { m3: 318 },
  }),
  buildScenario('not-restarted', 'An online member still runs the newer binary', {
    members: threeMemberSpecs(
      { build: '5.0.1', daemon: 'crash-looping' },
      { m1: { daemon: 'serving', runs: '5.0.2' } },
    ),
    rows: 318,
  }),
  buildScenario('not-restarted-higher', 'An online member was not restarted after its upgrade', {
    members: threeMemberSpecs({ build: '5.0.2' }, { m1: { runs: '5.0.1' } }),
    rows: { m1: 313 },
  }),
  buildScenario('not-restarted-same-count', 'Online members run another build with the same API extension count', {
    members: threeMemberSpecs({ build: '5.0.5' }, { m1: { runs: '5.0.4' }, m2: { runs: '5.0.4' } }),
  }),
  buildScenario('orphan-process', 'An LXD process is running although the unit is inactive', {
    members: threeMemberSpecs(
      {},
      { m2: { daemon: 'stopped', facts: { process: { pid: 77, exe: null, extensions: null } } } },
    ),
  }),
  buildScenario('process-of-another-path', 'The running binary is not part of the snap', {
    members: threeMemberSpecs({ facts: { process: { pid: 1, exe: '/usr/bin/lxd', extensions: 318 } } }),
  }),
  buildScenario('mixed-one-lower', 'One of three members was downgraded and crash-loops', {
    members: threeMemberSpecs(
      { kept: ['5.0.1'] },
      { m3: { build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' } },
    ),
    rows: 318,
  }),
  buildScenario('mixed-one-higher', 'One of three members is newer, and all are online', {
    members: threeMemberSpecs({ build: '5.0.1' }, { m2: { build: '5.0.2' } }),
  }),
  buildScenario('mixed-all-below', 'The binaries differ, and all are older than the recorded version', {
    members: threeMemberSpecs(
      { build: '5.0.1', daemon: 'crash-looping' },
      { m3: { build: '5.0.0', daemon: 'crash-looping' } },
    ),
    rows: 318,
  }),
  buildScenario('mixed-three-builds', 'Three members, three builds', {
    members: threeMemberSpecs(
      { build: '5.0.4' },
      { m1: { build: '5.0.1', daemon: 'crash-looping' }, m2: { build: '5.0.2', daemon: 'waiting' } },
    ),
    rows: 340,
  }),
  buildScenario(
    'mixed-lineages',
    'A member from another release series is online, one is waiting, and one crash-loops',
    {
      members: threeMemberSpecs(
        { build: '5.2' },
        { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } },
      ),
    },
  ),
  buildScenario('mixed-without-names', 'One member is older, and the API extension names could not be read', {
    members: threeMemberSpecs(
      { facts: { binaries: [binary('502')], api: null } },
      { m3: { build: '5.0.1', daemon: 'crash-looping', facts: { binaries: [binary('501', { extensions: 313 })] } } },
    ),
    rows: 318,
  }),
  buildScenario('same-count', 'Two release series with the same API extension count', {
    members: threeMemberSpecs({ build: '5.0.1' }, { m3: { build: '5.2' } }),
  }),
  buildScenario('same-count-release', 'Another build of the same release', {
    members: threeMemberSpecs(
      {},
      {
        m1: {
          facts: {
            snap: buildSnapFacts('5.0.2-0000000', '503'),
            binaries: [binary('503')],
            process: { pid: 1, exe: '/snap/lxd/503/bin/lxd', extensions: 318 },
          },
        },
      },
    ),
  }),
  buildScenario('upgrade-waiting', 'One member was upgraded and is waiting', {
    members: threeMemberSpecs({ build: '5.0.1' }, { m1: { build: '5.0.2', kept: ['5.0.1'], daemon: 'waiting' } }),
  }),
  buildScenario('upgrade-waiting-two', 'Two members were upgraded and are waiting for the third', {
    members: threeMemberSpecs({ build: '5.0.2', daemon: 'waiting' }, { m3: { build: '5.0.1', daemon: 'serving' } }),
  }),
  buildScenario('upgrade-waiting-stopped', 'Two members are waiting for a third that is stopped', {
    members: threeMemberSpecs({ daemon: 'waiting' }, { m3: { daemon: 'stopped' } }),
    rows: { m3: 313 },
    source: 'live',
  }),
  buildScenario('upgrade-waiting-unreachable', 'Two members are waiting for a third that is unreachable', {
    members: threeMemberSpecs({ daemon: 'waiting' }, { m3: { reach: UNREACHABLE } }),
    rows: { m3: 313 },
    source: 'live',
  }),
  buildScenario('upgrade-waiting-and-mixed', 'One member is waiting, and an older one crash-loops', {
    members: threeMemberSpecs(
      { build: '5.0.1' },
      { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } },
    ),
  }),
  buildScenario('upgrade-waiting-schema', 'One member was upgraded to a newer schema and is waiting', {
    members: threeMemberSpecs({ build: '5.21.4' }, { m1: { build: '6.6', daemon: 'waiting' } }),
    databaseSchema: 73,
    row: { m1: { schema: 78 } },
  }),
  buildScenario(
    'latent-skew-below',
    'A manual patch for one older member left the recorded counts of the other two too low',
    {
      members: threeMemberSpecs({}, { m3: { build: '5.0.1' } }),
      rows: 313,
    },
  ),
  buildScenario('latent-skew-above', 'The recorded count of an online member is too high', {
    members: threeMemberSpecs({}),
    rows: { m1: 336 },
  }),
  buildScenario('latent-skew-all', 'The recorded counts of all online members are too low', {
    members: threeMemberSpecs({}),
    rows: 313,
  }),
  buildScenario('self-healing', 'Stale recorded counts on a self-correcting release', {
    members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }),
    rows: 442,
  }),
  buildScenario('self-healing-one', 'An older member on a self-correcting release is waiting', {
    members: threeMemberSpecs({ build: '5.21.5' }, { m3: { build: '5.21.4', daemon: 'waiting' } }),
  }),
  buildScenario('below-the-fix', 'Members were downgraded from a self-correcting release to one without that fix', {
    members: threeMemberSpecs({ build: '5.21.3', daemon: 'crash-looping' }),
    rows: 433,
  }),
  buildScenario(
    'fixed-series',
    'A healthy cluster on a self-correcting release',
    { members: threeMemberSpecs({ build: '5.21.5', kept: ['5.21.4'] }) },
    {
      checks: ['5.21.4', '5.21.3', '6.6', '6.1'],
    },
  ),
  buildScenario(
    'feature-series',
    'A healthy cluster on a feature release',
    { members: threeMemberSpecs({ build: '6.6' }) },
    { checks: ['6.5', '6.4', '6.1', '5.21.5'] },
  ),
  buildScenario(
    'schema-newer',
    'The database has a newer schema than every binary',
    {
      members: threeMemberSpecs({}, { m1: { daemon: 'crash-looping' } }),
      row: { m2: { schema: 61 }, m3: { schema: 61 } },
      databaseSchema: 61,
    },
    { checks: ['5.0.1', '5.0.4'] },
  ),
  buildScenario('schema-newer-known', 'The database has the newer schema of a known release', {
    members: threeMemberSpecs({ build: '5.0.1', daemon: 'stopped' }),
    databaseSchema: 62,
  }),
  buildScenario('schema-newer-from-log', 'Only the log shows that the schema is newer', {
    members: threeMemberSpecs({
      daemon: 'crash-looping',
      facts: { log: [fatal('schema_too_new', "schema version '73' is more recent than expected '60'")] },
    }),
    rows: null,
  }),
  buildScenario('schema-newer-from-captures', 'The log shows a newer schema, and its number was parsed', {
    members: threeMemberSpecs({
      daemon: 'crash-looping',
      facts: { log: [{ ...fatal('schema_too_new', "schema version '73' is more recent"), captures: ['73', '60'] }] },
    }),
    rows: null,
  }),
  buildScenario('schema-inconsistent', 'The schema and the API extension count differ in opposite directions', {
    members: threeMemberSpecs({}, { m3: { build: '5.4', daemon: 'crash-looping' } }),
    databaseSchema: 60,
  }),
  buildScenario('schema-inconsistent-from-log', 'LXD logs that versions are inconsistent', {
    members: threeMemberSpecs(
      {},
      {
        m3: {
          daemon: 'crash-looping',
          facts: { log: [fatal('inconsistent', 'Cluster members have inconsistent versions')] },
        },
      },
    ),
  }),
  buildScenario('local-schema-newer', 'The local database is newer than the binary', {
    members: threeMemberSpecs(
      {},
      {
        m3: {
          daemon: 'crash-looping',
          facts: {
            log: [fatal('schema_too_new_local', "Failed to open local database: schema version '43' is more recent")],
          },
        },
      },
    ),
  }),
  buildScenario(
    'unknown-version',
    'The API extension count of one member is unknown',
    {
      members: threeMemberSpecs(
        {},
        {
          m2: {
            facts: {
              snap: buildSnapFacts('git-1a2b3c4', 'x1', { tracking: null }),
              binaries: [],
              process: null,
              api: null,
            },
          },
        },
      ),
    },
    { checks: ['5.0.2', '5.0.1'] },
  ),
  buildScenario(
    'unknown-version-all',
    'The API extension count of every member is unknown',
    {
      members: threeMemberSpecs({
        facts: {
          snap: buildSnapFacts('git-1a2b3c4', 'x1', { tracking: null }),
          binaries: [],
          process: null,
          api: null,
        },
      }),
    },
    { checks: ['5.0.2'] },
  ),
  buildScenario(
    'count-disputed',
    'The binary has more API extensions than the release table lists',
    {
      members: threeMemberSpecs({ facts: { binaries: [binary('502', { extensions: 340 })] } }),
    },
    { checks: ['5.0.2'] },
  ),
  buildScenario('count-from-table', 'The API extension count is known only from the release table', {
    members: threeMemberSpecs({ daemon: 'stopped', facts: { binaries: [] } }),
  }),
  buildScenario('extension-bump', 'The API extension count is artificially bumped', {
    members: threeMemberSpecs({ facts: { extensionBump: 5 } }),
    rows: 323,
  }),
  buildScenario('leader-sought', 'A daemon is waiting for a leader, and the other members are stopped', {
    members: threeMemberSpecs(
      { daemon: 'stopped' },
      {
        m1: {
          daemon: 'waiting',
          facts: { log: [logLine('connecting_global_db', 'quorum', 'Failed connecting to global database attempt=6')] },
        },
      },
    ),
  }),
  buildScenario(
    'two-architectures',
    'Members have two different architectures',
    {
      members: threeMemberSpecs({ kept: ['5.0.1'] }, { m3: { facts: { architecture: 'aarch64' } } }),
    },
    { checks: ['501', '5.0.1', '5.0.4'] },
  ),
];
