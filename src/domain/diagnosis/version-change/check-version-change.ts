/**
 * Predicts whether changing every member to a given LXD version would leave the cluster unable to start. LXD's startup
 * check compares API extension counts and schema versions with those recorded in the cluster database, so these decide
 * the verdict. Other risks (a track change, unreachable members, open findings) make the verdict `unknown`, never
 * `safe`. `unsafe` takes precedence over `unknown`.
 */
import { blocksVersionChange } from '../../finding/finding.ts';
import { memberNames, type MemberName } from '../../common/ids.ts';
import type { ClusterObservation } from '../../observation/observation.ts';
import {
  compareVersions,
  listInstalledSeries,
  parseReleaseVersion,
  type ReleaseTable,
  findTrack,
} from '../../observation/release.ts';
import type { VersionCheckReason } from './version-check-reasons.ts';
import { listTrackedChannels } from '../shared/snap-state.ts';
import { type DiagnosisContext, buildDiagnosisContext } from '../diagnosis-context.ts';
import { getHighestSchema, listMeasuredMembers } from '../shared/version-skew.ts';
import { findFirstFixedRelease, type VersionTarget, resolveVersionTarget } from './version-target.ts';
import type { Diagnosis } from '../types.ts';
import { isPending } from '../../cluster/freshness.ts';

export interface VersionCheckResult {
  /** The requested version or revision, as the user typed it. */
  readonly to: string;
  readonly verdict: 'safe' | 'unsafe' | 'unknown';
  readonly count: number | null;
  readonly schema: number | null;
  /**
   * The first release of the target's series with LXD's downgrade fix (canonical/lxd#15314), which makes members wait
   * on version skew instead of failing. Null if there is none.
   */
  readonly fixedIn: string | null;
  /** The members to change, all in parallel. Empty unless the verdict is `safe`. */
  readonly order: readonly MemberName[];
  readonly reasons: readonly VersionCheckReason[];
}

interface ClassifiedReasons {
  readonly unsafe?: readonly VersionCheckReason[];
  readonly unknown?: readonly VersionCheckReason[];
  readonly notes?: readonly VersionCheckReason[];
}

/**
 * `published` lists the versions in the snap store's channels. It is needed only for a version that is neither in
 * Lockstep's table of LXD releases nor on a member.
 */
export function checkVersionChange(
  observation: ClusterObservation,
  diagnosis: Diagnosis,
  releases: ReleaseTable,
  to: string,
  published: readonly string[] = [],
): VersionCheckResult {
  const context = buildDiagnosisContext(observation, releases);
  const resolved = resolveVersionTarget(context, to);
  if (resolved.kind === 'unknown') {
    const series = listInstalledSeries(context.releases, context.reached);
    const fixed = series.length === 1 ? findFirstFixedRelease(releases, series[0] ?? null) : null;
    const isPublished =
      resolved.reason.of === 'unlisted' &&
      published.some((one) => parseReleaseVersion(one) === parseReleaseVersion(to));
    const classified: readonly ClassifiedReasons[] = isPublished
      ? [
          checkUnmeasuredTarget(context, to.trim()),
          checkClusterState(context, diagnosis),
          { notes: [{ of: 'unmeasured', cluster: context.cluster, to: to.trim() }] },
        ]
      : [{ unknown: [resolved.reason] }];
    return { to, count: null, schema: null, fixedIn: fixed, ...toVerdict(context, classified) };
  }
  const { target } = resolved;
  const classified = [
    checkSchema(context, target),
    checkExtensionCount(context, target, to.trim()),
    checkTrack(context, target),
    checkClusterState(context, diagnosis),
    { notes: target.notes },
  ];
  const { extensions: count, schema, series } = target;
  return { to, count, schema, fixedIn: findFirstFixedRelease(releases, series), ...toVerdict(context, classified) };
}

