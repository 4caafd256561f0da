/**
 * The rules for what snapd may install next: holds, channels and the snap store. `newer-in-channel` has no rule here,
 * because a probe does not ask the snap store: `watch/update-findings.ts` builds it.
 */
import { getMemberTime } from '../../cluster/freshness.ts';
import { isReady } from '../../cluster/liveness.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { SnapUpdatesParams } from '../../finding/kinds/snap-updates.ts';
import { findSnapTrack, findTrack, matchesChannel, parseReleaseVersion } from '../../observation/release.ts';
import { HOUR_MS } from '../../time/units.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { listRetainedBinaries } from '../facts/installed-binary.ts';
import { snapEvidence } from '../shared/rule-helpers.ts';
import { isFromSnapStore } from '../shared/snap-state.ts';
import {
  acrossMembers,
  hasInstallation,
  hasPart,
  INSTALLATION,
  onMember,
  type SourceTable,
} from '../shared/sources.ts';
import { listMeasuredMembers } from '../shared/version-skew.ts';

export function channelRules(context: DiagnosisContext): readonly Finding[] {
  const differing = checkChannelsDiffer(context);
  return differing.length > 0 ? differing : checkChannelMismatch(context);
}

export function autoRefreshRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkRefreshNotHeld(context), ...checkHoldExpiring(context), ...checkSnapStoreBlocked(context)];
}

/**
 * Returns the cluster's track: that of the online members, or else that of the binaries that match the database schema.
 * If channels differ, this track is the correct one even if most members follow another. Null if it cannot be
 * determined.
 */
function findClusterTrack(context: DiagnosisContext): string | null {
  const online = listMeasuredMembers(context).filter(isReady);
  const schema = context.rows?.databaseSchema ?? null;
  const reference =
    online.length > 0 ? online : listMeasuredMembers(context).filter(({ installed }) => installed.schema === schema);
  const series = new Set(
    reference.map(({ version }) => (version === null ? null : (findTrack(context.releases, version)?.series ?? null))),
  );
  return series.size === 1 ? ([...series][0] ?? null) : null;
}

/**
 * Reports members that follow a different track than the cluster. Their next refresh, by snapd or by LXD itself, would
 * irreversibly move them away from the other members.
 */
function checkChannelsDiffer(context: DiagnosisContext): readonly Finding[] {
  const tracked = context.reached.flatMap((node) => {
    const channel = node.facts.snap?.tracking ?? null;
    return channel === null || (channel.endsWith('…') && !channel.includes('/'))
      ? []
      : [{ ...node, channel, track: channel.split('/')[0] ?? '' }];
  });
  const tracks = [...new Set(tracked.map(({ track }) => track))].map((track) =>
    tracked.filter((node) => node.track === track),
  );
  const [largest, secondLargest] = tracks.toSorted((a, b) => b.length - a.length);
  if (largest === undefined || secondLargest === undefined) return [];
  const reference = findClusterTrack(context);
  const main =
    tracks.find(([one]) => one?.track === reference) ?? (largest.length === secondLargest.length ? undefined : largest);
  if (main === undefined) return [];
  const affected = tracked.filter((node) => !main.includes(node));
  const params = { channel: toSingleLine(affected[0]?.channel ?? ''), home: toSingleLine(main[0]?.channel ?? '') };
  return [
    createFinding(
      { kind: 'channel-differs', members: memberNames(affected), says: params },
      {
        severity: 'warning',
        evidence: tracked.map((node) =>
          snapEvidence(node, { shows: 'tracking', channel: node.channel, held: node.facts.snap?.held === true }),
        ),
      },
    ),
  ];
}

/**
 * Reports members whose installed LXD is not from the track that they follow, so that snapd's next refresh would
 * replace it. Applies only while all members are online.
 */
function checkChannelMismatch(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const [channel, release] = [node.facts.snap?.tracking ?? null, parseReleaseVersion(node.version ?? '')];
    if (channel === null || release === null || !isFromSnapStore(node) || matchesChannel(release, channel)) return [];
    const track = findSnapTrack(context.releases, release);
    return track === null ? [] : [{ ...node, says: { channel: toSingleLine(channel), release, track } }];
  });
  const [first] = affected;
  if (first === undefined || !context.members.every(isReady)) return [];
  return [
    createFinding(
      { kind: 'channel-mismatch', members: memberNames(affected), says: first.says },
      {
        severity: 'warning',
        evidence: affected.map((node) =>
          snapEvidence(node, { shows: 'tracking', channel: node.says.channel, held: node.facts.snap?.held === true }),
        ),
      },
    ),
  ];
}

