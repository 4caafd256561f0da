/** Binaries and rows that do not fit each other. */
import type { Scenario } from '../../../support/golden.ts';
import { logLine, three, UNREACHABLE } from '../../../support/observation.ts';
import { binary, fatal, of, snapOf } from './facts.ts';

const LOOPING_BELOW = { build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' } as const;

export const VERSIONS: readonly Scenario[] = [
  of(
    'in-step',
    'A healthy cluster',
    { members: three({ kept: ['5.0.1'] }) },
    {
      checks: ['5.0.4', '5.0.2', '5.0.1', '501', '5.4', '5.21.3', '999', '5.0.99', 'latest; rm -rf /', ''],
    },
  ),
  of('in-step-one-member', 'The only member is healthy', { members: [{ name: 'm1' }] }),
  of('in-step-no-member', 'No member is configured', { members: [] }),
  of('in-step-two-builds', 'Members are online with two builds that have the same API extension count', {
    members: three({ build: '5.0.4' }, { m1: { build: '5.0.5' } }),
  }),
  of(
    'downgraded-all',
    'Every member was downgraded and crash-loops',
    { members: three(LOOPING_BELOW), rows: 318 },
    {
      checks: ['5.0.2', '5.0.1', '502'],
    },
  ),
  of('downgraded-all-failed', 'Every member was downgraded, and its systemd unit has failed', {
    members: three({ build: '5.0.1', daemon: 'failed' }),
    rows: 318,
  }),
  of('downgraded-all-stopped', 'Every member was downgraded and is stopped', {
    members: three({ build: '5.0.1', daemon: 'stopped' }),
    rows: 318,
  }),
  of('downgraded-one-row', 'Only one recorded count is too high', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: { m2: 318 },
  }),
  of('downgraded-several-counts', 'The recorded counts are too high and differ from each other', {
    members: three({ build: '5.21.2', daemon: 'crash-looping' }),
    rows: { m1: 402, m2: 433, m3: 402 },
  }),
  of('downgraded-unknown-member', 'Two downgraded members crash-loop, and the third is unreachable', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { reach: UNREACHABLE } }),
    rows: 318,
  }),
  of('downgraded-evacuated', 'Only the recorded count of an evacuated member is too high', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: { m3: 318 },
    row: { m3: { state: 'evacuated' } },
  }),
  of('downgraded-no-table', 'Every member crash-loops, and the nodes table could not be read', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }),
    rows: null,
  }),
  of('put-back-while-serving', 'One member is online, and two crash-loop on stale recorded counts', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }, { m1: { daemon: 'serving' } }),
    rows: { m2: 318, m3: 318 },
  }),
  of('put-back-one', 'Two members are online, and one crash-loops on its own stale recorded count', {
    members: three({ build: '5.0.1' }, { m3: { daemon: 'crash-looping' } }),
    rows: { m3: 318 },
  }),
  of('not-restarted', 'An online member still runs the newer binary', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }, { m1: { daemon: 'serving', runs: '5.0.2' } }),
    rows: 318,
  }),
  of('not-restarted-higher', 'An online member was not restarted after its upgrade', {
    members: three({ build: '5.0.2' }, { m1: { runs: '5.0.1' } }),
    rows: { m1: 313 },
  }),
  of('not-restarted-same-count', 'Online members run another build with the same API extension count', {
    members: three({ build: '5.0.5' }, { m1: { runs: '5.0.4' }, m2: { runs: '5.0.4' } }),
  }),
  of('orphan-process', 'An LXD process is running although the unit is inactive', {
    members: three({}, { m2: { daemon: 'stopped', facts: { process: { pid: 77, exe: null, extensions: null } } } }),
  }),
  of('process-of-another-path', 'The running binary is not part of the snap', {
    members: three({ facts: { process: { pid: 1, exe: '/usr/bin/lxd', extensions: 318 } } }),
  }),
  of('mixed-one-lower', 'One of three members was downgraded and crash-loops', {
    members: three({ kept: ['5.0.1'] }, { m3: { build: '5.0.1', kept: ['5.0.2'], daemon: 'crash-looping' } }),
    rows: 318,
  }),
  of('mixed-one-higher', 'One of three members is newer, and all are online', {
    members: three({ build: '5.0.1' }, { m2: { build: '5.0.2' } }),
  }),
  of('mixed-all-below', 'The binaries differ, and all are older than the recorded version', {
    members: three({ build: '5.0.1', daemon: 'crash-looping' }, { m3: { build: '5.0.0', daemon: 'crash-looping' } }),
    rows: 318,
  }),
  of('mixed-three-builds', 'Three members, three builds', {
    members: three(
      { build: '5.0.4' },
      { m1: { build: '5.0.1', daemon: 'crash-looping' }, m2: { build: '5.0.2', daemon: 'waiting' } },
    ),
    rows: 340,
  }),
  of('mixed-lineages', 'A member from another release series is online, one is waiting, and one crash-loops', {
    members: three({ build: '5.2' }, { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } }),
  }),
  of('mixed-without-names', 'One member is older, and the API extension names could not be read', {
    members: three(
      { facts: { binaries: [binary('502')], api: null } },
      { m3: { build: '5.0.1', daemon: 'crash-looping', facts: { binaries: [binary('501', { extensions: 313 })] } } },
    ),
    rows: 318,
  }),
  of('same-count', 'Two release series with the same API extension count', {
    members: three({ build: '5.0.1' }, { m3: { build: '5.2' } }),
  }),
  of('same-count-release', 'Another build of the same release', {
    members: three(
      {},
      {
        m1: {
          facts: {
            snap: snapOf('5.0.2-0000000', '503'),
            binaries: [binary('503')],
            process: { pid: 1, exe: '/snap/lxd/503/bin/lxd', extensions: 318 },
          },
        },
      },
    ),
  }),
  of('upgrade-waiting', 'One member was upgraded and is waiting', {
    members: three({ build: '5.0.1' }, { m1: { build: '5.0.2', kept: ['5.0.1'], daemon: 'waiting' } }),
  }),
  of('upgrade-waiting-two', 'Two members were upgraded and are waiting for the third', {
    members: three({ build: '5.0.2', daemon: 'waiting' }, { m3: { build: '5.0.1', daemon: 'serving' } }),
  }),
  of('upgrade-waiting-stopped', 'Two members are waiting for a third that is stopped', {
    members: three({ daemon: 'waiting' }, { m3: { daemon: 'stopped' } }),
    rows: { m3: 313 },
    source: 'live',
  }),
  of('upgrade-waiting-unreachable', 'Two members are waiting for a third that is unreachable', {
    members: three({ daemon: 'waiting' }, { m3: { reach: UNREACHABLE } }),
    rows: { m3: 313 },
    source: 'live',
  }),
  of('upgrade-waiting-and-mixed', 'One member is waiting, and an older one crash-loops', {
    members: three({ build: '5.0.1' }, { m1: { build: '5.0.2', daemon: 'waiting' }, m2: { daemon: 'crash-looping' } }),
  }),
  of('upgrade-waiting-schema', 'One member was upgraded to a newer schema and is waiting', {
    members: three({ build: '5.21.4' }, { m1: { build: '6.6', daemon: 'waiting' } }),
    databaseSchema: 73,
    row: { m1: { schema: 78 } },
  }),
  of('latent-skew-below', 'A manual patch for one older member left the recorded counts of the other two too low', {
    members: three({}, { m3: { build: '5.0.1' } }),
    rows: 313,
  }),
  of('latent-skew-above', 'The recorded count of an online member is too high', {
    members: three({}),
    rows: { m1: 336 },
  }),
  of('latent-skew-all', 'The recorded counts of all online members are too low', { members: three({}), rows: 313 }),
  of('self-healing', 'Stale recorded counts on a self-correcting release', {
    members: three({ build: '5.21.4', daemon: 'waiting' }),
    rows: 442,
  }),
  of('self-healing-one', 'An older member on a self-correcting release is waiting', {
    members: three({ build: '5.21.5' }, { m3: { build: '5.21.4', daemon: 'waiting' } }),
  }),
  of('below-the-fix', 'Members were downgraded from a self-correcting release to one without that fix', {
    members: three({ build: '5.21.3', daemon: 'crash-looping' }),
    rows: 433,
  }),
  of(
    'fixed-series',
    'A healthy cluster on a self-correcting release',
    { members: three({ build: '5.21.5', kept: ['5.21.4'] }) },
    {
      checks: ['5.21.4', '5.21.3', '6.6', '6.1'],
    },
  ),
  of(
    'feature-series',
    'A healthy cluster on a feature release',
    { members: three({ build: '6.6' }) },
    { checks: ['6.5', '6.4', '6.1', '5.21.5'] },
  ),
  of(
    'schema-newer',
    'The database has a newer schema than every binary',
    {
      members: three({}, { m1: { daemon: 'crash-looping' } }),
      row: { m2: { schema: 61 }, m3: { schema: 61 } },
      databaseSchema: 61,
    },
    { checks: ['5.0.1', '5.0.4'] },
  ),
  of('schema-newer-known', 'The database has the newer schema of a known release', {
    members: three({ build: '5.0.1', daemon: 'stopped' }),
    databaseSchema: 62,
  }),
  of('schema-newer-from-log', 'Only the log shows that the schema is newer', {
    members: three({
      daemon: 'crash-looping',
      facts: { log: [fatal('schema_too_new', "schema version '73' is more recent than expected '60'")] },
    }),
    rows: null,
  }),
  of('schema-newer-from-captures', 'The log shows a newer schema, and its number was parsed', {
    members: three({
      daemon: 'crash-looping',
      facts: { log: [{ ...fatal('schema_too_new', "schema version '73' is more recent"), captures: ['73', '60'] }] },
    }),
    rows: null,
  }),
  of('schema-inconsistent', 'The schema and the API extension count differ in opposite directions', {
    members: three({}, { m3: { build: '5.4', daemon: 'crash-looping' } }),
    databaseSchema: 60,
  }),
  of('schema-inconsistent-from-log', 'LXD logs that versions are inconsistent', {
    members: three(
      {},
      {
        m3: {
          daemon: 'crash-looping',
          facts: { log: [fatal('inconsistent', 'Cluster members have inconsistent versions')] },
        },
      },
    ),
  }),
  of('local-schema-newer', 'The local database is newer than the binary', {
    members: three(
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
  of(
    'unknown-version',
    'The API extension count of one member is unknown',
    {
      members: three(
        {},
        {
          m2: {
            facts: { snap: snapOf('git-1a2b3c4', 'x1', { tracking: null }), binaries: [], process: null, api: null },
          },
        },
      ),
    },
    { checks: ['5.0.2', '5.0.1'] },
  ),
  of(
    'unknown-version-all',
    'The API extension count of every member is unknown',
    {
      members: three({
        facts: { snap: snapOf('git-1a2b3c4', 'x1', { tracking: null }), binaries: [], process: null, api: null },
      }),
    },
    { checks: ['5.0.2'] },
  ),
  of(
    'count-disputed',
    'The binary has more API extensions than the release table lists',
    {
      members: three({ facts: { binaries: [binary('502', { extensions: 340 })] } }),
    },
    { checks: ['5.0.2'] },
  ),
  of('count-from-table', 'The API extension count is known only from the release table', {
    members: three({ daemon: 'stopped', facts: { binaries: [] } }),
  }),
  of('extension-bump', 'The API extension count is artificially bumped', {
    members: three({ facts: { extensionBump: 5 } }),
    rows: 323,
  }),
  of('leader-sought', 'A daemon is waiting for a leader, and the other members are stopped', {
    members: three(
      { daemon: 'stopped' },
      {
        m1: {
          daemon: 'waiting',
          facts: { log: [logLine('connecting_global_db', 'quorum', 'Failed connecting to global database attempt=6')] },
        },
      },
    ),
  }),
  of(
    'two-architectures',
    'Members have two different architectures',
    {
      members: three({ kept: ['5.0.1'] }, { m3: { facts: { architecture: 'aarch64' } } }),
    },
    { checks: ['501', '5.0.1', '5.0.4'] },
  ),
];
