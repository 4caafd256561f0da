import { formatShellCommand } from '../../src/text/shell-commands.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';
import { describe, expect, test } from 'vitest';
import type { RefusalCode } from '../../src/domain/finding/refusal-codes.ts';
import type { Strategy } from '../../src/domain/common/strategy-names.ts';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { aSnap, NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import {
  logLine,
  buildObservation,
  FOREIGN_LOCK,
  threeMemberSpecs,
  UNREACHABLE,
} from '../support/observation/observation.ts';
import {
  getPlannedRefusalCodes,
  downgradedAll,
  downgradedOne,
  planAndFormat,
  revertedWhileOnline,
  requirePlan,
  stoppedAll,
} from '../support/decisions/planning.ts';

function onM2(facts: Partial<MemberFacts>): ClusterObservation {
  return downgradedAll({ m2: { facts } });
}

const unmeasuredBinary = {
  revision: '30131',
  path: '/snap/lxd/30131/bin/lxd',
  extensions: null,
  schema: null,
  localSchema: null,
  names: null,
};
const unknownRaftNode = { id: 9, address: '10.0.0.9:8443', name: 'm9', role: 'voter' } as const;
const refreshInProgress = [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }];
const otherTrackSnap = aSnap({ version: '6.1-0f1a2b3', revision: '30200', tracking: '6/stable' });
const twoRunning = { running: [1, 2].map((pid) => ({ pid, name: `c${pid}` })) };
const patchStrategies: readonly (Strategy | null)[] = ['patch-in-place', 'stop-patch-start', null];

/** Each of these cases blocks a patch, whichever patch strategy is requested. */
test.each<[RefusalCode, string, ClusterObservation]>([
  ['member-unreachable', 'a member is unreachable', downgradedAll({ m2: { reach: UNREACHABLE } })],
  ['lxd-missing', 'the lxd snap is missing', onM2({ install: 'absent' })],
  ['not-a-snap', 'LXD is not a snap', onM2({ install: 'not-a-snap' })],
  ['not-clustered', 'a member is not clustered', onM2({ clustered: false })],
  ['probe-incomplete', 'the nodes table could not be read', downgradedAll({}, { rows: null })],
  ['probe-incomplete', 'the check for leftover files failed', onM2({ leftovers: null })],
  ['probe-incomplete', 'free disk space could not be read', onM2({ disk: null })],
  ['own-row-missing', 'a member has no row', downgradedAll({}, { row: { m2: null } })],
  [
    'probe-incomplete',
    'a dump lacks a row although a member is online',
    buildObservation({ members: threeMemberSpecs({}), row: { m2: null }, source: 'disk' }),
  ],
  [
    'inventory-mismatch',
    'the nodes table lists a member that is not configured',
    downgradedAll({}, { row: { m2: { name: 'other' } } }),
  ],
  ['inventory-mismatch', 'raft_nodes lists an unknown node', onM2({ raft: [unknownRaftNode] })],
  ['inventory-mismatch', 'two member names point to the same host', onM2({ clusterAddress: '10.0.0.1:8443' })],
  ['member-pending', 'a member is pending', downgradedAll({}, { row: { m2: { state: 'pending' } } })],
  [
    'unknown-version',
    'the API extension count could not be measured',
    downgradedAll({
      m1: { facts: { binaries: [unmeasuredBinary] } },
      m2: { facts: { binaries: [unmeasuredBinary] } },
      m3: { facts: { binaries: [unmeasuredBinary] } },
    }),
  ],
  ['extension-bump-env', 'the API extension count is artificially bumped', onM2({ extensionBump: 2 })],
  ['held-elsewhere', 'another installation holds the lock', onM2({ marker: FOREIGN_LOCK })],
  ['marker-unreadable', 'a lock file is invalid', onM2({ marker: { kind: 'unreadable' } })],
  ['lxd-debug', 'lxd.debug replaces the binary', onM2({ leftovers: { ...NO_LEFTOVERS, lxdDebug: true } })],
  [
    'mixed-binaries',
    'one member has a different version',
    downgradedAll({ m2: { build: '5.21.3', daemon: 'waiting' } }),
  ],
  [
    'mixed-binaries',
    'one member has a different version with the same count',
    downgradedAll({ m2: { facts: { snap: otherTrackSnap } } }),
  ],
  [
    'running-differs-from-installed',
    'a member still runs the previous binary',
    downgradedAll({ m2: { daemon: 'waiting', runs: '5.21.3' } }),
  ],
  ['schema-newer', 'the database has a newer schema', downgradedAll({}, { databaseSchema: 78 })],
  ['schema-newer', 'a row has a newer schema', downgradedAll({}, { row: { m2: { schema: 78 } } })],
  [
    'schema-inconsistent',
    'a row has more API extensions but an older schema',
    downgradedAll({}, { row: { m2: { schema: 72 } } }),
  ],
  ['crossing-tracks', 'the recorded count exists only in another track', downgradedAll({}, { rows: 420 })],
  [
    'crash-loop-other-cause',
    'the latest fatal error is unrelated',
    onM2({ log: [logLine('patch_apply_failed', 'fatal_refuse', 'failed patch', 1_000)] }),
  ],
  ['refresh-in-progress', 'a refresh is in progress', stoppedAll({ m2: { facts: { changes: refreshInProgress } } })],
  [
    'patch-left-over',
    'a foreign patch file exists',
    onM2({ leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET schema=1' } }),
  ],
  [
    'patch-left-over',
    'a patch file for the local database exists',
    onM2({ leftovers: { ...NO_LEFTOVERS, patchLocal: true } }),
  ],
  [
    'recovery-tarball',
    'a recovery tarball is present',
    onM2({ leftovers: { ...NO_LEFTOVERS, recoveryTarball: true } }),
  ],
  ['clock-skew', 'clocks differ', onM2({ clockOffsetMs: -5_001 })],
  ['disk-low', 'there is not enough disk space for the backup', onM2({ disk: { databaseBytes: 10, freeBytes: 30 } })],
  [
    'self-healing-version',
    'the release corrects its own recorded count',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }), rows: 442 }),
  ],
  [
    'upgrade-waiting',
    'one member is waiting but no member is newer',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: { daemon: 'waiting' } }) }),
  ],
  ['in-step', 'nothing is wrong', buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) })],
  [
    'in-step',
    'LXD is stopped and nothing else is wrong',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }) }),
  ],
  [
    'quorum-lost',
    'two of three members are stopped',
    buildObservation({
      members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }, { m1: { daemon: 'serving' } }),
    }),
  ],
  ['roll-forward', 'a minority of members was downgraded', downgradedOne()],
])('refuses with %s when %s', (code, _name, observation) => {
  for (const strategy of patchStrategies) {
    const planned = planAndFormat(observation, { strategy });
    // If no strategy is requested, the planner may select another one that fixes exactly this problem.
    if (strategy === null && planned.kind === 'plan') {
      expect(['mixed-binaries', 'roll-forward']).toContain(code);
      expect(planned.plan.strategy).toBe('align-revision');
      continue;
    }
    expect(getPlannedRefusalCodes(planned), String(strategy)).toContain(code);
    if (planned.kind === 'refusal') expect(planned.refusal.next).not.toBe('');
  }
});

