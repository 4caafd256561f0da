/**
 * The status card, which summarizes a cluster's health, and its JSON data. Unknown values are shown as `?` on the card
 * and as null in the data.
 */
import type { StatusData } from '../../json/data.ts';
import { isHealthy, listSlowHosts, listStaleEntries } from '../../domain/diagnosis/health.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { getShownPhase } from '../../domain/cluster/liveness.ts';
import { listSightings } from '../../domain/problems/sightings.ts';
import { cannotWaitForRun } from '../../domain/remediation/remediation-step.ts';
import { type Finding, isHealthyKind } from '../../domain/finding/finding.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { formatFindingText, formatFindingTitle } from '../../advice/finding-advice.ts';
import { hasImpact, type InstanceImpact } from '../../domain/cluster/impact.ts';
import { formatImpact } from '../../messages/impact.ts';
import { formatSilence, formatSlowHosts } from '../../advice/shared/phrases.ts';
import { formatMissingMembersYaml } from '../../advice/shared/inventory-mismatches.ts';
import { joinSentences } from '../../text/grammar.ts';
import { mono, verbatim, heading, message, note, richTextParts, table, text, people } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime, formatDuration } from '../../text/time.ts';
import { findHeadline, type Headline } from '../../messages/cards/headline.ts';
import { listProblemLines, omitNamedInstances, type ProblemText } from '../../messages/cards/problem-lines.ts';
import { listCauseFindings } from '../../domain/problems/symptoms.ts';
import { checksData } from './checks.ts';
import { nowBlock, remediationData, remediationSummaryBlocks } from './remediation.ts';
import { memberRows } from './members.ts';
import { formatProbeProgress, STATUS_CARD, type ProbeAttempt, formatUnchecked } from '../../messages/cards/status.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import { formatRunName, formatActiveRun } from '../../messages/actions.ts';
import { getUrgency } from '../../domain/finding/checks.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { findUnexplainedStops } from '../../domain/diagnosis/shared/unread-sources.ts';
import { listAccepted, listUnaccepted } from '../../domain/problems/acceptance.ts';
import { ACCEPTANCE_TEXT } from '../../messages/acceptance.ts';
import type { HostUpdates } from '../../domain/diagnosis/host-updates.ts';
import type { UpdateRound } from '../../domain/policy/update-rounds.ts';
import { formatNextRound } from '../../messages/update-schedule.ts';
import { hostUpdatesBlocks, hostUpdatesData } from './host-updates.ts';

export interface StatusView {
  readonly cluster: string;
  readonly description: string | null;
  readonly diagnosis: Triage;
  readonly impact: InstanceImpact;
  /** Absent if this process does not read pending updates. */
  readonly hosts?: readonly HostUpdates[];
  readonly nextRound?: UpdateRound | undefined;
  /** When the probe ended, in ms since the epoch. */
  readonly at: number;
  readonly tookMs: number;
  readonly run?: ActiveRun | null;
  readonly actions: readonly Action[];
}

export function statusData(
  cluster: string,
  diagnosis: Triage,
  hosts: readonly HostUpdates[] = [],
  nextRound?: UpdateRound,
): StatusData {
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
    hosts: hosts.map(hostUpdatesData),
    nextUpdateAt: nextRound === undefined ? null : isoTime(nextRound.startsAt),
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
  const headline = findHeadline(diagnosis);
  const title = `${cluster}: ${isOnlyPaused ? STATUS_CARD.runPaused() : (headline?.text ?? formatAllClear(diagnosis))}`;
  const findingList = selectFindings(diagnosis, headline);
  return message(
    title,
    isOnlyPaused ? 'warning' : getDiagnosisTone(diagnosis),
    [
      heading(title),
      ...(isAllClear(diagnosis) ? [formatHealthySummary(diagnosis)] : findingList.shown).map((each) => text(each)),
      ...impactBlocks(view, findingList),
      ...memberTableBlocks(diagnosis, findingList),
      ...adviceBlocks(diagnosis, run, pkg),
      ...acceptedBlocks(diagnosis),
      ...(diagnosis.unchecked ?? []).map((source) => note(formatUnchecked(source))),
      ...updatesBlocks(view),
      footerNote(view, findingList),
    ],
    actions,
  );
}

