/**
 * Assesses one probe for monitoring: which findings warrant an incident, which warrant only a warning, and whether a
 * rolling refresh is in progress. The assessment is stateless and depends only on the diagnosis.
 */
import { listDownHosts, listMembersWithoutQuorum, listStaleEntries } from '../diagnosis/health.ts';
import type { MemberAssessment, Triage } from '../diagnosis/types.ts';
import { getFindingTraits, type FindingKind } from '../finding/finding-kinds.ts';
import type { Finding, Severity } from '../finding/finding.ts';
import { findNextStep, type RemediationStep } from '../finding/remediation-step.ts';
import { type MemberName, memberNames } from '../common/ids.ts';
import { getUrgency } from '../finding/checks.ts';
import { isAnnounced, type RunScope } from './run-scope.ts';
import { isDown } from '../cluster/liveness.ts';
import { isPending } from '../cluster/freshness.ts';
import { type Condition, toFindingConditions } from './watch-state.ts';

export interface Alert {
  /** Made of the finding's kind and members. It stays the same across probes even if the finding's numbers change. */
  readonly key: string;
  readonly conditions: readonly Condition[];
  readonly kind: FindingKind;
  readonly severity: Severity;
  /** Those of the finding's members that the alert is about. */
  readonly members: readonly MemberName[];
  readonly finding: Finding;
  readonly next: RemediationStep | null;
  /** The cluster's required steps, in order. Set on the first alert of a notification if there are several steps. */
  readonly steps?: readonly RemediationStep[];
}

/**
 * A rolling refresh: members with the new LXD wait for those without it. Either list may be empty while snapd is still
 * working.
 */
interface RollingRefresh {
  readonly waiting: readonly MemberName[];
  readonly waitingFor: readonly MemberName[];
}

export interface Assessment {
  /** When the probe finished (epoch ms). */
  readonly at: number;
  /** Findings that warrant an incident, because they are critical or keep a member offline. Most severe first. */
  readonly out: readonly Alert[];
  /** Findings that warrant a warning, because they can lead to an outage. */
  readonly warnings: readonly Alert[];
  readonly rolling: RollingRefresh | null;
  readonly remediation: readonly RemediationStep[];
  /** Whether every member responded and no finding was left out. */
  readonly complete: boolean;
  readonly anyServes: boolean;
  /** The members that are down or without a quorum, and those whose state is unknown. */
  readonly notWorking: readonly string[];
  /** Those of them that an alert accounts for. */
  readonly outages: readonly string[];
  /** The checks that passed on members that are not working, as `CHECK@MEMBER`. */
  readonly passedChecks: readonly string[];
  /** The keys of the conditions that a run has announced. */
  readonly announced: readonly string[];
  /** The members whose daemons an executing run is repairing or restarting. */
  readonly underRepair: readonly string[];
}

/** Returns whether the finding kind is only an advisory, which by itself keeps no member offline. */
export function isAdvisory(kind: FindingKind): boolean {
  return getFindingTraits(kind).role === 'advisory';
}

/** Leaves out the findings that the run in `scope` has announced. */
export function assessDiagnosis(triage: Triage, at: number, scope: RunScope | null = null): Assessment {
  const { remediation } = triage;
  const members = triage.members.filter(({ member }) => !listStaleEntries(triage).includes(member));
  const down = new Set(memberNames(members.filter((one) => isDown(one) || one.isSilent)));
  const absent = new Set([...down, ...memberNames(members.filter(({ phase }) => phase !== 'serving'))]);
  const isExpected = (finding: Finding): boolean => scope !== null && isAnnounced(finding, scope, absent);
  // One finding can name a member that the run has stopped together with one that was down before.
  const listUnexpected = (finding: Finding): readonly MemberName[] =>
    finding.members.filter((member) => !isExpected({ ...finding, members: [member] }));
  const findings = triage.findings.filter((finding) => !isExpected(finding));
  // Below the severity `critical`, a finding warrants an incident only on those of its members that are down.
  const listAlerting = (finding: Finding): readonly MemberName[] => {
    const isOutage =
      finding.severity !== 'info' && (!isAdvisory(finding.kind) || finding.kind === 'refresh-in-progress');
    return listUnexpected(finding).filter((one) => finding.severity === 'critical' || (isOutage && down.has(one)));
  };
  const alerts = findings.filter((finding) => finding.severity === 'critical' || listAlerting(finding).length > 0);
  const out = alerts.map((finding) => toAlert(finding, listAlerting(finding), remediation));
  const warnings = findings.flatMap((finding) => {
    const { watch, inconclusive } = getFindingTraits(finding.kind);
    // A run loads the hosts and changes the tables while they are read. What lasts is reported after it.
    if (scope !== null && inconclusive === true) return [];
    const rest = listUnexpected(finding).filter((one) => !listAlerting(finding).includes(one));
    const isWatched = finding.severity === 'info' ? watch === 'always' : watch !== 'never';
    return isWatched && (rest.length > 0 || !alerts.includes(finding)) ? toAlert(finding, rest, remediation) : [];
  });
  const working = listWorkingMembers(triage);
  const notWorking = memberNames(members).filter((member) => !working.includes(member));
  const anyServes = members.some(({ member, phase }) => phase === 'serving' && working.includes(member));
  const named = alerts.flatMap((finding) => [...listAlerting(finding), ...(finding.covers ?? [])]);
  const shown = out.flatMap(({ conditions }) => conditions.map(({ key }) => key));
  return {
    at,
    out,
    warnings,
    rolling: scope === null ? detectRollingRefresh(findings, alerts, members) : null,
    remediation,
    complete: members.every(({ reachable }) => reachable) && findings.length === triage.findings.length,
    anyServes,
    notWorking,
    outages: notWorking.filter((member) => named.includes(member) || (!anyServes && out.length > 0)),
    passedChecks: triage.checks
      .filter(({ member }) => notWorking.includes(member))
      .flatMap(({ member, results }) =>
        results.flatMap((one) => (one.state === 'passed' ? `${one.check}@${member}` : [])),
      ),
    announced: triage.findings
      .filter(isExpected)
      .flatMap((finding) => toAlert(finding, finding.members, []).conditions.map(({ key }) => key))
      .filter((key) => !shown.includes(key)),
    underRepair: memberNames(members).filter((member) => scope?.members.get(member) === 'daemon'),
  };
}