/**
 * Grace period before unblocking snap store access counts as overdue. The systemd timer job that unblocks it retries
 * for a while if snapd is busy.
 */
const UNBLOCK_GRACE_MS = 5 * 60_000;

function checkSnapStoreBlocked(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    if (node.facts.storeClosed === undefined) return [];
    const { opensAt, isKeptByUpgrade = false } = node.facts.storeClosed;
    const isOverdue = opensAt !== null && getMemberTime(node.observation) > opensAt + UNBLOCK_GRACE_MS;
    return [{ ...node, opensAt, isOverdue, isKeptByUpgrade }];
  });
  return groupBy(affected, (node) => `${node.opensAt === null} ${node.isOverdue} ${node.isKeptByUpgrade}`).map(
    (group) => {
      const deadlines = group.flatMap(({ opensAt }) => opensAt ?? []);
      const isOverdue = group.some((node) => node.isOverdue);
      const isKeptByUpgrade = group.some((node) => node.isKeptByUpgrade);
      const opensAt = deadlines.length === 0 ? null : Math.min(...deadlines);
      const params = { opensAt, isOverdue, ...(isKeptByUpgrade && { isKeptByUpgrade }) };
      return createFinding(
        { kind: 'store-closed', members: memberNames(group), says: params },
        {
          severity: isOverdue || isKeptByUpgrade ? 'warning' : 'info',
          evidence: group.map((node) => snapEvidence(node, { shows: 'store-closed', access: 'offline' })),
        },
      );
    },
  );
}

function checkRefreshNotHeld(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.snap?.held === false);
  if (affected.length === 0) return [];
  const allServe = context.members.every(isReady);
  const times = affected.flatMap(({ facts }) => facts.snap?.nextRefreshAt ?? []);
  const at = times.length === 0 ? null : Math.min(...times);
  return [
    createFinding(
      {
        kind: 'auto-refresh-not-held',
        members: memberNames(affected),
        says: isDowngraded(context, affected) ? { of: 'downgraded', allServe, at } : { of: 'free', allServe },
      },
      {
        severity: 'info',
        evidence: affected.map((node) =>
          snapEvidence(node, { shows: 'not-held', channel: node.facts.snap?.tracking ?? null }),
        ),
      },
    ),
  ];
}

/** Whether one of these members retains a newer LXD than any member has installed. */
function isDowngraded({ reached }: DiagnosisContext, members: readonly ReachableMember[]): boolean {
  const newest = Math.max(...reached.map(({ installed }) => installed?.extensions ?? Number.POSITIVE_INFINITY));
  return members
    .filter(isFromSnapStore)
    .some(({ facts }) => listRetainedBinaries(facts).some(({ extensions }) => (extensions ?? 0) > newest));
}

/** A refresh hold that expires within this time is reported, because it does not protect the coming days. */
const HOLD_EXPIRY_WARNING_MS = 48 * HOUR_MS;

function checkHoldExpiring(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const until = node.facts.snap?.held === true ? (node.facts.snap.heldUntil ?? null) : null;
    return until === null || until - getMemberTime(node.observation) > HOLD_EXPIRY_WARNING_MS
      ? []
      : [{ ...node, until }];
  });
  if (affected.length === 0) return [];
  const until = Math.min(...affected.map((node) => node.until));
  return [
    createFinding(
      { kind: 'auto-refresh-not-held', members: memberNames(affected), says: { of: 'for-now', until } },
      {
        severity: 'info',
        evidence: affected.map((node) => snapEvidence(node, { shows: 'held-until', until: node.until })),
      },
    ),
  ];
}

export const SNAP_UPDATES_SOURCES: SourceTable<SnapUpdatesParams> = {
  'auto-refresh-not-held': acrossMembers(hasInstallation),
  'channel-differs': acrossMembers(hasInstallation),
  'channel-mismatch': acrossMembers(hasInstallation),
  'store-closed': onMember(hasInstallation, hasPart('store')),
  'newer-in-channel': INSTALLATION,
};
