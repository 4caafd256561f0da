/**
 * The rules for members that have different versions installed. API extension counts and schema versions are compared
 * first, then version strings, whose difference LXD's own check cannot detect. Revisions are compared only within an
 * architecture, because snapd numbers them per architecture.
 */
import { isDown, isReady } from '../../cluster/liveness.ts';
import { groupBy, listOutliers } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import type { FindingData } from '../../finding/finding-kinds.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { BuildGroup as BuildGroupParams, MixedVersionsParams } from '../../finding/kinds/mixed-versions.ts';
import { areEquivalentBuilds, compareBuildVersions } from '../../observation/package-version.ts';
import { listInstalledPackages } from '../../observation/packaging.ts';
import { findTrack } from '../../observation/release.ts';
import { type DiagnosisContext, findCurrentFatal, type ReachableMember } from '../diagnosis-context.ts';
import { isReplacedByOtherRelease } from '../facts/installed-binary.ts';
import { findNewestLine, getWaitReason, isSkewFailure, WAITING_FOR_VERSIONS } from '../facts/log-analysis.ts';
import {
  binaryEvidence,
  getInstalledBuild,
  getInstalledRelease,
  lineEvidence,
  rowEvidence,
  runningEvidence,
} from '../shared/rule-helpers.ts';
import { listRemovedMembers } from '../shared/cluster-identity.ts';
import { fatalEvidence } from '../shared/daemon-state.ts';
import { isFromSnapStore, listTrackedChannels } from '../shared/snap-state.ts';
import { ALL_VERSIONS, type SourceTable } from '../shared/sources.ts';
import {
  findCommonCount,
  getEffectiveCount,
  getOutageSeverity,
  isClusterOperational,
  listComparedRows,
  listMeasuredMembers,
  listMissingExtensions,
  type MeasuredMember,
} from '../shared/version-skew.ts';

export function mixedVersionRules(context: DiagnosisContext): readonly Finding[] {
  // The version of a removed member affects no other member, and a refresh there would never finish.
  const removed = memberNames(listRemovedMembers(context));
  const nodes = listMeasuredMembers(context).filter(({ member }) => !removed.includes(member));
  const waiting = listWaitingForUpgrade(context, nodes);
  const mixed = isMixed(nodes);
  if ((mixed || nodes.some(isInstallationUnfinished)) && !context.pkg.hasSnapd)
    return [reportUnfinishedUpgrade(context)];
  const findings: Finding[] = [];
  if (mixed && !isUnfinishedUpgrade(nodes, waiting)) findings.push(reportMixedBinaries(context, nodes));
  if (waiting.length > 0 && context.pkg.hasSnapd) findings.push(reportUpgradeWaiting(context, nodes, waiting));
  if (!mixed) findings.push(...checkSameCountBuilds(context, nodes));
  return findings;
}

function isMixed(nodes: readonly MeasuredMember[]): boolean {
  if (nodes.length < 2) return false;
  const counts = new Set(nodes.map(getEffectiveCount));
  return counts.size > 1 || findCommonCount(nodes) === null;
}

/**
 * Returns the members that are waiting for older members. This is determined from the other members' binaries, then
 * from their rows, and from the waiting member's log if the nodes table is unavailable.
 */
function listWaitingForUpgrade(context: DiagnosisContext, nodes: readonly MeasuredMember[]): readonly MeasuredMember[] {
  return nodes.filter((node) => {
    if (node.phase !== 'waiting') return false;
    const ownCount = getEffectiveCount(node);
    if (nodes.some((other) => getEffectiveCount(other) > ownCount)) return false;
    if (nodes.some((other) => getEffectiveCount(other) < ownCount)) return true;
    if (context.rows === null)
      return findNewestLine(node.facts, ['ahead_wait_old']) !== null && getWaitReason(node.facts) === 'versions';
    const reached = new Set<string>(context.reached.map((one) => one.member));
    return listComparedRows(context).some((row) => reached.has(row.name) && row.apiExtensions < ownCount);
  });
}

/**
 * Returns whether the mix of LXD versions is only an unfinished upgrade: all newer members are waiting and all older
 * members are online.
 */
function isUnfinishedUpgrade(nodes: readonly MeasuredMember[], waiting: readonly MeasuredMember[]): boolean {
  const highest = Math.max(...nodes.map(getEffectiveCount));
  return nodes.every((node) =>
    getEffectiveCount(node) === highest
      ? waiting.includes(node)
      : isReady(node) && getEffectiveCount(node) === node.installed.extensions,
  );
}

