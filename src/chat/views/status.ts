/**
 * The status card, which summarizes a cluster's health, and its JSON data. Unknown values are shown as `?` on the card
 * and as null in the data.
 */
import type { StatusData } from '../../json/data.ts';
import { isHealthy, listSlowHosts, listStaleEntries } from '../../domain/diagnosis/health.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { getShownPhase } from '../../domain/cluster/liveness.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import { risksSecondCopy, type Finding, isHealthyKind } from '../../domain/finding/finding.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { formatPlainFindingTitle, formatFindingTitle } from '../../advice/finding-advice.ts';
import { hasImpact, NO_IMPACT, type InstanceImpact, type InstanceGroup } from '../../domain/cluster/impact.ts';
import { formatImpact } from '../../messages/impact.ts';
import { formatSilence, formatSlowHosts } from '../../advice/shared/phrases.ts';
import { formatMissingMembersYaml } from '../../advice/shared/inventory-mismatches.ts';
import { takeFitting, countPhoneLines, PHONE_WIDTH } from '../budget.ts';
import { joinSentences, truncateSentences } from '../../text/grammar.ts';
import { mono, verbatim, heading, message, note, richTextParts, table, text, people } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime } from '../../messages/cards/values.ts';
import { isoTime, formatDuration } from '../../text/time.ts';
import { formatOutageHeadline, isOffline } from '../../messages/cards/headline.ts';
import {
  type DiagnosedMemberState,
  listMemberStates,
  type MemberCondition,
  SETUP_KINDS,
} from '../../domain/diagnosis/member-states.ts';
import { checksData } from './checks.ts';
import { remediationData, remediationSummaryBlocks } from './remediation.ts';
import { memberRows } from './members.ts';
import {
  formatProbeProgress,
  MEMBER_TABLE,
  STATUS_CARD,
  type ProbeAttempt,
  formatUnchecked,
} from '../../messages/cards/status.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import { formatRunName, formatActiveRun } from '../../messages/actions.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { findUnexplainedStops } from '../../domain/diagnosis/shared/unread-sources.ts';
import { listAccepted } from '../../domain/problems/acceptance.ts';
import { ACCEPTANCE_TEXT } from '../../messages/acceptance.ts';

export interface StatusView {
  readonly cluster: string;
  readonly description: string | null;
  readonly diagnosis: Triage;
  readonly impact: InstanceImpact;
  /** When the probe ended, in ms since the epoch. */
  readonly at: number;
  readonly tookMs: number;
  readonly run?: ActiveRun | null;
  readonly actions: readonly Action[];
}

export function statusData(cluster: string, diagnosis: Triage): StatusData {
  const pkg = getPackaging(diagnosis);
  const { rows } = diagnosis;
  return {
    kind: 'status',
    cluster,
    findings: diagnosis.findings.map((finding) => {
      const { kind, severity, members } = finding;
      return {
        kind,
        severity,
        members,
        title: formatFindingTitle(finding, pkg),
        ...(finding.isAccepted && { accepted: true }),
      };
    }),
    rows: rows === null ? null : { source: rows.source, member: rows.member, at: isoTime(rows.at) },
    members: diagnosis.members.map(memberData),
    checks: checksData(diagnosis.checks),
    remediation: remediationData(diagnosis.remediation, pkg),
    ...(diagnosis.unchecked && { unchecked: diagnosis.unchecked.map(({ source }) => source) }),
  };
}

function memberData(member: MemberAssessment): StatusData['members'][number] {
  const { row, installed } = member;
  return {
    name: member.member,
    reachable: member.reachable,
    version: member.version,
    revision: member.revision,
    extensions: installed?.extensions ?? null,
    schema: installed?.schema ?? null,
    row: row === null ? null : { schema: row.schema, apiExtensions: row.apiExtensions },
    daemon: getShownPhase(member),
    instances: member.instances,
  };
}

