/**
 * Rules for daemons that are offline for a reason other than version skew: stopped, failed in systemd, without units, or
 * crash-looping with another cause. A crash loop whose newest fatal line is "version is behind" is left to the version
 * skew rules.
 */
import { NO_LEADER_TEXT } from '../database/quorum.ts';
import { type Evidence, type Finding, createFinding } from '../../finding/finding.ts';
import type { FailureLine, UnavailableResource } from '../../finding/shared-params.ts';
import type { LogFact } from '../../observation/observation.ts';
import { findFailedRefresh, hasActiveChange, isStoppedByRefresh } from '../packaging/snap-changes.ts';
import { isWrapperError, pickNewestLine, RAFT_ERROR_PATTERNS } from '../facts/log-analysis.ts';
import { countRunningVoters } from '../database/quorum.ts';
import {
  findCurrentFatal,
  findFormerAddress,
  type ReachableMember,
  type DiagnosisContext,
} from '../diagnosis-context.ts';
import {
  findCommonCount,
  getOutageSeverity,
  isClusterOperational,
  listMeasuredMembers,
} from '../versions/version-skew.ts';
import {
  ownRowEvidence,
  getErrorKey,
  unitEvidence,
  getErrorText,
  logEvidence,
  snapEvidence,
  reportIfAny,
} from '../rule-helpers.ts';
import { servesDatabase, isReady } from '../../cluster/liveness.ts';
import { getMemberTime, findSilenceMs, MAX_CLOCK_SKEW_MS } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { groupBy } from '../../common/group-by.ts';
import { isDisabledAtBoot } from '../../cluster/host-state.ts';
import { findKnownProblem } from '../../observation/known-problems.ts';
import { findCircumstances } from './circumstances.ts';

export function daemonRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkStoppedDaemons(context),
    ...checkFailedUnits(context),
    ...checkDisabledAtBoot(context),
    ...checkDisabled(context),
    ...checkUnitsMissing(context),
  ];
}

function hasUnitFailed(node: ReachableMember): boolean {
  return node.facts.unit?.activeState === 'failed';
}

export function isDisabled(node: ReachableMember): boolean {
  const file = node.facts.unit?.unitFileState ?? null;
  return node.facts.snap?.disabled === true || file === 'disabled' || (file?.startsWith('masked') ?? false);
}

/** If the daemon is down, it has only just stopped, or another LXD uses its address. */
function hasRecentHeartbeat({ heartbeat }: ReachableMember): boolean {
  return heartbeat?.isLate === false;
}

/**
 * Returns whether the snap's LXD cannot have sent the member's recent heartbeat: it has no database, or has been stopped
 * for three times `cluster.offline_threshold`. A heartbeat in the future was written to defer healing.
 */
function hasForeignHeartbeat(context: DiagnosisContext, node: ReachableMember): boolean {
  if (!hasRecentHeartbeat(node) || (node.heartbeat?.ageMs ?? 0) < -MAX_CLOCK_SKEW_MS) return false;
  const { log, raft, nodes, unit } = node.facts;
  const last = pickNewestLine(log)?.at ?? null;
  if (last === null) return (raft ?? []).length === 0 && nodes === null;
  // A healthy daemon may log nothing for days, and nothing when it stops.
  const stoppedMs = Math.min(getMemberTime(node.observation) - last, unit?.stateAgeMs ?? getOutageAgeMs(context, node));
  return stoppedMs > 3 * context.offlineThresholdMs;
}

/** Without a record of problems, nothing limits the age. */
function getOutageAgeMs({ observation: { known, endedAt } }: DiagnosisContext, { member }: ReachableMember): number {
  if (known === undefined) return Infinity;
  return endedAt - (findKnownProblem(known, { kind: 'outage', member, subject: null })?.since ?? endedAt);
}

/**
 * Reports members whose service has been down for a long time but that still have fresh heartbeats, so another LXD must
 * be answering.
 */
function reportSecondLxd(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  return reportIfAny(affected, {
    kind: 'running-differs-from-installed',
    says: { of: 'another-package' },
    severity: 'critical',
    evidence: [...affected.map(unitEvidence), ...ownRowEvidence(context, affected)],
  });
}

