/** What snapd may do to LXD: another track, a broken snap, refreshes that nothing holds, or not for long. Its changes are in `changes.ts`. */
import { type Finding, findingOf } from '../finding/finding.ts';
import { fitsChannel, releaseOf, snapTrackOf, trackOf } from '../observation/release.ts';
import { commandTo } from '../finding/remediation.ts';
import { memberNow, type ReachedView, type Situation } from './situation.ts';
import { isServing, known } from './skew.ts';
import { askCommand } from './target.ts';
import { groupBy, namesOf, oneLine, snapEvidence } from './text.ts';

export function snapRules(situation: Situation): readonly Finding[] {
  const differing = channelsDiffer(situation);
  return [
    ...(differing.length > 0 ? differing : channelMismatch(situation)),
    ...broken(situation),
    ...notHeld(situation),
    ...heldForNow(situation),
    ...storeClosed(situation),
  ];
}

/**
 * A serving member that sees a higher row refreshes itself, past any hold, to the head of its channel (LXD's own cluster update, with a
 * random delay of up to 30 s after the next heartbeat). In s.
 */
export const SELF_REFRESH_S = 40;

/** An own build (`x1`) does not: the store does not know it, so nothing refreshes it by itself. */
export function comesFromStore({ facts }: ReachedView): boolean {
  return facts.snap?.revision.startsWith('x') !== true;
}

/** Each once: the members' own text, one line. */
export function channelsOf(views: readonly ReachedView[]): readonly string[] {
  return [...new Set(views.flatMap((view) => view.facts.snap?.tracking ?? []))].map(oneLine);
}

/**
 * The track of the LXD that serves, or that the database was written by: where channels differ, it is the right one, however many members
 * follow another. Null when that can't be told.
 */
function homeTrack(situation: Situation): string | null {
  const serving = known(situation).filter(isServing);
  const schema = situation.rows?.databaseSchema ?? null;
  const home = serving.length > 0 ? serving : known(situation).filter(({ installed }) => installed.schema === schema);
  const series = new Set(
    home.map(({ version }) => (version === null ? null : (trackOf(situation.releases, version)?.series ?? null))),
  );
  return series.size === 1 ? ([...series][0] ?? null) : null;
}

/** Another track than the cluster's: the next refresh, by snapd or by LXD itself, leads away from the others for good. */
function channelsDiffer(situation: Situation): readonly Finding[] {
  const tracked = situation.reached.flatMap((view) => {
    const channel = view.facts.snap?.tracking ?? null;
    return channel === null || (channel.endsWith('…') && !channel.includes('/'))
      ? []
      : [{ ...view, channel, track: channel.split('/')[0] ?? '' }];
  });
  const tracks = [...new Set(tracked.map(({ track }) => track))].map((track) =>
    tracked.filter((view) => view.track === track),
  );
  const [most, second] = tracks.toSorted((a, b) => b.length - a.length);
  if (most === undefined || second === undefined) return [];
  const home = homeTrack(situation);
  const main = tracks.find(([one]) => one?.track === home) ?? (most.length === second.length ? undefined : most);
  if (main === undefined) return [];
  const named = tracked.filter((view) => !main.includes(view));
  const says = { channel: oneLine(named[0]?.channel ?? ''), home: oneLine(main[0]?.channel ?? '') };
  return [
    findingOf(
      { kind: 'channel-differs', members: namesOf(named), says },
      {
        severity: 'warning',
        evidence: tracked.map((view) =>
          snapEvidence(view, { shows: 'tracking', channel: view.channel, held: view.facts.snap?.held === true }),
        ),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** All members serve an LXD of another track than the one that they follow: snapd's next refresh replaces it. */
function channelMismatch(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const [channel, release] = [view.facts.snap?.tracking ?? null, releaseOf(view.version ?? '')];
    if (channel === null || release === null || !comesFromStore(view) || fitsChannel(release, channel)) return [];
    const track = snapTrackOf(situation.releases, release);
    return track === null ? [] : [{ ...view, says: { channel: oneLine(channel), release, track } }];
  });
  const [first] = named;
  if (first === undefined || !situation.members.every(isServing)) return [];
  return [
    findingOf(
      { kind: 'channel-mismatch', members: namesOf(named), says: first.says },
      {
        severity: 'warning',
        evidence: named.map((view) =>
          snapEvidence(view, { shows: 'tracking', channel: view.says.channel, held: view.facts.snap?.held === true }),
        ),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** The timer's service retries for a while if snapd is busy, in ms. */
const OVERDUE_MS = 5 * 60_000;

function storeClosed(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    if (view.facts.storeClosed === undefined) return [];
    const { opensAt } = view.facts.storeClosed;
    return [{ ...view, opensAt, isOverdue: opensAt !== null && memberNow(view.observation) > opensAt + OVERDUE_MS }];
  });
  return groupBy(named, ({ opensAt, isOverdue }) => `${opensAt === null} ${isOverdue}`).map((group) => {
    const deadlines = group.flatMap(({ opensAt }) => opensAt ?? []);
    const isOverdue = group.some((view) => view.isOverdue);
    const says = { opensAt: deadlines.length === 0 ? null : Math.min(...deadlines), isOverdue };
    return findingOf(
      { kind: 'store-closed', members: namesOf(group), says },
      {
        severity: isOverdue ? 'warning' : 'info',
        evidence: group.map((view) => snapEvidence(view, { shows: 'store-closed', access: 'offline' })),
        command: commandTo('status', situation.cluster),
      },
    );
  });
}

function notHeld(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter((view) => view.facts.snap?.held === false);
  if (named.length === 0) return [];
  return [
    findingOf(
      {
        kind: 'auto-refresh-not-held',
        members: namesOf(named),
        says: { of: 'free', allServe: situation.members.every(isServing) },
      },
      {
        severity: 'info',
        evidence: named.map((view) =>
          snapEvidence(view, { shows: 'not-held', channel: view.facts.snap?.tracking ?? null }),
        ),
        command: askCommand(situation),
      },
    ),
  ];
}

/** A hold that ends within this time is no plan for the next days, in ms. */
const SOON_MS = 48 * 3_600_000;

function heldForNow(situation: Situation): readonly Finding[] {
  const named = situation.reached.flatMap((view) => {
    const until = view.facts.snap?.held === true ? (view.facts.snap.heldUntil ?? null) : null;
    return until === null || until - memberNow(view.observation) > SOON_MS ? [] : [{ ...view, until }];
  });
  if (named.length === 0) return [];
  const until = Math.min(...named.map((view) => view.until));
  return [
    findingOf(
      { kind: 'auto-refresh-not-held', members: namesOf(named), says: { of: 'for-now', until } },
      {
        severity: 'info',
        evidence: named.map((view) => snapEvidence(view, { shows: 'held-until', until: view.until })),
        command: askCommand(situation),
      },
    ),
  ];
}

/** snapd can't read the installed revision, mostly since its file is not mounted. */
function broken(situation: Situation): readonly Finding[] {
  const named = situation.reached.filter(({ facts }) => facts.snap?.broken === true);
  if (named.length === 0) return [];
  const revision = named[0]?.facts.snap?.revision ?? '';
  return [
    findingOf(
      { kind: 'unit-failed-or-disabled', members: namesOf(named), says: { of: 'broken', revision } },
      {
        severity: named.every(isServing) ? 'warning' : 'critical',
        evidence: named.map((view) =>
          snapEvidence(view, { shows: 'broken', text: view.facts.snap?.brokenWhy ?? null }),
        ),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}
