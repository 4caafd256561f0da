/** Scenarios for host problems: clocks, disks, snapd, leftover files, lock files and incomplete probes. */
import type { Scenario } from '../../../support/decisions/golden.ts';
import { logLine, NOW, FOREIGN_LOCK, threeMemberSpecs, UNREACHABLE } from '../../../support/observation/observation.ts';
import { instances, buildScenario, onM2, buildSnapFacts } from './facts.ts';
import { NO_LEFTOVERS } from '../../../support/observation/member-facts.ts';
import { EMPTY_LEFTOVER, LOST_DISK, observeDisks, TWO_DISKS } from '../../../support/observation/split-disks.ts';

function change(status: string, summary = 'Refresh "lxd" snap from "5.0/stable" channel', spawn: string | null = null) {
  return { id: '42', status, summary, spawn };
}

const UNHELD = buildSnapFacts('5.0.2-838e1b2', '502', { held: false });
const HEALING_ON = { settings: { offlineThresholdS: null, healingThresholdS: 30, shutdownTimeoutMin: null } };
const ROW = {
  id: 1,
  name: 'm1',
  address: '10.0.0.1:8443',
  schema: 60,
  apiExtensions: 313,
  heartbeatMs: null,
  state: 'created',
} as const;

export const HOST: readonly Scenario[] = [
  { name: 'disk-elsewhere', about: "An instance's disk is on another member", observation: observeDisks(LOST_DISK) },
  { name: 'disk-twice', about: 'An instance has disks on two members', observation: observeDisks(TWO_DISKS) },
  {
    name: 'disk-left-over',
    about: 'An instance has an empty second volume',
    observation: observeDisks(EMPTY_LEFTOVER),
  },
  buildScenario('clock-ahead', 'One clock is ahead', onM2({ clockOffsetMs: 9_000 })),
  buildScenario('clock-behind', 'One clock is behind', onM2({ clockOffsetMs: -9_000 })),
  buildScenario('clock-hours', 'One clock is hours ahead', onM2({ clockOffsetMs: 7_230_000 })),
  buildScenario('clock-apart', "Two clocks are close to the Lockstep host's clock but too far from each other", {
    members: threeMemberSpecs(
      {},
      { m1: { facts: { clockOffsetMs: 4_000 } }, m2: { facts: { clockOffsetMs: -4_000 } } },
    ),
  }),
  buildScenario('clock-ours', "All clocks differ from the Lockstep host's clock", {
    members: threeMemberSpecs({ facts: { clockOffsetMs: 8_000 } }),
  }),
  buildScenario('clock-limit', 'An offset of five seconds is not clock skew', onM2({ clockOffsetMs: 5_000 })),
  buildScenario(
    'clock-log',
    'LXD logs time skew',
    onM2({ clockOffsetMs: null, log: [logLine('time_skew', 'warn', 'Time skew detected')] }),
  ),
  buildScenario(
    'disk-low',
    'Not enough disk space for a backup',
    onM2({ disk: { databaseBytes: 50_000_000, freeBytes: 149_000_000 } }),
  ),
  buildScenario(
    'disk-enough',
    'Just enough disk space for a backup',
    onM2({ disk: { databaseBytes: 50_000_000, freeBytes: 150_000_000 } }),
  ),
  buildScenario(
    'disk-full',
    'Too little disk space for LXD to run',
    onM2({ disk: { databaseBytes: 1_000_000, freeBytes: 4_000_000 } }),
  ),
  buildScenario('disk-low-two', 'Low disk space on two members', {
    members: threeMemberSpecs(
      { facts: { disk: { databaseBytes: 2_500_000_000, freeBytes: 1_200_000_000 } } },
      { m1: { facts: {} } },
    ),
  }),
  buildScenario('marker-theirs', 'Another installation holds the lock', onM2({ marker: FOREIGN_LOCK })),
  buildScenario('marker-ours', 'This installation holds the lock', onM2({ marker: { ...FOREIGN_LOCK, isOurs: true } })),
  buildScenario('marker-over', 'An expired lock', onM2({ marker: { ...FOREIGN_LOCK, isOver: true } })),
  buildScenario('marker-unreadable', 'An invalid lock file', onM2({ marker: { kind: 'unreadable' } })),
  buildScenario('marker-two', 'Two members are locked', {
    members: threeMemberSpecs({ facts: { marker: FOREIGN_LOCK } }, { m1: { facts: { marker: null } } }),
  }),
  buildScenario('healing-on', 'Automatic healing is on while a member is unreachable', {
    members: threeMemberSpecs({ facts: HEALING_ON }, { m3: { reach: UNREACHABLE } }),
  }),
  buildScenario('healing-on-in-step', 'Automatic healing on a healthy cluster', {
    members: threeMemberSpecs({ facts: HEALING_ON }),
  }),
  buildScenario('refresh-doing', 'A refresh is in progress', onM2({ changes: [change('Doing')] })),
  buildScenario('refresh-doing-two', 'Refreshes are in progress on two members', {
    members: threeMemberSpecs(
      { facts: { changes: [change('Doing'), change('Do', 'Auto-refresh 3 snaps')] } },
      { m1: { facts: {} } },
    ),
  }),
  buildScenario(
    'refresh-done',
    'Refreshes that have finished or belong to another snap',
    onM2({
      changes: [change('Done'), change('Error'), change('Hold'), change('Doing', 'Refresh "core22" snap')],
    }),
  ),
  buildScenario('refresh-blocked', 'A waiting daemon blocks a refresh', {
    members: threeMemberSpecs(
      { build: '5.0.1' },
      { m1: { build: '5.0.2', daemon: 'waiting', facts: { changes: [change('Doing')] } } },
    ),
  }),
  buildScenario('not-held', 'Refreshes are not held', { members: threeMemberSpecs({ facts: { snap: UNHELD } }) }),
  buildScenario('not-held-one', 'Refreshes are not held on one member', onM2({ snap: { ...UNHELD, tracking: null } })),
  buildScenario('not-held-cohort', 'Refreshes are not held, but the members are in a cohort', {
    members: threeMemberSpecs({ facts: { snap: { ...UNHELD, inCohort: true } } }),
  }),
  buildScenario(
    'snap-disabled',
    'The snap is disabled',
    onM2({ snap: buildSnapFacts('5.0.2-838e1b2', '502', { disabled: true }) }, 'stopped'),
  ),
  buildScenario(
    'snap-broken',
    'The snap is broken',
    onM2({ snap: buildSnapFacts('5.0.2-838e1b2', '502', { broken: true }) }, 'stopped'),
  ),
  buildScenario(
    'patch-left',
    'A patch file that Lockstep did not write',
    onM2({ leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE nodes SET api_extensions=313;' } }),
  ),
  buildScenario(
    'patch-left-ours',
    'A patch file from a Lockstep run',
    onM2({
      leftovers: { ...NO_LEFTOVERS, patchGlobal: '-- lockstep rother1\nUPDATE nodes SET api_extensions=387;\n' },
    }),
  ),
  buildScenario('patch-left-empty', 'An empty patch file', onM2({ leftovers: { ...NO_LEFTOVERS, patchGlobal: '' } })),
  buildScenario(
    'patch-left-local',
    'A patch file for the local database',
    onM2({ leftovers: { ...NO_LEFTOVERS, patchLocal: true } }),
  ),
  buildScenario('patch-left-both', 'Patch files for both databases on two members', {
    members: threeMemberSpecs(
      { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'x', patchLocal: true } } },
      { m1: { facts: {} } },
    ),
  }),
  buildScenario(
    'recovery-tarball',
    'A recovery tarball is present',
    onM2({ leftovers: { ...NO_LEFTOVERS, recoveryTarball: true } }),
  ),
  buildScenario(
    'lxd-debug',
    'lxd.debug overrides the snap binary',
    onM2({ leftovers: { ...NO_LEFTOVERS, lxdDebug: true } }),
  ),
  buildScenario('leftovers-unread', 'The check for leftover files failed', onM2({ leftovers: null })),
  buildScenario(
    'table-from-disk',
    'Members are online, and the nodes table comes from a dump',
    { members: threeMemberSpecs({}), source: 'disk' },
    { checks: ['5.0.4'] },
  ),
  buildScenario(
    'tables-differ',
    'Members report different nodes tables',
    onM2({ nodes: { source: 'live', at: 0, rows: [ROW], databaseSchema: 60 } }),
  ),
  buildScenario(
    'no-table',
    'Members are online, and the nodes table could not be read',
    { members: threeMemberSpecs({}), rows: null },
    { checks: ['5.0.4'] },
  ),
  buildScenario(
    'parts-failed',
    'Parts of the probe failed',
    onM2({
      instances: null,
      disk: null,
      changes: null,
      raft: null,
      failedParts: [
        { part: 'instances', reason: 'timed-out', text: '' },
        { part: 'disk', reason: 'command-missing', text: 'df: not found' },
        { part: 'changes', reason: 'unparsable', text: '???' },
        { part: 'raft', reason: 'truncated', text: 'x' },
      ],
    }),
  ),
  buildScenario(
    'parts-missing',
    'Facts are missing, but the probe reported no error',
    onM2({ snap: null, unit: null, binaries: [], process: null, api: null, clustered: null, clusterAddress: null }),
  ),
  buildScenario('many-things', 'Several problems at once', {
    members: threeMemberSpecs(
      {
        build: '5.0.1',
        daemon: 'crash-looping',
        facts: { ...instances(2), snap: buildSnapFacts('5.0.1-9dcf35b', '501', { held: false }) },
      },
      { m2: { facts: { clockOffsetMs: 60_000, disk: { databaseBytes: 10, freeBytes: 10 }, marker: FOREIGN_LOCK } } },
    ),
    rows: 318,
    row: { m3: { heartbeatMs: NOW - 90_000 } },
  }),
];