export function statusMessage(view: StatusView): Message {
  const pkg = getPackaging(view.diagnosis);
  const { cluster, diagnosis, actions, run = null } = view;
  const isOnlyPaused = run?.isPaused === true && getDiagnosisTone(diagnosis) === 'good';
  const states = listMemberStates(diagnosis);
  const outage = findOutageHeadline(diagnosis, states);
  const title = `${cluster}: ${isOnlyPaused ? STATUS_CARD.runPaused() : (outage ?? formatHeadline(diagnosis))}`;
  const findingList = selectFindings(diagnosis, outage !== null);
  return message(
    title,
    isOnlyPaused ? 'warning' : getDiagnosisTone(diagnosis),
    [
      heading(title),
      ...(isAllClear(diagnosis) ? [formatHealthySummary(diagnosis)] : findingList.shown).map((each) => text(each)),
      ...impactBlocks(view, findingList),
      ...memberTableBlocks(diagnosis, states, findingList),
      ...adviceBlocks(diagnosis, run, pkg),
      ...acceptedBlocks(diagnosis),
      ...(diagnosis.unchecked ?? []).map((source) => note(formatUnchecked(source))),
      footerNote(view, findingList),
    ],
    actions,
  );
}

const MAX_ACCEPTED = 3;

function acceptedBlocks({ accepted = [] }: Triage): readonly Block[] {
  const lines = listAccepted(accepted).map(ACCEPTANCE_TEXT.describe);
  const more = lines.length > MAX_ACCEPTED ? [ACCEPTANCE_TEXT.more(lines.length - MAX_ACCEPTED)] : [];
  return [...lines.slice(0, MAX_ACCEPTED), ...more].map((line) => note(line));
}

/** Builds the one-line progress message that is shown while members are probed. */
export function probingMessage(
  cluster: string,
  members: readonly { readonly name: string; readonly answered: boolean | null }[],
  retry: ProbeAttempt | null = null,
): Message {
  return message(formatProbeProgress(cluster, members, retry), 'neutral', []);
}

/** Replaces a progress message that cannot be deleted. */
export function probeFinishedMessage(cluster: string): Message {
  return message(STATUS_CARD.probed(cluster), 'neutral', []);
}

/**
 * Returns the finding to use as the headline when all members are online: the most severe one, unless it is
 * informational or too long.
 */
function findHeadlineFinding({ findings: [worst] }: Diagnosis, pkg: Packaging): Finding | null {
  if (worst === undefined || getUrgency(worst) === 'info') return null;
  return countPhoneLines(formatPlainFindingTitle(worst, pkg)) <= MAX_HEADLINE_LINES ? worst : null;
}

/** Findings that say more about their members than the member states do. */
const PRECISE_KINDS: ReadonlySet<FindingKind> = new Set([...SETUP_KINDS, 'not-a-snap', 'daemon-hung', 'daemon-down']);

/**
 * Returns the headline for members that are not known to be online. Returns null if there are none, or if the most
 * severe finding makes the better headline: one about dead members, or a more precise one that accounts for all of them.
 */
function findOutageHeadline(diagnosis: Diagnosis, all: readonly DiagnosedMemberState[]): string | null {
  if (isHealthy(diagnosis)) return null;
  const pkg = getPackaging(diagnosis);
  const worst = findHeadlineFinding(diagnosis, pkg);
  const dead = diagnosis.findings.flatMap(({ kind, members }) => (kind === 'declared-dead' ? members : []));
  const gone: readonly string[] = [...listStaleEntries(diagnosis), ...(worst?.kind === 'declared-dead' ? dead : [])];
  const states = all.filter(({ member }) => !gone.includes(member));
  if (worst?.kind === 'dead-member-running' || worst?.kind === 'recovery-unfinished') return null;
  const explained: readonly string[] = worst !== null && PRECISE_KINDS.has(worst.kind) ? worst.members : [];
  const isExplained = states.every(
    (one) =>
      one.state === 'serving' || (explained.includes(one.member) && (!isOffline(one) || worst?.kind === 'daemon-down')),
  );
  if (isExplained) return null;
  const outage = formatOutageHeadline(states, pkg);
  const hasNoQuorum = diagnosis.findings.some(({ kind }) => kind === 'quorum-lost');
  return outage !== null && hasNoQuorum && states.some(({ state }) => state === 'serving')
    ? STATUS_CARD.apiDown(outage)
    : outage;
}

/** Returns the headline of a cluster without an outage. */
function formatHeadline(diagnosis: Triage): string {
  const pkg = getPackaging(diagnosis);
  const finding = findHeadlineFinding(diagnosis, pkg);
  if (finding !== null) return formatPlainFindingTitle(finding, pkg);
  if (getDiagnosisTone(diagnosis) !== 'good') return STATUS_CARD.needsAttention();
  const stopped = findUnexplainedStops(diagnosis.unchecked);
  if (stopped !== undefined) return STATUS_CARD.notRunning(stopped.notRunning.count);
  const { length: accepted } = listAccepted(diagnosis.accepted ?? []);
  return accepted === 0 ? STATUS_CARD.healthy() : ACCEPTANCE_TEXT.healthy(accepted);
}