function reportMixedBinaries(context: DiagnosisContext, nodes: readonly MeasuredMember[]): Finding {
  const groups = groupByCount(nodes);
  const outliers = findOutliers(nodes, groups);
  const highest = Math.max(...nodes.map(getEffectiveCount));
  const older = nodes.filter((node) => getEffectiveCount(node) < highest);
  const isAnyOffline = nodes.some((node) => !isReady(node));
  const newer = nodes.filter((node) => !older.includes(node));
  const recorded = Math.max(0, ...listComparedRows(context).map((row) => row.apiExtensions));
  return createFinding(
    {
      kind: 'mixed-binaries',
      members: memberNames(outliers),
      says: {
        groups: groups.map(toBuildGroup),
        lower: memberNames(older),
        lowerWait: older.every((node) => node.hasFix === true),
        higher: memberNames(newer),
        recorded: recorded > highest ? recorded : null,
        replaced: memberNames(nodes.filter((node) => getEffectiveCount(node) !== node.installed.extensions)),
        shortest: findMajorityBuild(context, nodes, outliers),
      },
    },
    {
      severity: isAnyOffline ? 'critical' : 'warning',
      covers: memberNames(nodes),
      evidence: collectEvidence(context, nodes),
      extensionsMissing: listMissingExtensions(context, older[0], highest),
    },
  );
}

/**
 * Returns the LXD build of the majority as the target for `outliers`, the members with a different build. Null if no
 * member is online or the outliers are not a minority.
 */
function findMajorityBuild(
  context: DiagnosisContext,
  nodes: readonly MeasuredMember[],
  outliers: readonly MeasuredMember[],
): FindingData<'mixed-binaries'>['says']['shortest'] {
  const rest = nodes.filter((node) => !outliers.includes(node));
  const [target] = rest;
  if (!context.members.some(isReady) || target === undefined || outliers.length >= rest.length) return null;
  const isForward = outliers[0] !== undefined && getEffectiveCount(outliers[0]) < getEffectiveCount(target);
  return { build: getInstalledBuild(target), isForward };
}

function reportUpgradeWaiting(
  context: DiagnosisContext,
  nodes: readonly MeasuredMember[],
  waiting: readonly MeasuredMember[],
): Finding {
  const highest = Math.max(...waiting.map(getEffectiveCount));
  const rest = nodes.filter((node) => !waiting.includes(node));
  const older = rest.filter((node) => getEffectiveCount(node) < highest);
  // A member that already has the new LXD but does not start is failing for an unrelated reason.
  const failing = rest.filter(
    (node) => !older.includes(node) && !isReady(node) && !isSkewFailure(findCurrentFatal(node)),
  );
  if (older.length === 0 && failing.length > 0) return reportWaitingForFailing(context, nodes, waiting, failing);
  if (isOnWrongTrack(context, waiting, older)) return reportWrongTrack(context, nodes, waiting, older);
  const behind = older.length === 0 ? rest : older;
  const refreshing = older.filter(
    (node) => isReady(node) && isFromSnapStore(node) && node.facts.storeClosed === undefined,
  );
  return createFinding(
    {
      kind: 'upgrade-waiting',
      members: memberNames(waiting),
      says: {
        of: 'unfinished',
        ahead: getInstalledBuild(waiting[0]),
        behind: memberNames(behind),
        refreshing: memberNames(refreshing),
        channels: listTrackedChannels(refreshing),
      },
    },
    {
      severity: isClusterOperational(context) && rest.some(isReady) ? 'warning' : 'critical',
      covers: memberNames([...waiting, ...rest]),
      evidence: collectEvidence(context, nodes),
      extensionsMissing: listMissingExtensions(context, older[0], highest),
    },
  );
}

/**
 * Returns whether the waiting members are on a different track than all other members, and the database schema has not
 * been upgraded yet.
 */
