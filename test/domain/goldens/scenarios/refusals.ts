/** Scenarios in which the planner must refuse the requested strategy. */
import type { ClusterObservation, MemberFacts } from '../../../../src/domain/observation/observation.ts';
import type { Scenario } from '../../../support/decisions/golden.ts';
import {
  logLine,
  buildObservation,
  FOREIGN_LOCK,
  threeMemberSpecs,
  UNREACHABLE,
} from '../../../support/observation/observation.ts';
import { downgradedAll, downgradedOne, revertedWhileOnline, stoppedAll } from '../../../support/decisions/planning.ts';
import { binary, buildSnapFacts } from './facts.ts';
import { NO_LEFTOVERS, NO_LXD } from '../../../support/observation/member-facts.ts';

const PATCH = { strategy: 'patch-in-place' } as const;
const STOP = { strategy: 'stop-patch-start' } as const;
const ALIGN = { strategy: 'align-revision' } as const;
const LIVE = { strategy: 'sql-live' } as const;
const DOWNGRADE = { strategy: 'planned-downgrade', to: '5.21.2' } as const;

const UNKNOWN_RAFT_NODE = { id: 9, address: '10.0.0.9:8443', name: 'm9', role: 'voter' } as const;
const REFRESH_IN_PROGRESS = [{ id: '8', status: 'Doing', summary: 'Refresh "lxd" snap', spawn: null }];
const UNMEASURED = { extensions: null, schema: null, localSchema: null };

function onM2(name: string, about: string, facts: Partial<MemberFacts>): Scenario {
  return patchScenario(name, about, downgradedAll({ m2: { facts } }));
}

function patchScenario(name: string, about: string, observation: ClusterObservation): Scenario {
  return {
    name: `refused-${name}`,
    about: `All members crash-loop after a downgrade, and ${about}`,
    observation,
    asks: [PATCH, STOP, ALIGN, DOWNGRADE],
  };
}

function liveScenario(name: string, about: string, observation: ClusterObservation): Scenario {
  return {
    name: `refused-live-${name}`,
    about: `One member is online, two crash-loop, and ${about}`,
    observation,
    asks: [LIVE, STOP, ALIGN],
  };
}

