/**
 * Rules for daemons that are offline for a reason other than version skew: stopped, failed in systemd, unresponsive, or
 * crash-looping with another cause. A crash loop whose newest fatal line is "version is behind" is left to the version
 * skew rules.
 */
import { type Evidence, type Finding, createFinding } from '../finding/finding.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import { isUnprivileged } from './member-program.ts';
import type { LogFact } from '../observation/observation.ts';
import { isStoppedByRefresh } from './snap-changes.ts';
import { isWrapperError, pickNewestLine } from './log-analysis.ts';
import { getHeartbeatAgeMs, getOfflineThresholdMs } from './connectivity.ts';
import { findCurrentFatal, getMemberTime, type ReachableMember, type DiagnosisContext } from './diagnosis-context.ts';
import { isClusterOperational, isMemberOnline } from './version-skew.ts';
import {
  getErrorKey,
  toFailureLine,
  getErrorText,
  groupBy,
  logEvidence,
  memberNames,
  rowEvidence,
  snapEvidence,
} from './rule-helpers.ts';

export function daemonRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkStoppedDaemons(context),
    ...checkUnitState(context),
    ...checkUnresponsiveSocket(context),
    ...checkOtherFailures(context),
  ];
}

export function unitEvidence(node: ReachableMember): Evidence {
  const { unit, stateFile, ready } = node.facts;
  return snapEvidence(node, {
    shows: 'unit',
    active: unit?.activeState ?? null,
    sub: unit?.subState ?? null,
    result: unit?.result ?? null,
    restarts: unit?.restarts ?? null,
    restartsLater: unit?.restartsLater ?? null,
    stateFile: stateFile?.trim() ?? null,
    ready,
  });
}

function hasUnitFailed(node: ReachableMember): boolean {
  return node.facts.unit?.activeState === 'failed';
}

function isDisabled(node: ReachableMember): boolean {
  const file = node.facts.unit?.unitFileState ?? null;
  return node.facts.snap?.disabled === true || file === 'disabled' || (file?.startsWith('masked') ?? false);
}

/**
 * Returns whether the cluster has a recent heartbeat from the member. If the LXD snap's service is down, this means
 * that it has only just stopped, or that another LXD (for example one installed with apt next to the snap) uses its
 * address.
 */
function hasRecentHeartbeat(context: DiagnosisContext, node: ReachableMember): boolean {
  const age = getHeartbeatAgeMs(context, node);
  return age !== null && age <= getOfflineThresholdMs(context);
}

/**
 * Returns whether the member has logged nothing for three times `cluster.offline_threshold`, which rules out that it
 * has only just stopped.
 */
function hasStaleLog(context: DiagnosisContext, node: ReachableMember): boolean {
  const last = pickNewestLine(node.facts.log)?.at ?? null;
  return last !== null && getMemberTime(node.observation) - last > 3 * getOfflineThresholdMs(context);
}

/**
 * Reports members whose service has been down for a long time but that still have fresh heartbeats, so another LXD must
 * be answering.
 */
function reportSecondLxd(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'running-differs-from-installed', members: memberNames(affected), says: { of: 'another-package' } },
      {
        severity: 'critical',
        evidence: [
          ...affected.map(unitEvidence),
          ...rowEvidence(
            context,
            affected.flatMap((node) => node.row ?? []),
          ),
        ],
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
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
  const withSecondLxd = affected.filter((node) => hasRecentHeartbeat(context, node) && hasStaleLog(context, node));
  return [
    ...reportSecondLxd(context, withSecondLxd),
    ...reportStopped(
      context,
      affected.filter((node) => !withSecondLxd.includes(node)),
    ),
  ];
}

function reportStopped(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  if (affected.length === 0) return [];
  const withHeartbeat = affected.filter((node) => hasRecentHeartbeat(context, node));
  return [
    createFinding(
      {
        kind: 'daemon-down',
        members: memberNames(affected),
        says: { of: 'stopped', heard: memberNames(withHeartbeat) },
      },
      {
        severity: isClusterOperational(context) ? 'warning' : 'critical',
        evidence: affected.map(unitEvidence),
        command: buildNextCommand('recover', context.cluster, { 'dry-run': true }),
      },
    ),
  ];
}

function checkUnitState(context: DiagnosisContext): readonly Finding[] {
  const failed = context.reached.filter(hasUnitFailed);
  const disabled = context.reached.filter(
    (node) => !isMemberOnline(node) && !hasUnitFailed(node) && isDisabled(node) && !isStoppedByRefresh(node),
  );
  const severity = isClusterOperational(context) ? 'warning' : 'critical';
  const findings: Finding[] = [];
  for (const group of groupBy(failed, getFailureKey)) findings.push(reportFailedUnit(context, group));
  findings.push(...checkDisabledAtBoot(context));
  if (disabled.length > 0) {
    findings.push(
      createFinding(
        {
          kind: 'unit-failed-or-disabled',
          members: memberNames(disabled),
          says: { of: 'switched-off', by: getDisabledComponent(disabled) },
        },
        { severity, evidence: disabled.map(unitEvidence), command: buildNextCommand('status', context.cluster) },
      ),
    );
  }
  return findings;
}

/**
 * Returns whether the LXD snap or its sockets must be re-enabled on these members. Null if the members differ or the
 * unit is masked.
 */
function getDisabledComponent(disabled: readonly ReachableMember[]): 'snap' | 'sockets' | null {
  if (disabled.every(({ facts }) => facts.snap?.disabled === true)) return 'snap';
  const areSocketsDisabled = disabled.every(
    ({ facts }) => facts.snap?.disabled !== true && facts.unit?.unitFileState === 'disabled',
  );
  return areSocketsDisabled ? 'sockets' : null;
}