/** A member that Lockstep cannot reach works if the others have a recent heartbeat from it. */
function listWorkingMembers(triage: Triage): readonly MemberName[] {
  const heard = triage.findings.flatMap((one) => (one.kind === 'member-unreachable' ? one.says.heard : []));
  const withoutQuorum = listMembersWithoutQuorum(triage);
  const online = triage.members.filter(
    ({ member, phase, isSilent }) => phase === 'serving' && isSilent !== true && !withoutQuorum.includes(member),
  );
  return memberNames([...online, ...heard.filter(({ isLost }) => !isLost)]);
}

/**
 * The keys of these findings omit the members. They concern the cluster's setup, so they are reported once and not
 * again whenever the list of affected members changes.
 */
const CLUSTER_WIDE_KINDS: ReadonlySet<FindingKind> = new Set(['auto-refresh-not-held', 'program-outdated']);

function toAlert(finding: Finding, members: readonly MemberName[], steps: readonly RemediationStep[]): Alert {
  const { kind } = finding;
  return {
    key: CLUSTER_WIDE_KINDS.has(kind) ? kind : `${kind}@${members.join(',')}`,
    conditions: toFindingConditions(kind, members, listDownHosts({ findings: [finding] })),
    kind,
    severity: getUrgency(finding),
    members,
    finding,
    next: findNextStep(steps, finding),
  };
}

/**
 * Detects a rolling refresh: members are waiting or snapd is refreshing, and no member has a worse problem than being
 * ahead of the others.
 */
function detectRollingRefresh(
  findings: readonly Finding[],
  alerts: readonly Finding[],
  members: readonly MemberAssessment[],
): RollingRefresh | null {
  const refreshing = new Set(
    findings.filter(({ kind }) => kind === 'refresh-in-progress').flatMap((finding) => finding.members),
  );
  const isUpgradeWaiting = findings.some(({ kind }) => kind === 'upgrade-waiting');
  if (!isUpgradeWaiting && refreshing.size === 0) return null;
  if (!alerts.every(({ kind }) => getFindingTraits(kind).rolling === true)) return null;
  // A member that snapd is refreshing may be stopped briefly.
  const failing = members.filter(
    (assessment) =>
      assessment.phase === 'crash-looping' ||
      isBelowRow(assessment) ||
      (assessment.phase === 'stopped' && !refreshing.has(assessment.member)),
  );
  if (failing.length > 0) return null;
  const waiting = members.filter(({ phase }) => phase === 'waiting');
  const highest = Math.max(0, ...waiting.map(({ installed }) => installed?.extensions ?? 0));
  const behind = members.filter(
    ({ phase, installed }) => phase !== 'waiting' && (installed === null || installed.extensions < highest),
  );
  return { waiting: waiting.map(({ member }) => member), waitingFor: behind.map(({ member }) => member) };
}

/**
 * Returns whether the member has fewer API extensions than its own row in the nodes table records, which an upgrade
 * never causes.
 */
function isBelowRow({ installed, row }: MemberAssessment): boolean {
  return installed !== null && row !== null && !isPending(row) && installed.extensions < row.apiExtensions;
}