function toVerdict(
  context: DiagnosisContext,
  parts: readonly ClassifiedReasons[],
): Pick<VersionCheckResult, 'verdict' | 'order' | 'reasons'> {
  const unsafe = parts.flatMap((part) => part.unsafe ?? []);
  const unknown = parts.flatMap((part) => part.unknown ?? []);
  const notes = parts.flatMap((part) => part.notes ?? []);
  const verdict = unsafe.length > 0 ? 'unsafe' : unknown.length > 0 ? 'unknown' : 'safe';
  const order = verdict === 'safe' ? context.members.map((node) => node.member) : [];
  return { verdict, order, reasons: [...unsafe, ...unknown, ...notes] };
}

/**
 * Judges a version whose API extension count is unknown by release order alone: LXD supports any upgrade within a
 * track, and downgrades within an LTS track.
 */
function checkUnmeasuredTarget(context: DiagnosisContext, to: string): ClassifiedReasons {
  const track = findTrack(context.releases, to);
  const [from, ...others] = listInstalledSeries(context.releases, context.reached);
  const recorded = getHighestRecordedCount(context);
  const installed = Math.max(0, ...listMeasuredMembers(context).map((node) => node.installed.extensions));
  if (track === null || from === undefined || others.length > 0 || (recorded ?? 0) > installed) {
    return { unknown: [{ of: 'track-unknown' }] };
  }
  if (recorded === null) return { unknown: [{ of: 'no-record' }] };
  const isDown = context.reached.some(({ version }) => compareVersions(to, version ?? '') < 0);
  if (from !== track.series) {
    const trackChange: VersionCheckReason = { of: 'leaves-track', from, to: track.series, isDown };
    return isDown ? { unsafe: [trackChange] } : { unknown: [trackChange] };
  }
  if (isDown && !(track.lts && track.hasFix === true)) return { unknown: [{ of: 'unlisted' }] };
  const selfRefreshNotes: readonly VersionCheckReason[] = isDown
    ? []
    : [{ of: 'others-follow', channels: listTrackedChannels(context.reached) }];
  return { notes: [{ of: 'same-track', series: from, isDown }, ...selfRefreshNotes] };
}

/**
 * Returns the highest API extension count recorded in the nodes table, ignoring pending rows. Null if there are no such
 * rows.
 */
function getHighestRecordedCount(context: DiagnosisContext): number | null {
  const rows = (context.rows?.rows ?? []).filter((row) => !isPending(row)).map((row) => row.apiExtensions);
  return rows.length === 0 ? null : Math.max(...rows);
}

function checkSchema(context: DiagnosisContext, target: VersionTarget): ClassifiedReasons {
  const recorded = Math.max(
    getHighestSchema(context),
    ...listMeasuredMembers(context).map((node) => node.installed.schema ?? 0),
  );
  const local = Math.max(0, ...context.reached.flatMap((node) => getLocalSchema(node.facts)));
  const { schema, localSchema, extensions } = target;
  if (schema === null) return { unknown: [{ of: 'schema-unread' }] };
  const unsafe: VersionCheckReason[] = [];
  if (recorded > schema) unsafe.push({ of: 'schema-older', present: recorded, known: schema });
  if (localSchema !== null && local > localSchema) {
    unsafe.push({ of: 'local-schema-older', present: local, known: localSchema });
  }
  const highest = getHighestRecordedCount(context);
  if (recorded > 0 && schema > recorded && highest !== null && extensions < highest) {
    unsafe.push({ of: 'inconsistent', schema, extensions, recorded: highest });
  }
  return { unsafe };
}

/**
 * Returns the local schema version of the member's current binary, which is the version that it would have written to
 * the local database.
 */
function getLocalSchema(facts: ClusterObservation['members'][number]['facts']): readonly number[] {
  const revision = facts?.snap?.revision ?? null;
  return (facts?.binaries ?? []).flatMap((one) =>
    one.revision === revision && one.localSchema !== null ? [one.localSchema] : [],
  );
}

