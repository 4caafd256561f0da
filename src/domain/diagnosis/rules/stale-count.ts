/**
 * The rules for recorded API extension counts that keep a daemon from starting. Concluding that all binaries agree
 * requires facts from every member, so one unreachable member rules out a stale count. `dead-row-blocks` applies
 * instead, if all reachable members have the same count and every row with a different count belongs to an unreachable
 * member. That finding is about the row, and does not claim that the member is dead.
 */
import { isDown, isOnline, isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { StaleCountParams } from '../../finding/kinds/stale-count.ts';
import type { InstalledBuild } from '../../finding/shared-params.ts';
import type { MemberRow } from '../../observation/observation.ts';
import { type DiagnosisContext, findCurrentFatal } from '../diagnosis-context.ts';
import { isWrapperError } from '../facts/log-analysis.ts';
import {
  binaryEvidence,
  getInstalledBuild,
  getInstalledRelease,
  lineEvidence,
  reportIfAny,
  rowEvidence,
} from '../shared/rule-helpers.ts';
import { listRowsWithNewerSchema } from '../shared/schema-versions.ts';
import { ALL_VERSIONS, hasBuild, onAnyMember, OWN_VERSION, type SourceTable } from '../shared/sources.ts';
import {
  areAllMeasured,
  type CommonCount,
  findCommonCount,
  getEffectiveCount,
  hasNewerSchema,
  isClusterOperational,
  listComparedRows,
  listMeasuredMembers,
  listMissingExtensions,
  listRowsAbove,
  type MeasuredMember,
} from '../shared/version-skew.ts';

/** The members, their common API extension count, and the rows of the nodes table that record a higher count. */
interface StaleRows {
  readonly nodes: readonly MeasuredMember[];
  readonly common: CommonCount;
  readonly above: readonly MemberRow[];
}

function findStaleRows(context: DiagnosisContext): StaleRows | null {
  if (!areAllMeasured(context) || context.rows === null) return null;
  const nodes = listMeasuredMembers(context);
  const common = findCommonCount(nodes);
  if (common === null || hasNewerSchema(context, common.schema)) return null;
  const configured = new Set<string>(context.members.map((one) => one.member));
  const above = listRowsAbove(context, common).filter((row) => configured.has(row.name));
  const blocksStartup = above.some((row) => listComparedRows(context).includes(row));
  return blocksStartup ? { nodes, common, above } : null;
}

export function staleCountRules(context: DiagnosisContext): readonly Finding[] {
  const stale = findStaleRows(context);
  if (stale === null) return checkSelfHealingWhenMixed(context);
  if (stale.nodes.every((node) => node.hasFix === true)) {
    return context.members.some(isReady) ? [] : [reportSelfHealing(context, stale)];
  }
  if (context.members.some(isReady)) return checkStaleCountWhileOnline(context, stale);
  if (!stale.nodes.some(isDown)) return [];
  return [reportStaleCount(context, stale, failsForOtherReason(stale))];
}

/**
 * Returns whether a member's newest failed start has a cause other than version skew, in which case the recorded API
 * extension counts are stale but are not why LXD is down.
 */
function failsForOtherReason({ nodes }: StaleRows): boolean {
  return nodes.some((node) => {
    const line = node.phase === 'crash-looping' ? findCurrentFatal(node) : null;
    return line !== null && !isWrapperError(line) && line.pattern !== 'behind_fatal';
  });
}

/** `isSecondary` means that the log shows a cause other than the stale API extension counts for the current failure. */
function reportStaleCount(context: DiagnosisContext, stale: StaleRows, isSecondary: boolean): Finding {
  const { nodes, above, common } = stale;
  return createFinding(
    {
      kind: 'stale-counter',
      members: memberNames(nodes),
      says: {
        runs: getCommonBuild(stale),
        extensions: common.extensions,
        recorded: listRecordedCounts(above),
        rows: above.length,
        isBesides: isSecondary,
      },
    },
    {
      severity: isSecondary ? 'warning' : 'critical',
      evidence: isSecondary ? [...rowEvidence(context), ...nodes.map(binaryEvidence)] : collectEvidence(context, stale),
      extensionsMissing: listLostExtensions(context, stale),
    },
  );
}

/**
 * Reports stale API extension counts in the nodes table while some members are online. Other members cannot start,
 * because their version check finds a row with a higher count.
 */
function checkStaleCountWhileOnline(context: DiagnosisContext, stale: StaleRows): readonly Finding[] {
  if (!isClusterOperational(context)) return [];
  const { nodes, common, above } = stale;
  const online = nodes.filter(isReady);
  // If a daemon still runs the binary from before the downgrade, its row in the nodes table is correct.
  // `running-differs-from-installed` covers that case.
  if (online.some((node) => getEffectiveCount(node) !== common.extensions)) return [];
  const blocked = nodes.filter(isDown);
  const owners = nodes.filter((node) => !isReady(node) && above.some((row) => row.name === node.member));
  const affected = nodes.filter((node) => blocked.includes(node) || owners.includes(node));
  return reportIfAny(affected, {
    kind: 'stale-counter-while-serving',
    says: {
      serving: memberNames(online),
      extensions: common.extensions,
      recorded: listRecordedCounts(above),
      rows: above.length,
    },
    severity: 'critical',
    evidence: collectEvidence(context, stale),
    extensionsMissing: listLostExtensions(context, stale),
  });
}

function reportSelfHealing(context: DiagnosisContext, stale: StaleRows): Finding {
  const { nodes } = stale;
  const stopped = nodes.filter(({ phase }) => phase === 'stopped');
  return createFinding(
    {
      kind: 'self-healing-version',
      members: memberNames(nodes),
      says: {
        of: 'all',
        runs: getCommonBuild(stale),
        recorded: listRecordedCounts(stale.above),
        stopped: memberNames(stopped),
        isReset: stopped.some(({ facts }) => facts.unit?.activeState === 'failed'),
      },
    },
    {
      severity: 'warning',
      evidence: collectEvidence(context, stale),
    },
  );
}

/**
 * Reports waiting members that have LXD's downgrade fix (canonical/lxd#15314) when the installed binaries differ. These
 * members wait instead of failing.
 */
function checkSelfHealingWhenMixed(context: DiagnosisContext): readonly Finding[] {
  const nodes = listMeasuredMembers(context);
  if (nodes.length < 2 || findCommonCount(nodes) !== null) return [];
  const waiting = nodes.filter((node) => node.phase === 'waiting' && node.hasFix === true);
  return reportIfAny(waiting, {
    kind: 'self-healing-version',
    says: { of: 'some' },
    severity: 'info',
    evidence: waiting.map(binaryEvidence),
  });
}

function collectEvidence(context: DiagnosisContext, stale: StaleRows): readonly Evidence[] {
  const fatal = stale.nodes.filter(isDown).flatMap((node) => lineEvidence(node, findCurrentFatal(node)));
  // Put one failure line first, because cards show only the start of the evidence.
  return [...fatal.slice(0, 1), ...rowEvidence(context), ...stale.nodes.map(binaryEvidence), ...fatal.slice(1)];
}

function getCommonBuild(stale: StaleRows): InstalledBuild {
  const [first] = stale.nodes;
  const releases = new Set(stale.nodes.map(getInstalledRelease));
  return releases.size === 1 ? getInstalledBuild(first) : { release: null, extensions: stale.common.extensions };
}

/** Returns the distinct recorded API extension counts in ascending order. */
function listRecordedCounts(rows: readonly MemberRow[]): readonly number[] {
  return [...new Set(rows.map((row) => row.apiExtensions))].toSorted((a, b) => a - b);
}

function listLostExtensions(context: DiagnosisContext, stale: StaleRows): readonly string[] {
  const highest = Math.max(...stale.above.map((row) => row.apiExtensions));
  return listMissingExtensions(context, stale.nodes[0], highest);
}

export function deadRowRules(context: DiagnosisContext): readonly Finding[] {
  const nodes = listMeasuredMembers(context);
  const common = findCommonCount(nodes);
  const unreachable = context.members.filter((node) => !node.reachable);
  if (common === null || nodes.length !== context.reached.length) return [];
  const differingRows = listComparedRows(context).filter((row) => row.apiExtensions !== common.extensions);
  const owners = unreachable.filter((node) => differingRows.some((row) => row.name === node.member));
  if (owners.length === 0 || differingRows.some((row) => !belongsToAny(row, unreachable))) return [];
  if (nodes.some((node) => getEffectiveCount(node) !== common.extensions)) return [];
  // `row-ahead` reports a row with a newer schema, which Lockstep never changes.
  if (listRowsWithNewerSchema(context).length > 0) return [];
  const isAnyOnline = context.members.some(isReady);
  const blocked = nodes.filter(isDown);
  const isHigher = differingRows.some((row) => row.apiExtensions > common.extensions);
  const canExclude = !isAnyOnline && owners.length === 1;
  return reportIfAny(owners, {
    kind: 'dead-row-blocks',
    says: {
      recorded: differingRows.map((row) => row.apiExtensions),
      extensions: common.extensions,
      held: memberNames(blocked),
      isFatal: isHigher && !nodes.every((node) => node.hasFix === true),
      mayBeGivenUp: canExclude,
      ...(owners.every(({ member }) => context.declaredDead.includes(member)) ? { isDeclaredDead: true } : {}),
    },
    severity: isAnyOnline ? 'warning' : 'critical',
    covers: memberNames([...owners, ...blocked]),
    evidence: [
      ...rowEvidence(context),
      ...nodes.map(binaryEvidence),
      ...blocked.flatMap((node) => lineEvidence(node, findCurrentFatal(node))),
    ],
  });
}

function belongsToAny(row: MemberRow, members: readonly { readonly member: string }[]): boolean {
  return members.some((one) => one.member === row.name);
}

export const STALE_COUNT_SOURCES: SourceTable<StaleCountParams> = {
  'stale-counter': ALL_VERSIONS,
  'stale-counter-while-serving': ALL_VERSIONS,
  'self-healing-version': OWN_VERSION,
  'dead-row-blocks': onAnyMember(isOnline, hasBuild),
};
