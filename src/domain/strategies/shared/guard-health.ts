/**
 * Guards about the state of the members: nothing of an earlier attempt lies about, nobody else is changing LXD, the crash loop
 * has the one cause that a patch cures, the database can get a quorum, and there is room for a backup.
 */
import { isSkewFailure, newestFatal } from '../../diagnosis/log.ts';
import type { SnapChange } from '../../observation/observation.ts';
import { guardHealing } from './healing.ts';
import { whereTrue, when, type Reason } from './reasons.ts';
import { inPhase, type PlannerView } from './view.ts';

/** Members' clocks may differ by this, in ms: the statement's deadline and LXD's heartbeats rest on them. */
const MAX_CLOCK_SPREAD_MS = 5_000;
/** Free space wanted, in sizes of the database directory. */
const DISK_FACTOR = 3;
/** One in `Wait` is done and waits for a reboot. */
const SETTLED = new Set(['Done', 'Error', 'Hold', 'Undone', 'Wait']);

export function guardHealth(view: PlannerView): readonly Reason[] {
  return [
    ...guardLeftovers(view),
    ...guardCrashCause(view),
    ...guardChanges(view),
    ...guardQuorum(view),
    ...guardHealing(view),
    ...guardClocks(view),
    ...guardDisk(view),
    ...guardUnread(view),
    ...whereTrue(
      view.reached,
      ({ phase }) => phase === 'unknown',
      'probe-incomplete',
      (members) => ({ of: 'daemon-unclear', members }),
    ),
  ];
}

/** A list that could not be read is not an empty one. */
function guardUnread(view: PlannerView): readonly Reason[] {
  const snaps = view.reached.filter(({ facts }) => facts.install === 'snap');
  return [
    ...whereTrue(
      snaps,
      ({ facts }) => facts.changes === null,
      'probe-incomplete',
      (members) => ({ of: 'changes-unread', members }),
    ),
    ...whereTrue(
      snaps,
      ({ facts }) => facts.instances === null,
      'probe-incomplete',
      (members) => ({ of: 'processes-unread', members }),
    ),
  ];
}

export function guardLeftovers(view: PlannerView): readonly Reason[] {
  return [
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.leftovers === null,
      'probe-incomplete',
      (members) => ({ of: 'patch-unread', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.leftovers !== null && (facts.leftovers.patchGlobal !== null || facts.leftovers.patchLocal),
      'patch-left-over',
      (members) => ({ of: 'patch-there', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.leftovers?.recoveryTarball ?? false,
      'recovery-tarball',
      (members) => ({ of: 'tarball-there', members }),
    ),
  ];
}

/** Any other cause than the version check would outlive the patch, and the restart after it would do harm. */
function guardCrashCause(view: PlannerView): readonly Reason[] {
  return whereTrue(
    inPhase(view, 'crash-looping'),
    ({ facts }) => !isSkewFailure(newestFatal(facts)),
    'crash-loop-other-cause',
    (members) => ({ of: 'not-behind', members }),
  );
}

/** A refresh that hangs because LXD doesn't come up is the symptom, not an obstacle. */
function guardChanges(view: PlannerView): readonly Reason[] {
  const blocked = view.input.diagnosis.findings.find(({ kind }) => kind === 'refresh-blocked-by-lxd')?.members ?? [];
  return whereTrue(
    view.reached,
    ({ member, facts }) => !blocked.includes(member) && (facts.changes ?? []).some(isUnsettled),
    'refresh-in-progress',
    (members) => ({ of: 'snapd-at-work', members }),
  );
}

function isUnsettled(change: SnapChange): boolean {
  return !SETTLED.has(change.status);
}

/** A statement needs a leader: a majority of the voters whose LXD runs, or will be started by the plan. */
function guardQuorum(view: PlannerView): readonly Reason[] {
  const raft = view.reached.find(({ facts }) => facts.raft !== null && facts.raft.length > 0)?.facts.raft ?? null;
  const voters = raft === null ? null : raft.filter(({ role }) => role === 'voter').map(({ address }) => address);
  const able = view.reached.filter(({ facts }) => voters === null || voters.includes(facts.clusterAddress ?? ''));
  const needed = Math.floor((voters?.length ?? view.members.length) / 2) + 1;
  if (able.length < needed) return [{ code: 'quorum-lost', says: { of: 'voters-unreached' } }];
  const down = able.filter(({ phase }) => phase === 'stopped').length;
  const nothingToPatch = view.stale.length === 0;
  return when(nothingToPatch && down < view.reached.length && able.length - down < needed, 'quorum-lost', {
    of: 'voters-stopped',
    stopped: down,
    voters: able.length,
  });
}

function guardClocks(view: PlannerView): readonly Reason[] {
  const offsets = view.reached.map(({ facts }) => facts.clockOffsetMs).filter((offset) => offset !== null);
  // Of none it is minus infinity.
  const spread = Math.max(...offsets) - Math.min(...offsets);
  return when(spread > MAX_CLOCK_SPREAD_MS, 'clock-skew', {
    of: 'clocks',
    spreadMs: spread,
    limitMs: MAX_CLOCK_SPREAD_MS,
  });
}

function guardDisk(view: PlannerView): readonly Reason[] {
  return [
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.disk !== null && facts.disk.freeBytes <= DISK_FACTOR * facts.disk.databaseBytes,
      'disk-low',
      (members) => ({ of: 'disk-low', members, factor: DISK_FACTOR }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.disk === null,
      'probe-incomplete',
      (members) => ({ of: 'disk-unread', members }),
    ),
  ];
}