function checkExtensionCount(context: DiagnosisContext, target: VersionTarget, to: string): ClassifiedReasons {
  const recorded = getHighestRecordedCount(context);
  if (recorded === null) return { unknown: [{ of: 'no-record' }] };
  const { extensions } = target;
  if (extensions > recorded) {
    const channels = listTrackedChannels(context.reached);
    return {
      notes: [
        { of: 'upgrade', extensions, recorded },
        { of: 'others-follow', channels },
      ],
    };
  }
  if (extensions === recorded) return { notes: [{ of: 'same-count', extensions }] };
  return checkFewerExtensions(context, target, recorded, to);
}

function checkFewerExtensions(
  context: DiagnosisContext,
  target: VersionTarget,
  recorded: number,
  to: string,
): ClassifiedReasons {
  const { extensions, hasFix } = target;
  const names = listLostExtensions(context, target);
  const loss: VersionCheckReason = {
    of: 'loss',
    count: names.length > 0 ? names.length : recorded - extensions,
    names,
  };
  if (hasFix === true) return { notes: [{ of: 'lower-waits', extensions, recorded }, loss] };
  if (hasFix === null) return { unknown: [{ of: 'lower-unclear', extensions, recorded }], notes: [loss] };
  return {
    unsafe: [{ of: 'lower-fails', extensions, recorded }, ...suggestPlannedDowngrade(context, target, to)],
    notes: [loss],
  };
}

/**
 * Suggests a planned downgrade, which changes all members and corrects the recorded counts in one run. This is possible
 * only within an LTS track and only if the target supports the database schema.
 */
function suggestPlannedDowngrade(
  context: DiagnosisContext,
  target: VersionTarget,
  to: string,
): readonly VersionCheckReason[] {
  const isWithinLtsTrack =
    target.lts && listInstalledSeries(context.releases, context.reached).every((series) => series === target.series);
  if (!isWithinLtsTrack || target.schema === null || target.schema < getHighestSchema(context)) return [];
  return [{ of: 'planned-downgrade', cluster: context.cluster, to }];
}

function listLostExtensions(context: DiagnosisContext, target: VersionTarget): readonly string[] {
  const names = listMeasuredMembers(context).map((node) => node.installed.names ?? []);
  const longest = names.find((list) => list.length === Math.max(...names.map((one) => one.length))) ?? [];
  const targetNames = new Set(target.names);
  return target.names.length === 0 ? [] : longest.filter((one) => !targetNames.has(one));
}

/** Checks the release track of the target version. LXD supports downgrades only within one LTS track. */
function checkTrack(context: DiagnosisContext, target: VersionTarget): ClassifiedReasons {
  const present = listInstalledSeries(context.releases, context.reached);
  const highest = getHighestRecordedCount(context);
  const [from, ...others] = present;
  if (target.series === null || from === undefined || others.length > 0) return { unknown: [{ of: 'track-unknown' }] };
  const isDown = highest !== null && target.extensions < highest;
  if (from === target.series) {
    return !isDown || target.lts ? {} : { unknown: [{ of: 'no-lts', series: target.series }] };
  }
  const trackChange: VersionCheckReason = { of: 'leaves-track', from, to: target.series, isDown };
  return isDown ? { unsafe: [trackChange] } : { unknown: [trackChange] };
}

function checkClusterState(context: DiagnosisContext, diagnosis: Diagnosis): ClassifiedReasons {
  const unreachable = context.members.filter((node) => !node.reachable);
  const blockingFindings = diagnosis.findings.filter(blocksVersionChange);
  return {
    unknown: [
      ...(unreachable.length === 0 ? [] : [{ of: 'no-answer', members: memberNames(unreachable) } as const]),
      ...blockingFindings.map((finding) => ({ of: 'to-settle', finding }) as const),
    ],
    notes: context.rows?.source === 'disk' ? [{ of: 'old-copy' }] : [],
  };
}