/** The card of an outage has no room for them. */
function updatesBlocks({ cluster, diagnosis, hosts = [], run = null, at, nextRound }: StatusView): readonly Block[] {
  if (getDiagnosisTone(diagnosis) === 'danger') return [];
  return [
    ...hostUpdatesBlocks(cluster, hosts, { pkg: getPackaging(diagnosis), hasActiveRun: run !== null, now: at }),
    ...(nextRound === undefined ? [] : [note(formatNextRound(nextRound, at))]),
  ];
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

/** Returns the headline of a cluster without a problem. */
function formatAllClear(diagnosis: Triage): string {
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

export function getDiagnosisTone(diagnosis: Triage): Tone {
  // What opens an incident has the color of that incident's card.
  const hasAlert =
    diagnosis.findings[0]?.severity === 'critical' || listUnaccepted(diagnosis).some(({ isAlert }) => isAlert);
  return hasAlert ? 'danger' : isHealthy(diagnosis) ? 'good' : 'warning';
}

interface FindingList {
  readonly shown: readonly string[];
  /** The findings that the card names. */
  readonly stated: readonly Finding[];
  /** The number of informational findings that it leaves to `explain`. */
  readonly more: number;
}

/** Lists the problems or, if there are none, the informational findings. */
function selectFindings(diagnosis: Diagnosis, headline: Headline | undefined): FindingList {
  const pkg = getPackaging(diagnosis);
  const causes = listCauseFindings(diagnosis).filter(({ kind }) => !isHealthyKind(kind));
  const stated = headline === undefined ? causes : causes.filter((finding) => getUrgency(finding) !== 'info');
  const texts = stated.map((finding): ProblemText => {
    const { name, details } = formatFindingText(finding, pkg);
    return { title: name, details };
  });
  return { shown: listProblemLines(headline ?? { text: '' }, texts), stated, more: causes.length - stated.length };
}

/** Says why a host counts as down, and names the affected instances, unless a finding's title already does. */
function impactBlocks({ diagnosis, impact }: StatusView, { stated }: FindingList): readonly Block[] {
  const problems = listSightings(diagnosis).filter(({ finding }) => stated.includes(finding));
  const sentences = joinSentences(
    ...diagnosis.findings.map((one) => (one.kind === 'member-unreachable' ? formatSilence(one) : null)),
    formatSlowHosts(listSlowHosts(diagnosis)) || null,
    formatImpact(omitNamedInstances(impact, problems)),
  );
  return sentences === '' ? [] : [text(sentences)];
}

/** Builds the member table. It is omitted if all members are online and would share a single row. */
function memberTableBlocks(diagnosis: Diagnosis, { stated }: FindingList): readonly Block[] {
  const { members } = diagnosis;
  const grouped = memberRows(diagnosis);
  // That finding's title has the API extension counts, which a single row would only repeat.
  const areCountsStated = grouped.length === 1 && stated.length === 1 && stated[0]?.kind === 'stale-counter';
  const rows = areCountsStated ? grouped.map((row) => row.slice(0, 2)) : grouped;
  const isPlain = rows.length === 1 && members.every((one) => getShownPhase(one) === 'serving');
  return isPlain ? [] : [table(rows[0]?.map(() => '') ?? [], rows)];
}

/** Says what to do now. An active run keeps any other from being planned, so it comes first unless it needs a repair. */
export function adviceBlocks(
  { findings, remediation }: Triage,
  run: ActiveRun | null,
  pkg: Packaging,
): readonly Block[] {
  if (run === null) return [...remediationSummaryBlocks(remediation, pkg), ...findings.flatMap(configurationFixBlocks)];
  // Once a run has started, advice may describe one of its intermediate states.
  const hasStarted = run.isPaused || run.waitsFor === undefined;
  const steps = remediation.filter((step) => (hasStarted ? cannotWaitForRun(step, run) : !step.isOptional));
  const advice = steps[0]?.action === 'follow-run' ? [] : remediationSummaryBlocks(steps, pkg);
  if (run.isPaused && advice.length === 0) return [nowBlock(formatActiveRun(run))];
  return hasStarted ? [...advice, activeRunBlock(run)] : [activeRunBlock(run), ...advice];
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