test('does not infer a track from a count whose schema differs, because distributions build between releases', () => {
  // LXD in Debian 13 has 334 API extensions at schema 60. LXD 5.8 has the same count at schema 67.
  const debian = buildObservation({
    members: threeMemberSpecs({ build: '5.0.2', daemon: 'crash-looping' }),
    rows: 334,
  });
  expect(releaseTable.releases.find(({ extensions }) => extensions === 334)).toMatchObject({ schema: 67 });
  const diagnosis = diagnose(debian, releaseTable);
  expect(requirePlan(planAndFormat(debian, { releases: releaseTable, diagnosis })).strategy).toBe('patch-in-place');
});

test.each<[RefusalCode, string, ClusterObservation, Partial<PlanInput>]>([
  ['nobody-crash-loops', 'all members are stopped', stoppedAll(), { strategy: 'patch-in-place' }],
  [
    'stop-unsafe',
    'one member is stopped and the others crash-loop',
    downgradedAll({ m3: { daemon: 'stopped' } }),
    { strategy: 'patch-in-place' },
  ],
  ['somebody-serves', 'a member is online', revertedWhileOnline(), { strategy: 'patch-in-place' }],
  [
    'stop-unsafe',
    'the stop script cannot handle a crashed daemon',
    onM2({ stopKnowsCrashed: false }),
    { strategy: 'stop-patch-start' },
  ],
  [
    'probe-incomplete',
    'it is unknown whether the stop script can handle a crashed daemon',
    onM2({ stopKnowsCrashed: null }),
    { strategy: 'stop-patch-start' },
  ],
  [
    'confirm-stop',
    'the number of instances was not confirmed',
    revertedWhileOnline({ m1: { facts: { instances: twoRunning } } }),
    { strategy: 'stop-patch-start', instances: 'stop' },
  ],
  [
    'confirm-stop',
    'the wrong number of instances was confirmed',
    revertedWhileOnline({ m1: { facts: { instances: twoRunning } } }),
    { strategy: 'stop-patch-start', instances: 'stop', confirmStop: 3 },
  ],
  [
    'probe-incomplete',
    'the instances could not be counted',
    revertedWhileOnline({ m1: { facts: { instances: null } } }),
    { strategy: 'stop-patch-start', instances: 'stop', confirmStop: 0 },
  ],
  ['strategy-not-available', 'sql-live has no online member to use', downgradedAll(), { strategy: 'sql-live' }],
  [
    'latent-skew',
    'a recorded count does not match the running daemon',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } }), rows: 387 }),
    { strategy: 'patch-in-place' },
  ],
])('refuses the requested strategy with %s when %s', (code, _name, observation, options) => {
  expect(getPlannedRefusalCodes(planAndFormat(observation, options))).toContain(code);
});