function checkStoppedDaemons(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(
    (node) =>
      node.phase === 'stopped' &&
      node.facts.install !== 'absent' &&
      !hasUnitFailed(node) &&
      !isDisabled(node) &&
      !isStoppedByRefresh(node),
  );
  const withSecondLxd = affected.filter((node) => hasForeignHeartbeat(context, node));
  return [
    ...reportSecondLxd(context, withSecondLxd),
    ...reportStopped(
      context,
      affected.filter((node) => !withSecondLxd.includes(node)),
    ),
  ];
}

function reportStopped(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  const silences = affected.flatMap((node) => findSilenceMs(node) ?? []);
  const withHeartbeat = affected.filter(hasRecentHeartbeat);
  return reportIfAny(affected, {
    kind: 'daemon-down',
    says: {
      of: 'stopped',
      heard: memberNames(withHeartbeat),
      silentMs: silences.length === affected.length ? Math.min(...silences) : null,
      quorum: countRunningVoters(context),
    },
    severity: getOutageSeverity(context),
    evidence: affected.map(unitEvidence),
  });
}

function checkFailedUnits(context: DiagnosisContext): readonly Finding[] {
  // A stop by hand can leave the unit failed.
  const failed = context.reached.filter((node) => hasUnitFailed(node) && !isDisabled(node));
  return groupBy(failed, getFailureKey).map((group) => reportFailedUnit(context, group));
}

function checkDisabled(context: DiagnosisContext): readonly Finding[] {
  // A reinstalled member is disabled so that the cluster can give it up.
  const members = context.reached.filter((node) => findFormerAddress(context, node) === null);
  const disabled = members.filter((node) => !isReady(node) && isDisabled(node) && !isStoppedByRefresh(node));
  return reportIfAny(disabled, {
    kind: 'unit-failed-or-disabled',
    says: { of: 'switched-off', by: getDisabledComponent(context, disabled) },
    severity: getOutageSeverity(context),
    evidence: disabled.map(unitEvidence),
  });
}

/**
 * Returns whether the LXD snap or its sockets must be re-enabled on these members. Null if the members differ or a
 * unit of the snap is masked. A fence masks a package's sockets, and the command that enables them unmasks them.
 */
function getDisabledComponent(
  { pkg }: DiagnosisContext,
  disabled: readonly ReachableMember[],
): 'snap' | 'sockets' | null {
  if (disabled.every(({ facts }) => facts.snap?.disabled === true)) return 'snap';
  const states = pkg.hasSnapd ? ['disabled'] : ['disabled', 'masked'];
  const areSocketsDisabled = disabled.every(
    ({ facts }) => facts.snap?.disabled !== true && states.includes(facts.unit?.unitFileState ?? ''),
  );
  return areSocketsDisabled ? 'sockets' : null;
}

/** Reports online members whose LXD will not start after a reboot. */
function checkDisabledAtBoot(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => isReady(node) && isDisabledAtBoot(node));
  return reportIfAny(affected, {
    kind: 'unit-failed-or-disabled',
    says: { of: 'not-after-reboot' },
    severity: 'info',
    evidence: affected.map(unitEvidence),
  });
}

/**
 * Returns whether systemd does not know LXD's service or socket. A failed `systemctl` call leaves a failed part, so a
 * unit that is missing without one was not found.
 */
export function lacksUnits({ facts }: ReachableMember): boolean {
  if (facts.install !== 'snap') return false;
  if (facts.unitLoad !== undefined) return [facts.unitLoad.service, facts.unitLoad.socket].includes('not-found');
  return facts.unit === null && !facts.failedParts.some(({ part }) => part === 'unit');
}

