/**
 * Turns a cluster observation into findings. The diagnosis is pure and claims nothing that the facts do not support.
 * Each group of rules has its own file in this folder. This module runs them and evaluates the ladder of checks.
 * It reports `in-step` (healthy) only if every check passed on every member and there is nothing else to report.
 */
import { lacksDatabase, servesDatabase } from '../cluster/liveness.ts';
import { memberNames } from '../common/ids.ts';
import type { CheckId } from '../finding/check-ids.ts';
import { getFindingCheck, isNote, listAffectedChecks, sortByCause } from '../finding/checks.ts';
import { getFindingTraits } from '../finding/finding-kinds.ts';
import type { Finding } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import { storePackaging } from '../observation/packaging.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { findPartition } from './shared/cluster-view.ts';
import { checkUnexplainedOffline } from './unexplained.ts';
import {
  buildDiagnosisContext,
  type DiagnosisContext,
  getDiagnosisContext,
  type MemberContext,
} from './diagnosis-context.ts';
import { evaluateChecks } from './ladder.ts';
import { connectivityRules, programRules } from './rules/access.ts';
import { certificateRules } from './rules/certificates.ts';
import { checkCrashes, checkRecurringErrors } from './rules/crashes.ts';
import { checkBrokenSnap, daemonRules } from './rules/daemon.ts';
import { checkDatabaseUnresponsive, checkSlowDatabase, isolationRules } from './rules/database.ts';
import { deadMemberRules } from './rules/dead-members.ts';
import { checkDiskSpace, checkReadOnlyDisk, spaceRules } from './rules/disks.ts';
import { checkEvacuated, healingRules, unfinishedWorkRules } from './rules/evacuation.ts';
import { stuckDaemonRules } from './rules/hangs.ts';
import {
  checkClockSkew,
  checkFailedUpdates,
  checkLxcfs,
  checkOwnAddress,
  checkNextBoot,
  checkRebootDue,
} from './rules/host.ts';
import { checkLxdMissing, checkNotSnap, packageRules } from './rules/installation.ts';
import { instanceRules } from './rules/instances.ts';
import { checkOutdatedName, inventoryRules } from './rules/inventory.ts';
import { latentSkewRules } from './rules/latent-skew.ts';
import { leftoverRules, lockRules } from './rules/leftovers.ts';
import { partitionRules } from './rules/links.ts';
import { checkNotClustered, checkPending, checkRemoved, checkSplit } from './rules/membership.ts';
import { mixedVersionRules } from './rules/mixed-versions.ts';
import { powerRules } from './rules/power.ts';
import { checkLostCeph, incompleteRules, reportHealthy } from './rules/probe.ts';
import { heartbeatRules, quorumRules } from './rules/quorum.ts';
import { resourceRules } from './rules/resources.ts';
import { schemaRules } from './rules/schema.ts';
import { serviceRules } from './rules/services.ts';
import { snapChangeRules } from './rules/snap-changes.ts';
import { autoRefreshRules, channelRules } from './rules/snap-updates.ts';
import { deadRowRules, staleCountRules } from './rules/stale-count.ts';
import { checkOtherFailures, failingReleaseRules } from './rules/start-failures.ts';
import { checkUnloadedPools, checkZfsModule, poolRules } from './rules/storage.ts';
import { checkUndoneWork } from './rules/undone-work.ts';
import { surveyInstances } from './shared/instance-survey.ts';
import { narrowToSurvivors } from './shared/survivors.ts';
import { listUncheckedSources } from './shared/unread-sources.ts';
import { isBlockedBySkew } from './shared/version-skew.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';

export type { Diagnosis } from './types.ts';

/** `earlier` are the findings of the rules before it, which may already explain a symptom. */
type Rule = (context: DiagnosisContext, earlier: readonly Finding[]) => readonly Finding[];

function ifCountsMatter(rule: Rule): Rule {
  return (context, earlier) => (context.pkg.comparesExtensionCount ? rule(context, earlier) : []);
}

/** A rule sees the findings of those before it, and findings of one kind keep this order. */
const RULES: readonly Rule[] = [
  ifCountsMatter(staleCountRules),
  mixedVersionRules,
  latentSkewRules,
  schemaRules,
  ifCountsMatter(deadRowRules),
  checkRemoved,
  inventoryRules,
  certificateRules,
  checkLxdMissing,
  checkNotSnap,
  checkNotClustered,
  checkEvacuated,
  checkPending,
  unfinishedWorkRules,
  spaceRules,
  connectivityRules,
  programRules,
  quorumRules,
  checkDatabaseUnresponsive,
  checkOutdatedName,
  daemonRules,
  checkOtherFailures,
  stuckDaemonRules,
  failingReleaseRules,
  checkUnloadedPools,
  resourceRules,
  poolRules,
  checkZfsModule,
  checkFailedUpdates,
  checkNextBoot,
  leftoverRules,
  checkUndoneWork,
  lockRules,
  snapChangeRules,
  checkRebootDue,
  channelRules,
  checkBrokenSnap,
  autoRefreshRules,
  packageRules,
  checkClockSkew,
  checkDiskSpace,
  checkReadOnlyDisk,
  checkOwnAddress,
  checkLxcfs,
  healingRules,
  checkCrashes,
  serviceRules,
  incompleteRules,
];