describe('the next step of a refusal', () => {
  function getNextStep(observation: ClusterObservation, options: Partial<PlanInput> = {}): string {
    const planned = planAndFormat(observation, options);
    return planned.kind === 'refusal' ? planned.refusal.next : requirePlan(planned).outage;
  }

  function listCommandsByHand(observation: ClusterObservation): string {
    const [{ commands }] = planAndFormat(observation, { strategy: 'patch-in-place' }).raw.remediation;
    return commands.map(({ member, run }) => `${member}$ ${formatShellCommand(run, SNAP_LXD)}`).join('\n');
  }

  test('is the recovery that rolls a downgraded member forward, which the list also has by hand', () => {
    expect(getNextStep(downgradedOne(), { strategy: 'patch-in-place' })).toMatch(/--strategy align-revision$/);
    expect(listCommandsByHand(downgradedOne())).toMatch(/^m3\$ .*snap refresh lxd --no-wait --revision=32455/m);
  });

  test('does not name a revision of the wrong architecture', () => {
    const next = getNextStep(downgradedOne({ m3: { facts: { architecture: 'aarch64' } } }), {
      strategy: 'patch-in-place',
    });
    expect(next).not.toContain('--revision=32455');
    expect(next).toContain('aarch64');
  });

  test('is the safe strategy if the requested one is not safe', () => {
    expect(getNextStep(stoppedAll(), { strategy: 'patch-in-place' })).toContain('--strategy stop-patch-start');
    expect(getNextStep(onM2({ stopKnowsCrashed: false }), { strategy: 'stop-patch-start' })).toContain(
      '--strategy patch-in-place',
    );
    expect(getNextStep(downgradedAll(), { strategy: 'align-revision' })).toContain('--strategy patch-in-place');
  });

  test('is an SQL statement on an online member if recorded counts are wrong and nothing else blocks it', () => {
    const full = { disk: { databaseBytes: 10, freeBytes: 30 } };
    expect(getNextStep(revertedWhileOnline({ m1: { facts: full } }), { strategy: 'sql-live' })).toContain(
      'Free up disk space',
    );
    const next = getNextStep(revertedWhileOnline(), { strategy: 'patch-in-place' });
    expect(next).toMatch(/--strategy sql-live$/);
    expect(listCommandsByHand(revertedWhileOnline())).toContain(
      'api_extensions=387 WHERE schema=73 AND id IN (2,3) AND api_extensions IN (402)',
    );
  });

  test('is to correct the recorded counts before any restart if there is latent skew', () => {
    const patchedDown = buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m3: { build: '5.21.2' } }),
      rows: 387,
    });
    const next = getNextStep(patchedDown, { strategy: 'patch-in-place' });
    expect(next).toContain('--strategy sql-live');
    expect(listCommandsByHand(patchedDown)).toContain(
      'api_extensions=402 WHERE schema=73 AND id IN (1,2) AND api_extensions IN (387)',
    );
  });

  test('is to start the stopped members together if quorum is lost', () => {
    const lost = buildObservation({
      members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }, { m1: { daemon: 'serving' } }),
    });
    expect(getNextStep(lost)).toContain('Start LXD on m2 and m3, all at the same time');
  });
});

test('does not report "nothing to repair" together with a reason that contradicts it', () => {
  const lost = buildObservation({
    members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }, { m1: { daemon: 'serving' } }),
  });
  expect(getPlannedRefusalCodes(planAndFormat(lost))).toEqual(['quorum-lost']);
});

test('reports a leftover patch file on a healthy cluster', () => {
  const facts = { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET schema=1' } };
  const healthy = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m2: { facts } }) });
  expect(getPlannedRefusalCodes(planAndFormat(healthy))).toEqual(['patch-left-over']);
});

test('does not stop online or crash-looping members unless stop-patch-start is requested', () => {
  for (const observation of [revertedWhileOnline(), downgradedAll({ m3: { daemon: 'stopped' } })]) {
    const chosen = planAndFormat(observation);
    expect(chosen.kind === 'plan' ? chosen.plan.strategy : 'refused').not.toBe('stop-patch-start');
    expect(planAndFormat(observation, { strategy: 'stop-patch-start' }).kind).toBe('plan');
  }
});