/** snapd removes the units of a disabled snap, and briefly those of a snap that it refreshes. */
function checkUnitsMissing(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(
    (node) =>
      lacksUnits(node) && node.facts.snap?.disabled === false && !node.facts.snap.broken && !hasActiveChange(node),
  );
  const [failed] = affected.flatMap((node) => {
    const change = findFailedRefresh(node.facts);
    return change?.error != null && /snap\.lxd\./.test(change.error)
      ? [{ node, id: change.id, text: change.error }]
      : [];
  });
  // snapd wraps the error of systemctl, which comes last, in a list of tasks.
  const said =
    failed === undefined ? null : toSingleLine(failed.text).replace(/^.*exit status \d+: (.*?)\s*\)?$/, '$1');
  return reportIfAny(affected, {
    kind: 'units-missing',
    says: { change: failed?.id ?? null, said },
    severity: getOutageSeverity(context),
    evidence: [
      ...affected.map((node) => snapEvidence(node, { shows: 'no-unit' })),
      ...(failed === undefined ? [] : [snapEvidence(failed.node, { shows: 'quote', text: failed.text })]),
    ],
  });
}

function toFailureLine(context: DiagnosisContext, node: ReachableMember, line: LogFact): FailureLine {
  const tool = line.pattern === 'tool_missing' ? line.captures.find((name) => name !== '') : undefined;
  const pools = listRequiredPools(line).map((name): UnavailableResource => {
    const cause = findPoolError(node, name);
    const said = cause === null ? null : getErrorText(cause);
    return { name, project: null, isErrored: false, said, driver: null, source: null };
  });
  return {
    pattern: line.pattern,
    said: getErrorText(line),
    tool: tool ?? null,
    ...(pools.length === 0 ? {} : { pools }),
    ...(line.frame !== undefined && { frame: line.frame }),
    ...findCircumstances(context, node),
  };
}

/** Some built-in patches need every pool, and LXD before 5.0 always does. "Unvailable" is LXD's own spelling. */
function listRequiredPools(line: LogFact): readonly string[] {
  const match =
    /Una?vailable storage pools: \[([^\]]+)\]|Failed (?:initializing|to initialize|mounting|to mount) storage pool "([^"]+)"/.exec(
      getErrorText(line),
    );
  return (match?.[1] ?? match?.[2])?.split(' ') ?? [];
}

function findPoolError({ facts }: ReachableMember, name: string): LogFact | null {
  return pickNewestLine(facts.log.filter((line) => line.pattern === 'pool_unavailable' && line.captures[0] === name));
}

function getFailureKey(node: ReachableMember): string {
  const line = findCurrentFatal(node);
  return line === null ? '' : getErrorKey(line);
}

/** Reports units that systemd has stopped restarting. The log of the last failed start still gives the cause. */
function reportFailedUnit(context: DiagnosisContext, group: readonly ReachableMember[]): Finding {
  const [first] = group;
  const line = first === undefined ? null : findCurrentFatal(first);
  const cause = first?.facts.isDiskReadOnly === true ? 'elsewhere' : classifyUnitFailure(line);
  // apt's packages have no recovery that changes a version.
  const { hasSnapd, comparesExtensionCount } = context.pkg;
  const isRecoverable = hasSnapd || (comparesExtensionCount && findCommonCount(listMeasuredMembers(context)) !== null);
  const why = cause === 'versions' && !isRecoverable ? 'elsewhere' : cause;
  return createFinding(
    {
      kind: 'unit-failed-or-disabled',
      members: memberNames(group),
      says: {
        of: 'given-up',
        why,
        line: first === undefined || line === null || why === 'unread' ? null : toFailureLine(context, first, line),
      },
    },
    {
      severity: getOutageSeverity(context),
      evidence: group.flatMap((node) => [unitEvidence(node), ...fatalEvidence(node)]),
    },
  );
}

function classifyUnitFailure(line: LogFact | null): 'line' | 'versions' | 'elsewhere' | 'unread' {
  if (line === null || isWrapperError(line)) return 'unread';
  if (RAFT_ERROR_PATTERNS.has(line.pattern)) return 'elsewhere';
  if (!PATTERNS_WITH_OWN_FINDING.has(line.pattern)) return 'line';
  return line.pattern === 'behind_fatal' ? 'versions' : 'elsewhere';
}

