/**
 * Rules for a cluster database that records higher API extension counts than any installed binary has: after a
 * downgrade of all members (`stale-counter`), the same while a member is online (`stale-counter-while-serving`), and on
 * releases that recover by themselves (`self-healing-version`). Concluding that all binaries agree requires facts from
 * every member, so one unreachable member rules it out.
 */
import { type Evidence, type Finding, createFinding } from '../../finding/finding.ts';
import type { InstalledBuild } from '../../finding/shared-params.ts';
import { isWrapperError } from '../facts/log-analysis.ts';
import { findCurrentFatal, type DiagnosisContext } from '../diagnosis-context.ts';
import {
  listMissingExtensions,
  areAllMeasured,
  isClusterOperational,
  type CommonCount,
  findCommonCount,
  listComparedRows,
  getEffectiveCount,
  listMeasuredMembers,
  type MeasuredMember,
  listRowsAbove,
  hasNewerSchema,
} from './version-skew.ts';
import {
  binaryEvidence,
  getInstalledBuild,
  getInstalledRelease,
  rowEvidence,
  reportIfAny,
  lineEvidence,
} from '../rule-helpers.ts';
import { isDown, isReady } from '../../cluster/liveness.ts';
import type { MemberRow } from '../../observation/observation.ts';
import { memberNames } from '../../common/ids.ts';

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
