/** The hosts under LXD, as far as they decide whether a repair is safe: clocks, disk, LXCFS, and the cluster's own healing. */
import { type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import { newestLine } from './log.ts';
import { CLOCK_LIMIT_MS } from './reach.ts';
import type { ReachedView, Situation } from './situation.ts';
import { isServing } from './skew.ts';
import { apiEvidence, logEvidence, namesOf } from './text.ts';

/** Backup, database and one more copy must fit. */
const DISK_FACTOR = 3;
/** One raft segment is 8 MiB: below a few of them LXD itself stops writing. */
const DISK_FLOOR_BYTES = 64 * 1024 * 1024;
const DISK_CRITICAL_BYTES = 8 * 1024 * 1024;

export function hostRules(situation: Situation): readonly Finding[] {
  return [...clockSkew(situation), ...diskLow(situation), ...lxcfsDead(situation), ...healingOn(situation)];
}

interface Clocked extends ReachedView {
  readonly offsetMs: number;
}

/** Members against each other first: that is what LXD's heartbeats compare. Then all of them against this machine. */
function clockSkew(situation: Situation): readonly Finding[] {
  const clocked = situation.reached.flatMap((view) =>
    view.facts.clockOffsetMs === null ? [] : [{ ...view, offsetMs: view.facts.clockOffsetMs }],
  );
  const among = outliers(clocked);
  if (among.length > 0) return [clockFinding(situation, among, clocked, 'members')];
  const here = clocked.filter((view) => Math.abs(view.offsetMs) > CLOCK_LIMIT_MS);
  if (here.length > 0) return [clockFinding(situation, here, clocked, 'here')];
  return logged(situation);
}

/** Those further than the limit from the middle; with no clear middle, everybody. */
function outliers(clocked: readonly Clocked[]): readonly Clocked[] {
  const offsets = clocked.map((view) => view.offsetMs).toSorted((a, b) => a - b);
  const spread = (offsets.at(-1) ?? 0) - (offsets[0] ?? 0);
  if (spread <= CLOCK_LIMIT_MS) return [];
  const middle = offsets[Math.floor((offsets.length - 1) / 2)] ?? 0;
  const far = clocked.filter((view) => Math.abs(view.offsetMs - middle) > CLOCK_LIMIT_MS);
  return clocked.length === 2 || far.length === 0 ? clocked : far;
}

function clockFinding(
  situation: Situation,
  named: readonly Clocked[],
  all: readonly Clocked[],
  of: 'members' | 'here',
): Finding {
  const offsets = named.map(({ member, offsetMs }) => ({ member, offsetMs }));
  return findingOf(
    { kind: 'clock-skew', members: namesOf(named), says: { of, offsets } },
    {
      severity: 'warning',
      evidence: all.map((view) => ({
        member: view.member,
        source: 'ssh',
        at: view.observation.at,
        says: { shows: 'clock', offsetMs: view.offsetMs },
      })),
      command: commandTo('status', situation.cluster),
    },
  );
}

/** LXD noticed a difference by itself; measured, there is none any more or it could not be measured. */
function logged(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const line = view.facts.clockOffsetMs === null ? newestLine(view.facts, ['time_skew']) : null;
    return line === null ? [] : [{ ...view, line }];
  });
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'clock-skew', members: namesOf(named), says: { of: 'logged' } },
      {
        severity: 'warning',
        evidence: named.map(({ member, line }) => logEvidence(member, line)),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

function diskLow(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const { disk } = view.facts;
    if (disk === null) return [];
    const needed = Math.max(DISK_FACTOR * disk.databaseBytes, DISK_FLOOR_BYTES);
    return disk.freeBytes < needed ? [{ ...view, disk, needed }] : [];
  });
  if (named.length === 0) return [];
  return [
    findingOf(
      {
        kind: 'disk-low',
        members: namesOf(named),
        says: { free: named.map(({ member, disk }) => ({ member, bytes: disk.freeBytes })), factor: DISK_FACTOR },
      },
      {
        severity: named.some((view) => view.disk.freeBytes < DISK_CRITICAL_BYTES) ? 'critical' : 'warning',
        evidence: named.map((view) => ({
          member: view.member,
          source: 'ssh',
          at: view.observation.at,
          says: {
            shows: 'disk',
            databaseBytes: view.disk.databaseBytes,
            freeBytes: view.disk.freeBytes,
            neededBytes: view.needed,
          },
        })),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** Containers that run need their LXCFS; its process was looked for and not found. */
function lxcfsDead(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const { install, lxcfsPid, instances } = view.facts;
    // Instances and LXCFS come from one look at the process table: instances known means that it was looked.
    const count = instances?.running.length ?? 0;
    return install === 'snap' && lxcfsPid === null && count > 0 ? [{ ...view, count }] : [];
  });
  if (named.length === 0) return [];
  return [
    findingOf(
      { kind: 'lxcfs-dead', members: namesOf(named), says: {} },
      {
        severity: 'warning',
        evidence: named.map((view) => apiEvidence(view, { shows: 'no-lxcfs', instances: view.count })),
        command: commandTo('explain', situation.cluster),
      },
    ),
  ];
}

/** Healing takes a crash-looping member for dead and may start its instances a second time elsewhere. */
function healingOn(situation: Situation): readonly Finding[] {
  const [healing] = situation.reached.flatMap((view) => {
    const threshold = view.facts.settings?.healingThresholdS ?? 0;
    return threshold > 0 ? [{ ...view, threshold }] : [];
  });
  const away = situation.members.filter((view) => !isServing(view));
  if (healing === undefined || away.length === 0) return [];
  return [
    findingOf(
      { kind: 'healing-on', members: namesOf(away), says: { thresholdS: healing.threshold } },
      {
        severity: 'warning',
        evidence: [apiEvidence(healing, { shows: 'healing', thresholdS: healing.threshold })],
        command: commandTo('recover', situation.cluster, { 'dry-run': true }),
      },
    ),
  ];
}