/** Fatal log patterns that have a dedicated finding in another rule. */
const PATTERNS_WITH_OWN_FINDING: ReadonlySet<string> = new Set([
  'behind_fatal',
  'schema_too_new',
  'schema_too_new_local',
  'inconsistent',
  'address_mismatch',
]);
/** An abort in the C sources of dqlite or raft, or SQLite's verdict on the global database. */
const ENGINE_DAMAGE = /\bsrc\/[\w/]+\.c:\d+: .*Assertion|(?:global|cluster) database.*disk image is malformed/;

/** Errors that keep dqlite from starting although its files are intact. */
const NOT_DAMAGE =
  /no space left|address already in use|permission denied|read-only file system|too many open files|input\/output error|LZ4/i;

/** The engine's errors point to a member's files only if the same release works on the other members. */
function hasDamagedFiles(
  context: DiagnosisContext,
  { line, version }: ReachableMember & { readonly line: LogFact },
): boolean {
  if (RAFT_ERROR_PATTERNS.has(line.pattern)) return true;
  const worksElsewhere = context.reached.some((other) => servesDatabase(other) && other.version === version);
  return worksElsewhere && ENGINE_DAMAGE.test(line.text) && !NOT_DAMAGE.test(line.text);
}

export function checkOtherFailures(context: DiagnosisContext): readonly Finding[] {
  const failed = context.reached.flatMap((node) => {
    const line = findCurrentFatal(node);
    // On a read-only file system, the error is only that of the daemon's first write.
    return line === null || node.facts.isDiskReadOnly === true ? [] : [{ ...node, line }];
  });
  const raft = failed.filter((node) => hasDamagedFiles(context, node));
  const other = failed.filter((node) => {
    const { line } = node;
    if (node.phase !== 'crash-looping') return false;
    // "LXD failed to start" without a cause is not useful, so such a member is left to the fallback rule in
    // `unexplained.ts`.
    return !isWrapperError(line) && !PATTERNS_WITH_OWN_FINDING.has(line.pattern) && !raft.includes(node);
  });
  return [
    ...reportRaftDamage(context, raft),
    ...groupBy(other, ({ line }) => getErrorKey(line)).flatMap((group) => reportOtherFailure(context, group)),
  ];
}

function reportRaftDamage(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  const errors = new Set(affected.flatMap((node) => findCurrentFatal(node) ?? []).map(getErrorText));
  const isDamage = ![...errors].some((said) => NOT_DAMAGE.test(said));
  const online = context.reached.filter(servesDatabase);
  return reportIfAny(affected, {
    kind: 'raft-damaged',
    says: {
      said: errors.size === 1 ? [...errors].join('') : null,
      majority: isDamage && isClusterOperational(context) ? memberNames(online) : [],
      isFirstNode: affected.some((node) => mayBeFirstNode(context, node)),
      ...(!isDamage && { isIntact: true }),
    },
    severity: 'critical',
    evidence: affected.flatMap(fatalEvidence),
  });
}

function mayBeFirstNode({ reached }: DiagnosisContext, { facts, row }: ReachableMember): boolean {
  const address = facts.clusterAddress ?? row?.address;
  const own = reached.flatMap((node) => node.facts.raft ?? []).find((raftNode) => raftNode.address === address);
  return own === undefined || own.id === 1;
}

function reportOtherFailure(
  context: DiagnosisContext,
  group: readonly (ReachableMember & { readonly line: LogFact })[],
): readonly Finding[] {
  const [first] = group;
  if (first === undefined) return [];
  const isLeaderless = NO_LEADER_TEXT.test(first.line.text) && !context.reached.some(servesDatabase);
  return reportIfAny(group, {
    kind: 'crash-loop-other-cause',
    says: { line: toFailureLine(context, first, first.line), ...(isLeaderless && { isLeaderless }) },
    severity: 'critical',
    evidence: group.flatMap((node) => [...fatalEvidence(node), unitEvidence(node)]),
  });
}

export function fatalEvidence(node: ReachableMember): readonly Evidence[] {
  const line = findCurrentFatal(node);
  if (line === null) return [];
  const causes = listRequiredPools(line).flatMap((name) => findPoolError(node, name) ?? []);
  return [line, ...causes].map((one) => logEvidence(node.member, one));
}