/** True if the cluster is healthy and there is no other finding, not even an advisory. */
function isAllClear({ findings }: Diagnosis): boolean {
  return isHealthyKind(findings[0]?.kind);
}

/** Summarizes a healthy cluster. This replaces the finding's title, which would repeat the headline. */
function formatHealthySummary(diagnosis: Diagnosis): string {
  const pkg = getPackaging(diagnosis);
  return [
    STATUS_CARD.allOnline(diagnosis.members.length),
    formatCommonBuild(diagnosis, pkg),
    formatRunningInstances(diagnosis),
  ]
    .filter((part) => part !== null)
    .join(' · ');
}

export function getDiagnosisTone(diagnosis: Diagnosis): Tone {
  const worst = diagnosis.findings[0]?.severity ?? 'info';
  return worst === 'critical' ? 'danger' : isHealthy(diagnosis) ? 'good' : 'warning';
}

/** Maximum lines for a finding in the headline, and for the findings listed below the headline. */
const MAX_HEADLINE_LINES = 2;
const MAX_FINDING_LINES = 3;

interface FindingList {
  readonly shown: readonly string[];
  /** The findings whose titles are on the card, including the headline. */
  readonly stated: readonly Finding[];
  /** Number of findings that did not fit. */
  readonly more: number;
}

/** Selects the finding titles that fit on the card, most severe first, omitting what the headline already says. */
function selectFindings(diagnosis: Diagnosis, hasOutageHeadline: boolean): FindingList {
  const pkg = getPackaging(diagnosis);
  const inHeadline = hasOutageHeadline ? null : findHeadlineFinding(diagnosis, pkg);
  const listed = diagnosis.findings.filter(
    (one) => one !== inHeadline && !isHealthyKind(one.kind) && !(hasOutageHeadline && repeatsMemberState(one)),
  );
  const titles = listed.map((finding) =>
    truncateSentences(formatPlainFindingTitle(finding, pkg), MAX_FINDING_LINES * (PHONE_WIDTH - 3)),
  );
  const shown = takeFitting(titles, MAX_FINDING_LINES);
  const stated = [...(inHeadline === null ? [] : [inHeadline]), ...listed.slice(0, shown.length)];
  return { shown, stated, more: titles.length - shown.length };
}

/** Says why a host counts as down, and names the affected instances, unless a finding's title already does. */
function impactBlocks({ diagnosis, impact }: StatusView, { stated }: FindingList): readonly Block[] {
  const omitIfStated = (group: 'down' | 'duplicated', ...kinds: readonly FindingKind[]): InstanceGroup =>
    stated.some(({ kind, says }) => kinds.includes(kind) && 'count' in says && says.count === impact[group].count)
      ? NO_IMPACT[group]
      : impact[group];
  const sentences = joinSentences(
    ...diagnosis.findings.map((one) => (one.kind === 'member-unreachable' ? formatSilence(one) : null)),
    formatSlowHosts(listSlowHosts(diagnosis)) || null,
    formatImpact({
      ...impact,
      down: omitIfStated('down', 'instance-left-stopped', 'instance-down'),
      duplicated: omitIfStated('duplicated', 'instance-duplicated'),
    }),
  );
  return sentences === '' ? [] : [text(sentences)];
}

function repeatsMemberState(finding: Finding): boolean {
  if (finding.kind === 'probe-incomplete') return finding.says.of === 'slow';
  return finding.kind === 'member-unreachable' || (finding.kind === 'daemon-down' && finding.says.of === 'stopped');
}

const CONDITION_LABELS: Readonly<Record<MemberCondition, () => string>> = {
  'not-probed': MEMBER_TABLE.notProbed,
  down: MEMBER_TABLE.down,
  slow: MEMBER_TABLE.slow,
  frozen: MEMBER_TABLE.frozen,
  'half-upgraded': MEMBER_TABLE.halfUpgraded,
  'no-quorum': MEMBER_TABLE.noQuorum,
  'no-database': MEMBER_TABLE.noDatabase,
};