function isOnWrongTrack(
  context: DiagnosisContext,
  waiting: readonly MeasuredMember[],
  older: readonly MeasuredMember[],
): boolean {
  const getSeries = (node: MeasuredMember): string | null =>
    node.version === null ? null : (findTrack(context.releases, node.version)?.series ?? null);
  const waitingSeries = new Set(waiting.map(getSeries));
  const [clusterSeries, ...others] = new Set(older.map(getSeries));
  if (
    clusterSeries === undefined ||
    clusterSeries === null ||
    others.length > 0 ||
    waitingSeries.has(clusterSeries) ||
    waitingSeries.has(null)
  )
    return false;
  const schema = context.rows?.databaseSchema ?? null;
  return schema !== null && older.every((node) => (node.installed.schema ?? 0) >= schema);
}

/**
 * Reports waiting members that are on a different snap track than the rest of the cluster. Upgrading the other members
 * is not the fix, because it would convert the database irreversibly.
 */
function reportWrongTrack(
  context: DiagnosisContext,
  nodes: readonly MeasuredMember[],
  waiting: readonly MeasuredMember[],
  older: readonly MeasuredMember[],
): Finding {
  const from = older[0]?.installed.schema ?? null;
  const to = waiting[0]?.installed.schema ?? null;
  return createFinding(
    {
      kind: 'upgrade-waiting',
      members: memberNames(waiting),
      says: {
        of: 'astray',
        ahead: getInstalledBuild(waiting[0]),
        others: memberNames(older),
        home: getInstalledBuild(older[0]),
        schemas: from === to ? null : { from, to },
      },
    },
    {
      severity: isClusterOperational(context) && older.some(isReady) ? 'warning' : 'critical',
      covers: memberNames(nodes),
      evidence: collectEvidence(context, nodes),
    },
  );
}

/**
 * Reports an upgrade that is installed on all members but blocked by a member that fails to start. There is nothing
 * left to refresh.
 */
function reportWaitingForFailing(
  context: DiagnosisContext,
  nodes: readonly MeasuredMember[],
  waiting: readonly MeasuredMember[],
  failing: readonly MeasuredMember[],
): Finding {
  const areStopped = failing.every(({ phase }) => phase === 'stopped');
  return createFinding(
    {
      kind: 'upgrade-waiting',
      members: memberNames(waiting),
      says: { of: 'failing', others: memberNames(failing), areStopped },
    },
    {
      severity: isClusterOperational(context) && nodes.some(isReady) ? 'warning' : 'critical',
      evidence: collectEvidence(context, nodes),
    },
  );
}

function checkSameCountBuilds(context: DiagnosisContext, all: readonly MeasuredMember[]): readonly Finding[] {
  // A version that could not be read does not count as a different version. That has its own finding.
  const nodes = all.filter(({ version }) => version !== null);
  const groups = groupByBuild(nodes);
  if (groups.length < 2) return [];
  const releases = new Set(nodes.map(getInstalledRelease));
  const lists = new Set(
    nodes.flatMap((node) => (node.installed.names === null ? [] : [node.installed.names.join('\n')])),
  );
  const differ = releases.size > 1 || lists.size > 1;
  if (!differ && !context.pkg.hasSnapd && areEquivalentBuilds(nodes)) return [];
  // A member whose version is unread may be the one that breaks a tie.
  const isComplete = nodes.length === context.members.length;
  const outliers = isComplete ? findOutliers(nodes, groups) : nodes.filter((one) => listOutliers(groups).includes(one));
  return [
    createFinding(
      {
        kind: 'same-count-different-version',
        members: memberNames(outliers),
        says: {
          groups: groups.map(toBuildGroup),
          extensions: nodes[0]?.installed.extensions ?? 0,
          differ,
          namesDiffer: lists.size > 1,
        },
      },
      {
        severity: differ ? 'warning' : 'info',
        evidence: nodes.map(binaryEvidence),
      },
    ),
  ];
}

type MemberGroup = readonly MeasuredMember[];

/**
 * Groups members by the API extension count that they present to the cluster (lowest first), the count of their
 * installed binary, and their schema version.
 */
function groupByCount(nodes: readonly MeasuredMember[]): readonly MemberGroup[] {
  return groupBy(
    nodes,
    (node) => `${getEffectiveCount(node)}/${node.installed.extensions}/${node.installed.schema ?? '?'}`,
  ).toSorted((a, b) => getGroupCount(a) - getGroupCount(b));
}

/** Groups members by version string, and also by revision where a version runs on a single architecture. */
function groupByBuild(nodes: readonly MeasuredMember[]): readonly MemberGroup[] {
  const byVersion = groupBy(nodes, (node) => node.version ?? '');
  return byVersion.flatMap((group) => {
    const mixedArchitecture = new Set(group.map((node) => node.architecture)).size > 1;
    return mixedArchitecture ? [group] : groupBy(group, (node) => node.revision ?? '');
  });
}

