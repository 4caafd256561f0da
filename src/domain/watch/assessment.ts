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

export interface Alert {
  /**
   * A deduplication key made of the finding's kind and members. It stays the same across probes even if the finding's
   * numbers change.
   */
  readonly key: string;
  readonly kind: FindingKind;
  readonly severity: Severity;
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
  /** Whether every member responded and no finding was left out. Only then does the absence of a finding prove anything. */
  readonly complete: boolean;
  readonly anyServes: boolean;
  /** Set during a run and while a member that was declared dead may return, so that probing does not back off. */
  readonly keepsPace?: true;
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
  const findings = triage.findings.filter((finding) => scope === null || !isAnnounced(finding, scope, absent));
  const serious = findings.filter(
    ({ kind, severity }) => severity !== 'info' && getFindingTraits(kind).watch !== 'never',
  );
  const warrantsIncident = (finding: Finding): boolean =>
    finding.severity === 'critical' ||
    (!isAdvisory(finding.kind) && finding.members.some((member) => down.has(member)));
  const advisories = findings.filter(
    ({ kind, severity }) => severity === 'info' && getFindingTraits(kind).watch === 'always',
  );
  const alerts = serious.filter(warrantsIncident);
  return {
    at,
    out: alerts.map((finding) => toAlert(finding, remediation)),
    warnings: [...serious.filter((finding) => !warrantsIncident(finding)), ...advisories].map((finding) =>
      toAlert(finding, remediation),
    ),
    rolling: scope === null ? detectRollingRefresh(findings, alerts, members) : null,
    remediation,
    complete: members.every(({ reachable }) => reachable) && findings.length === triage.findings.length,
    anyServes: members.some(
      ({ member, phase }) => phase === 'serving' && !listMembersWithoutQuorum(triage).includes(member),
    ),
    ...(scope !== null || findings.some(({ kind }) => kind === 'declared-dead') ? { keepsPace: true } : {}),
  };
}

/**
 * The keys of these findings omit the members. They concern the cluster's setup, so they are reported once and not
 * again whenever the list of affected members changes.
 */
const CLUSTER_WIDE_KINDS: ReadonlySet<FindingKind> = new Set(['auto-refresh-not-held', 'program-outdated']);

function toAlert(finding: Finding, steps: readonly RemediationStep[]): Alert {
  const { kind, members } = finding;
  const key = CLUSTER_WIDE_KINDS.has(kind) ? kind : `${kind}@${members.join(',')}`;
  // A host that was only unreachable is reported again once it is down.
  const suffix = listDownHosts({ findings: [finding] }).length > 0 ? ':down' : '';
  return {
    key: `${key}${suffix}`,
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