/**
 * Reports online members whose LXD will not start after a reboot. A snap service that has sockets is enabled and
 * disabled together with them.
 */
function checkDisabledAtBoot(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(
    (node) => isMemberOnline(node) && node.facts.unit?.unitFileState === 'disabled',
  );
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'unit-failed-or-disabled', members: memberNames(affected), says: { of: 'not-after-reboot' } },
      { severity: 'info', evidence: affected.map(unitEvidence), command: buildNextCommand('status', context.cluster) },
    ),
  ];
}

function getFailureKey(node: ReachableMember): string {
  const line = findCurrentFatal(node);
  return line === null ? '' : getErrorKey(line);
}

/** Reports units that systemd has stopped restarting. The log of the last failed start still gives the cause. */
function reportFailedUnit(context: DiagnosisContext, group: readonly ReachableMember[]): Finding {
  const line = group[0] === undefined ? null : findCurrentFatal(group[0]);
  const why = classifyUnitFailure(line);
  return createFinding(
    {
      kind: 'unit-failed-or-disabled',
      members: memberNames(group),
      says: { of: 'given-up', why, line: line === null || why === 'unread' ? null : toFailureLine(line) },
    },
    {
      severity: isClusterOperational(context) ? 'warning' : 'critical',
      evidence: group.flatMap((node) => [unitEvidence(node), ...fatalEvidence(node)]),
      // If version skew is the cause, a recovery corrects the recorded API extension counts and starts the service
      // again.
      command: buildNextCommand(
        why === 'versions' ? 'recover' : why === 'elsewhere' ? 'explain' : 'status',
        context.cluster,
      ),
    },
  );
}

function classifyUnitFailure(line: LogFact | null): 'line' | 'versions' | 'elsewhere' | 'unread' {
  if (line === null || isWrapperError(line)) return 'unread';
  if (!PATTERNS_WITH_OWN_FINDING.has(line.pattern)) return 'line';
  return line.pattern === 'behind_fatal' ? 'versions' : 'elsewhere';
}

/** Reports daemons that are running and not restarting, but do not respond on their socket. */
function checkUnresponsiveSocket(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts, phase }) => {
    const steady = facts.unit?.activeState === 'active' && facts.unit.restarts === facts.unit.restartsLater;
    // A user other than root may simply lack the permission to connect to the socket.
    const isSilent = facts.ready === 'no-answer' && !isUnprivileged({ facts });
    return phase === 'unknown' && steady && facts.process !== null && isSilent;
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'socket-missing', members: memberNames(affected), says: {} },
      {
        severity: isClusterOperational(context) ? 'warning' : 'critical',
        evidence: affected.flatMap((node) => [
          unitEvidence(node),
          ...node.facts.failedParts.map((part) => snapEvidence(node, { shows: 'part', ...part })),
        ]),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

/** Fatal log patterns that have a dedicated finding in another rule. */
const PATTERNS_WITH_OWN_FINDING: ReadonlySet<string> = new Set([
  'behind_fatal',
  'schema_too_new',
  'schema_too_new_local',
  'inconsistent',
  'address_mismatch',
]);
const RAFT_ERROR_PATTERNS: ReadonlySet<string> = new Set(['dqlite_start_failed', 'closed_segment']);

function checkOtherFailures(context: DiagnosisContext): readonly Finding[] {
  const failed = context.reached.flatMap((node) => {
    const line = findCurrentFatal(node);
    return line === null ? [] : [{ ...node, line }];
  });
  const raft = failed.filter(({ line }) => RAFT_ERROR_PATTERNS.has(line.pattern));
  const other = failed.filter((node) => {
    const { line } = node;
    if (node.phase !== 'crash-looping') return false;
    // "LXD failed to start" without a cause is not useful, so such a member is left to the fallback rule in
    // `unexplained.ts`.
    return (
      !isWrapperError(line) && !PATTERNS_WITH_OWN_FINDING.has(line.pattern) && !RAFT_ERROR_PATTERNS.has(line.pattern)
    );
  });
  return [
    ...reportRaftDamage(context, raft),
    ...groupBy(other, ({ line }) => getErrorKey(line)).flatMap((group) => reportOtherFailure(context, group)),
  ];
}

function reportRaftDamage(context: DiagnosisContext, affected: readonly ReachableMember[]): readonly Finding[] {
  if (affected.length === 0) return [];
  const errors = new Set(affected.flatMap((node) => findCurrentFatal(node) ?? []).map(getErrorText));
  return [
    createFinding(
      {
        kind: 'raft-damaged',
        members: memberNames(affected),
        says: { said: errors.size === 1 ? [...errors].join('') : null },
      },
      {
        severity: 'critical',
        evidence: affected.flatMap(fatalEvidence),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

function reportOtherFailure(
  context: DiagnosisContext,
  group: readonly (ReachableMember & { readonly line: LogFact })[],
): readonly Finding[] {
  const line = group[0]?.line;
  if (line === undefined) return [];
  return [
    createFinding(
      { kind: 'crash-loop-other-cause', members: memberNames(group), says: { line: toFailureLine(line) } },
      {
        severity: 'critical',
        evidence: group.flatMap((node) => [...fatalEvidence(node), unitEvidence(node)]),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

export function fatalEvidence(node: ReachableMember): readonly Evidence[] {
  const line = findCurrentFatal(node);
  return line === null ? [] : [logEvidence(node.member, line)];
}