/** Builds the member table. It is omitted if all members are online and would share a single row. */
function memberTableBlocks(
  diagnosis: Diagnosis,
  states: readonly DiagnosedMemberState[],
  { stated }: FindingList,
): readonly Block[] {
  const { members } = diagnosis;
  const labels = states.flatMap(({ member, condition }): readonly [string, string][] =>
    condition === null ? [] : [[member, CONDITION_LABELS[condition]()]],
  );
  const grouped = memberRows(members, getPackaging(diagnosis), new Map(labels));
  // That finding's title has the API extension counts, which a single row would only repeat.
  const areCountsStated = grouped.length === 1 && stated.some(({ kind }) => kind === 'stale-counter');
  const rows = areCountsStated ? grouped.map((row) => row.slice(0, 2)) : grouped;
  const isPlain = rows.length === 1 && members.every((one) => getShownPhase(one) === 'serving');
  return isPlain ? [] : [table(rows[0]?.map(() => '') ?? [], rows)];
}

/** Says what to do now. An active run comes first, because it keeps any other from being planned. */
export function adviceBlocks(
  { findings, remediation }: Triage,
  run: ActiveRun | null,
  pkg: Packaging,
): readonly Block[] {
  if (run === null) return [...remediationSummaryBlocks(remediation, pkg), ...findings.flatMap(configurationFixBlocks)];
  // Once a run has started, advice may describe one of its intermediate states. Only fencing and a second copy cannot wait.
  const hasStarted = run.isPaused || run.waitsFor === undefined;
  const steps = remediation.filter((step) =>
    hasStarted
      ? step.findings.some((one) => one.kind === 'dead-member-running' || risksSecondCopy(one))
      : !step.isOptional,
  );
  return [activeRunBlock(run), ...(steps[0]?.action === 'follow-run' ? [] : remediationSummaryBlocks(steps, pkg))];
}

function activeRunBlock(run: ActiveRun): Block {
  const approvers = run.waitsFor?.kind === 'approval' ? run.waitsFor.approvers : [];
  if (approvers.length === 0) return text(...richTextParts(formatActiveRun(run)));
  const lead = STATUS_CARD.awaitsApproval(formatRunName(run));
  return text(lead, ...people(approvers), ': ', mono(`/lxd runs ${run.id}`));
}

/** Maximum number of missing members whose YAML is shown on the card. The explanation always has all of them. */
const MAX_YAML_LINES = 5;

/** Shows the entries for members that are missing from the configuration. */
function configurationFixBlocks(finding: Finding): readonly Block[] {
  const yaml = formatMissingMembersYaml(finding);
  return yaml === null || yaml.split('\n').length > MAX_YAML_LINES ? [] : [verbatim(yaml, STATUS_CARD.membersYaml())];
}

/** Builds the footer: the common LXD version, the instance count if none is affected, and the data's time and source. */
function footerNote({ description, diagnosis, impact, at, tookMs }: StatusView, { more }: FindingList): Block {
  const pkg = getPackaging(diagnosis);
  const parts = [
    more === 0 ? null : STATUS_CARD.moreFindings(more),
    isAllClear(diagnosis) ? null : formatCommonBuild(diagnosis, pkg),
    isAllClear(diagnosis) || hasImpact(impact) ? null : formatRunningInstances(diagnosis),
    STATUS_CARD.checked(clockTime(at, at), formatDuration(tookMs)),
    formatDataSource(diagnosis, at),
    isHealthy(diagnosis) ? description : null,
  ];
  return note(parts.filter((part) => part !== null).join(' · '));
}

function formatCommonBuild({ members }: Diagnosis, pkg: Packaging): string | null {
  const answered = members.filter(({ reachable }) => reachable);
  const builds = new Set(
    answered.map(({ version, revision }) => STATUS_CARD.build(parseReleaseVersion(version ?? ''), revision, pkg)),
  );
  const [only] = builds;
  return builds.size === 1 && only !== undefined ? only : null;
}

function formatRunningInstances(diagnosis: Diagnosis): string | null {
  const members = diagnosis.members.filter(({ member }) => !listStaleEntries(diagnosis).includes(member));
  const counts = members.flatMap(({ instances }) => (instances === null ? [] : [instances]));
  const total = counts.reduce((sum, each) => sum + each, 0);
  if (counts.length === 0 || (total === 0 && counts.length < members.length)) return null;
  return STATUS_CARD.instances(total, counts.length < members.length);
}

function formatDataSource({ rows }: Diagnosis, at: number): string {
  if (rows === null) return STATUS_CARD.noRecords();
  if (rows.source === 'live') return STATUS_CARD.recordsLive(rows.member);
  return STATUS_CARD.recordsFromDisk(rows.member, formatDuration(Math.max(0, at - rows.at)));
}