export const REFUSALS: readonly Scenario[] = [
  patchScenario('unreachable', 'one member is unreachable', downgradedAll({ m2: { reach: UNREACHABLE } })),
  patchScenario(
    'unreachable-two',
    'two members are unreachable',
    downgradedAll({ m2: { reach: UNREACHABLE }, m3: { reach: { kind: 'sudo-refused', text: 'x' } } }),
  ),
  patchScenario(
    'auth-failed',
    'one member rejects the login',
    downgradedAll({ m2: { reach: { kind: 'auth-failed', text: 'x' } } }),
  ),
  patchScenario(
    'host-key',
    'the host key of one member has changed',
    downgradedAll({ m2: { reach: { kind: 'host-key-refused', reason: 'changed', text: 'x' } } }),
  ),
  patchScenario(
    'garbled',
    'one member returns unexpected output',
    downgradedAll({ m2: { reach: { kind: 'garbled', text: 'x' } } }),
  ),
  onM2('absent', 'one member has no LXD', { ...NO_LXD, install: 'absent' }),
  onM2('not-a-snap', 'LXD is not a snap on one member', { install: 'not-a-snap' }),
  onM2('not-clustered', 'one member is not clustered', { clustered: false }),
  patchScenario('no-table', 'the nodes table could not be read', downgradedAll({}, { rows: null })),
  onM2('leftovers-unread', 'the check for leftover files failed', { leftovers: null }),
  onM2('disk-unread', 'free disk space could not be read', { disk: null }),
  onM2('changes-unread', 'snapd changes could not be read', { changes: null }),
  onM2('raft-unread', 'raft nodes could not be read', { raft: null }),
  onM2('unit-unread', 'the systemd unit could not be read', { unit: null }),
  onM2('clock-unread', 'the clock could not be read', { clockOffsetMs: null }),
  patchScenario('no-row', 'one member has no row in the nodes table', downgradedAll({}, { row: { m2: null } })),
  patchScenario(
    'stranger',
    'the nodes table lists a member that is not configured',
    downgradedAll({}, { row: { m2: { name: 'other' } } }),
  ),
  onM2('raft-stranger', 'a raft node is not configured', { raft: [UNKNOWN_RAFT_NODE] }),
  onM2('same-host', 'two member names point to the same host', { clusterAddress: '10.0.0.1:8443' }),
  onM2('certificate', 'one member belongs to another cluster', { clusterCertificate: 'bad'.padEnd(64, '0') }),
  patchScenario('pending', 'one member is pending', downgradedAll({}, { row: { m2: { state: 'pending' } } })),
  patchScenario(
    'uncounted',
    'no API extension count could be measured',
    downgradedAll(
      Object.fromEntries(
        ['m1', 'm2', 'm3'].map((name) => [name, { facts: { binaries: [binary('30131', UNMEASURED)] } }]),
      ),
    ),
  ),
  onM2('uncounted-one', 'the API extension count of one member could not be measured', {
    binaries: [binary('30131', UNMEASURED)],
  }),
  onM2('marker', 'another installation holds the lock', { marker: FOREIGN_LOCK }),
  onM2('marker-unreadable', 'a lock file is invalid', { marker: { kind: 'unreadable' } }),
  onM2('lxd-debug', 'lxd.debug overrides the snap binary', { leftovers: { ...NO_LEFTOVERS, lxdDebug: true } }),
  onM2('bump', 'the API extension count is artificially bumped', { extensionBump: 2 }),
  patchScenario(
    'mixed',
    'one member has a different version',
    downgradedAll({ m2: { build: '5.21.3', daemon: 'waiting' } }),
  ),
  onM2('same-count', 'one member has a different version with the same API extension count', {
    snap: buildSnapFacts('6.1-0f1a2b3', '30200', { tracking: '6/stable' }),
  }),
  patchScenario(
    'old-process',
    'one member still runs the previous binary',
    downgradedAll({ m2: { daemon: 'waiting', runs: '5.21.3' } }),
  ),
  patchScenario('schema-newer', 'the database has a newer schema', downgradedAll({}, { databaseSchema: 78 })),
  patchScenario('schema-newer-row', 'one row has a newer schema', downgradedAll({}, { row: { m2: { schema: 78 } } })),
  patchScenario(
    'schema-inconsistent',
    'one row has more API extensions but an older schema',
    downgradedAll({}, { row: { m2: { schema: 72 } } }),
  ),
  patchScenario('crossing-tracks', 'the recorded count exists only in another track', downgradedAll({}, { rows: 420 })),
  patchScenario('unknown-count', 'the recorded count matches no release', downgradedAll({}, { rows: 411 })),
  onM2('other-cause', 'the latest fatal error on one member is unrelated', {
    log: [logLine('patch_apply_failed', 'fatal_refuse', 'failed patch', 1_000)],
  }),
  patchScenario(
    'other-cause-all',
    'every member logs an unrelated fatal error',
    downgradedAll(
      Object.fromEntries(
        ['m1', 'm2', 'm3'].map((name) => [
          name,
          { facts: { log: [logLine('schema_too_new_local', 'fatal_refuse', 'x', 1_000)] } },
        ]),
      ),
    ),
  ),
  onM2('raft-damaged', 'the raft log of one member is damaged', {
    log: [logLine('dqlite_start_failed', 'fatal_refuse', 'io: closed segment', 1_000)],
  }),
  {
    name: 'refused-refresh',
    about: 'All members are stopped after a downgrade, and a refresh is in progress',
    observation: stoppedAll({ m2: { facts: { changes: REFRESH_IN_PROGRESS } } }),
    asks: [PATCH, STOP],
  },
  onM2('patch-left', 'a foreign patch file exists', {
    leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET schema=1' },
  }),
  onM2('patch-local', 'a patch file for the local database exists', {
    leftovers: { ...NO_LEFTOVERS, patchLocal: true },
  }),
  onM2('recovery', 'a recovery tarball is present', { leftovers: { ...NO_LEFTOVERS, recoveryTarball: true } }),
  onM2('clock', 'the clocks differ', { clockOffsetMs: -5_001 }),
  onM2('disk', 'there is not enough disk space for the backup', { disk: { databaseBytes: 10, freeBytes: 30 } }),
  onM2('stop-unsafe', 'the stop script cannot handle a crashed daemon', { stopKnowsCrashed: false }),
  onM2('stop-unknown', 'it is unknown whether the stop script can handle a crashed daemon', { stopKnowsCrashed: null }),
  {
    name: 'refused-self-healing',
    about: 'This LXD release corrects its own recorded count',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.4', daemon: 'waiting' }), rows: 442 }),
    asks: [PATCH, STOP],
  },
  {
    name: 'refused-waiting',
    about: 'One member is waiting, but no member is newer',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m1: { daemon: 'waiting' } }) }),
    asks: [PATCH, STOP],
  },
  {
    name: 'refused-waits-crashing',
    about: 'Two members are waiting, and one crash-loops',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2', daemon: 'crash-looping' },
        { m1: { build: '5.21.3', daemon: 'waiting' }, m2: { build: '5.21.3', daemon: 'waiting' } },
      ),
      rows: 402,
    }),
    asks: [PATCH, STOP, ALIGN],
  },
  {
    name: 'refused-in-step',
    about: 'Nothing is wrong',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
    asks: [PATCH, STOP, ALIGN, LIVE],
  },
  {
    name: 'refused-in-step-disk',
    about: 'Versions are consistent, and a disk is full',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2' },
        { m2: { facts: { disk: { databaseBytes: 20_000_000, freeBytes: 1_000_000 } } } },
      ),
    }),
    asks: [PATCH],
  },
  {
    name: 'refused-in-step-patch',
    about: 'Versions are consistent, and a patch file was left behind',
    observation: buildObservation({
      members: threeMemberSpecs(
        { build: '5.21.2' },
        { m2: { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET schema=1' } } } },
      ),
    }),
    asks: [PATCH],
  },
  {
    name: 'refused-stopped',
    about: 'LXD is stopped, and nothing else is wrong',
    observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }) }),
    asks: [PATCH, STOP],
  },
  {
    name: 'refused-quorum',
    about: 'Two of three members are stopped',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.21.2', daemon: 'stopped' }, { m1: { daemon: 'serving' } }),
    }),
    asks: [PATCH, STOP],
  },
  {
    name: 'refused-track',
    about: 'The members follow different tracks',
    observation: buildObservation({
      members: threeMemberSpecs({ build: '5.0.2' }, { m1: { build: '5.21.2', daemon: 'waiting' } }),
    }),
    asks: [ALIGN],
  },
  {
    name: 'refused-roll-forward',
    about: 'One member was downgraded, and another installation holds the lock',
    observation: downgradedOne({ m2: { facts: { marker: FOREIGN_LOCK } } }),
    asks: [PATCH, ALIGN, LIVE],
  },
  liveScenario(
    'disk',
    'the online member is low on disk space',
    revertedWhileOnline({ m1: { facts: { disk: { databaseBytes: 10, freeBytes: 30 } } } }),
  ),
  liveScenario(
    'uncounted',
    'the instances on the online member could not be counted',
    revertedWhileOnline({ m1: { facts: { instances: null } } }),
  ),
  liveScenario('unreachable', 'one member is unreachable', revertedWhileOnline({ m3: { reach: UNREACHABLE } })),
  liveScenario(
    'marker',
    'another installation holds the lock',
    revertedWhileOnline({ m2: { facts: { marker: FOREIGN_LOCK } } }),
  ),
  liveScenario(
    'pending',
    'a member is pending',
    buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }),
      rows: { m1: 387 },
      row: { m3: { state: 'pending' } },
    }),
  ),
  liveScenario(
    'old-process',
    'a running process is older than the installed binary',
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m2: { runs: '5.21.2' } }), rows: { m1: 387 } }),
  ),
];