/** Applies every rule to the observation. Deterministic, and never throws. */
export function runDiagnosisRules(observation: ClusterObservation, releases: ReleaseTable): Diagnosis {
  const context = getDiagnosisContext(observation, releases);
  const ruled = [...deadMemberRules(context), ...collectFindings(narrowToSurvivors(context), checkSplit(context))];
  const found = addDuplicatesOnReturned(observation, releases, ruled);
  const { checks, incomplete } = evaluateChecks(context, found);
  // Every check that did not pass leads to a finding, so an empty list means that all of them passed.
  const shown = [...found, ...incomplete];
  const all = [...shown, ...checkLostCeph(context, shown)];
  const unchecked = listUncheckedSources(context, all);
  const links = findPartition(context);
  // A due reboot or a note says nothing about the cluster, and scripts take `in-step` as its all-clear.
  const isInStep = all.every((finding) => finding.kind === 'reboot-due' || isNote(finding));
  return {
    ...storePackaging(context.pkg),
    findings: isInStep ? [...all, reportHealthy(context, unchecked)] : sortByCause(all),
    ...(unchecked.length > 0 && { unchecked }),
    checks,
    rows: context.rows,
    ...(links !== null && { links }),
    members: context.members.map(toAssessment),
  };
}

/**
 * If a quorum recovery is to be undone, the members that it left out stay up, and their automatic healing can start the
 * survivors' instances. So duplicates are looked for in the cluster as it will be after the undo.
 */
function addDuplicatesOnReturned(
  observation: ClusterObservation,
  releases: ReleaseTable,
  findings: readonly Finding[],
): readonly Finding[] {
  const has = (kind: Finding['kind']): boolean => findings.some((finding) => finding.kind === kind);
  if (!has('recovery-unfinished') || has('dead-member-running')) return findings;
  const isDuplicate = ({ kind }: Finding): boolean => kind === 'instance-duplicated';
  const undone = buildDiagnosisContext({ ...observation, declaredDead: [] }, releases);
  return [
    ...findings.filter((one) => !isDuplicate(one)),
    ...instanceRules(surveyInstances(undone, findings)).filter(isDuplicate),
  ];
}

/** The rules for symptoms run last, and only for the members whose state no earlier finding explains. */
function collectFindings(context: DiagnosisContext, split: readonly Finding[]): readonly Finding[] {
  const findings = [...split];
  for (const rule of RULES) findings.push(...rule(context, findings));
  findings.push(...partitionRules(context, getCutOffMembers(findings.filter(isCauseOfBrokenLinks))));
  findings.push(...isolationRules(context, getCutOffMembers(findings)));
  findings.push(...heartbeatRules(context, getCutOffMembers(findings)));
  findings.push(...checkUnexplainedOffline(context, getExplainedMembers(context, findings)));
  findings.push(...checkRecurringErrors(context, findings));
  const survey = surveyInstances(context, findings);
  findings.push(...checkSlowDatabase(context, findings), ...instanceRules(survey), ...powerRules(survey));
  // After a split there is no single nodes table to compare the members with.
  return split.length > 0 || context.reached.some((node) => node.history === 'old' && servesDatabase(node))
    ? findings.filter((finding) => !belongsTo(finding, ['membership', 'versions', 'database', 'heartbeat']))
    : findings;
}

/** A lost quorum does not explain a broken link, unless it names the link's error as its cause. */
function isCauseOfBrokenLinks(finding: Finding): boolean {
  return getFindingCheck(finding) !== 'quorum' || listAffectedChecks(finding).length > 1;
}

function belongsTo(finding: Finding, checks: readonly CheckId[]): boolean {
  return checks.some((check) => check === getFindingCheck(finding));
}

/** Returns the members for which a finding explains why they are out of contact with the others. */
function getCutOffMembers(findings: readonly Finding[]): ReadonlySet<string> {
  const causes = findings.filter((finding) => {
    const { role, inconclusive } = getFindingTraits(finding.kind);
    const isCause = inconclusive !== true && (role === 'root-cause' || finding.severity === 'critical');
    return isCause && belongsTo(finding, ['host', 'membership', 'certificates', 'peers', 'quorum', 'database']);
  });
  return new Set(causes.flatMap(({ members }) => members));
}

/**
 * Returns the members whose state is explained by a finding. A root-cause finding explains its own members, plus the
 * members in its `covers` list that are blocked by version skew. Any other finding explains only the members in its
 * `covers` list.
 */
function getExplainedMembers(context: DiagnosisContext, ruleFindings: readonly Finding[]): ReadonlySet<string> {
  const blockedBySkew = memberNames(context.reached.filter(isBlockedBySkew));
  return new Set(
    ruleFindings.flatMap(({ kind, members, covers = [] }) =>
      getFindingTraits(kind).role !== 'root-cause'
        ? covers
        : [...members, ...covers.filter((one) => blockedBySkew.includes(one))],
    ),
  );
}

function toAssessment(node: MemberContext): MemberAssessment {
  const {
    observation: _,
    host: _host,
    facts: _facts,
    history: _history,
    liveRow: _row,
    heartbeat,
    ...assessment
  } = node;
  return {
    ...assessment,
    ...(heartbeat?.isLate === true && { isSilent: true }),
    ...(lacksDatabase(node) && { lacksDatabase: true }),
  };
}