/**
 * Returns the members outside the largest group. On a tie, the group with the higher API extension count is treated as
 * the largest.
 */
function findOutliers(nodes: MemberGroup, groups: readonly MemberGroup[]): MemberGroup {
  let main: MemberGroup = [];
  for (const group of groups) {
    if (group.length > main.length || (group.length === main.length && getGroupCount(group) >= getGroupCount(main)))
      main = group;
  }
  return nodes.filter((node) => !main.includes(node));
}

function getGroupCount(group: MemberGroup): number {
  return group[0] === undefined ? 0 : getEffectiveCount(group[0]);
}

function toBuildGroup(group: MemberGroup): BuildGroupParams {
  const counts = getGroupCount(group);
  return {
    members: memberNames(group),
    build: getInstalledBuild(group[0]),
    running: counts === group[0]?.installed.extensions ? null : counts,
  };
}

function collectEvidence(context: DiagnosisContext, nodes: readonly MeasuredMember[]): readonly Evidence[] {
  return [
    ...nodes.filter(isDown).flatMap(offlineEvidence),
    ...nodes.map(binaryEvidence),
    ...nodes.filter((node) => getEffectiveCount(node) !== node.installed.extensions).flatMap(runningEvidence),
    ...rowEvidence(context),
  ];
}

function offlineEvidence(node: ReachableMember): readonly Evidence[] {
  const line = node.phase === 'waiting' ? findNewestLine(node.facts, WAITING_FOR_VERSIONS) : findCurrentFatal(node);
  return lineEvidence(node, line);
}

/** Whether apt has left a package unconfigured, or has not restarted the daemon. */
function isInstallationUnfinished({ facts }: MeasuredMember): boolean {
  return facts.package?.isConfigured === false || isReplacedByOtherRelease(facts);
}

/** The binaries decide, because the cluster's own list calls a waiting member operational and the working ones blocked. */
function reportUnfinishedUpgrade(context: DiagnosisContext): Finding {
  const nodes = listMeasuredMembers(context);
  const older = nodes.filter((node) => nodes.some((other) => compareBuilds(node, other) < 0));
  const newer = nodes.filter((node) => !older.includes(node));
  const [newest] = newer;
  const schemasDiffer = new Set(nodes.map(({ installed }) => installed.schema)).size > 1;
  const isMigrated = schemasDiffer && context.rows?.databaseSchema === newest?.installed.schema;
  const affected = older.length > 0 ? older : nodes.filter(isInstallationUnfinished);
  const [pendingVersion] = newer.flatMap(({ facts }) => facts.package?.pendingVersion ?? []);
  return createFinding(
    {
      kind: 'package-upgrade-unfinished',
      members: memberNames(affected),
      says: {
        newer: older.length > 0 ? memberNames(newer) : [],
        version: pendingVersion ?? newest?.version ?? null,
        packages: listInstalledPackages(affected),
        isBlocking: context.pkg.comparesExtensionCount || schemasDiffer,
        waiting: memberNames(newer.filter(({ phase }) => phase === 'waiting')),
        isMigrated,
        dumpOn: schemasDiffer && !isMigrated ? (memberNames(older.filter(isReady))[0] ?? null) : null,
        unconfigured: memberNames(nodes.filter(({ facts }) => facts.package?.isConfigured === false)),
      },
    },
    {
      severity: getOutageSeverity(context),
      covers: memberNames(nodes),
      evidence: [...nodes.map(binaryEvidence), ...nodes.flatMap(fatalEvidence), ...rowEvidence(context)],
    },
  );
}

function compareBuilds(a: MeasuredMember, b: MeasuredMember): number {
  return (
    (a.installed.schema ?? 0) - (b.installed.schema ?? 0) ||
    a.installed.extensions - b.installed.extensions ||
    compareBuildVersions(a, b)
  );
}

export const MIXED_VERSIONS_SOURCES: SourceTable<MixedVersionsParams> = {
  'mixed-binaries': ALL_VERSIONS,
  'same-count-different-version': ALL_VERSIONS,
  'upgrade-waiting': ALL_VERSIONS,
  'package-upgrade-unfinished': ALL_VERSIONS,
};
