/**
 * The status card: how a cluster stands, in one look. Owns the card and its `data`; the explanation is a view of its own. Facts
 * that are not known read `?` here and are null in the data.
 */
import type { StatusData } from '../../domain/json-output.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { formatPlainFindingTitle, formatFindingTitle } from '../../messages/findings/index.ts';
import { takeFitting, countPhoneLines, PHONE_WIDTH } from '../budget.ts';
import { truncateSentences, plural } from '../../messages/grammar.ts';
import { heading, message, note, richTextParts, table, text } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime } from '../../messages/cards/values.ts';
import { formatDuration } from '../../messages/time.ts';
import { formatOutageHeadline, listMemberStates } from '../../messages/cards/headline.ts';
import { memberRows } from './members.ts';
import { STATUS_CARD, formatProbeProgress, type ProbeAttempt } from '../../messages/cards/status.ts';
import type { StartedRun } from '../../domain/message-params/actions.ts';
import { formatStartedRun } from '../../messages/actions.ts';

export interface StatusView {
  readonly cluster: string;
  readonly description: string | null;
  readonly diagnosis: Diagnosis;
  /** When the probe ended, ms. */
  readonly at: number;
  readonly tookMs: number;
  readonly run?: StartedRun | null;
  readonly actions: readonly Action[];
}

export function statusData(cluster: string, diagnosis: Diagnosis): StatusData {
  const { rows } = diagnosis;
  return {
    kind: 'status',
    cluster,
    findings: diagnosis.findings.map((finding) => {
      const { kind, severity, members } = finding;
      return { kind, severity, members, title: formatFindingTitle(finding) };
    }),
    rows: rows === null ? null : { source: rows.source, member: rows.member, at: isoTime(rows.at) },
    members: diagnosis.members.map(memberData),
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
    daemon: member.phase,
    instances: member.instances,
  };
}

export function statusMessage(view: StatusView): Message {
  const { cluster, diagnosis, actions, run = null } = view;
  const title = `${cluster}: ${formatHeadline(diagnosis)}`;
  const findingList = selectFindings(diagnosis);
  return message(
    title,
    getDiagnosisTone(diagnosis),
    [
      heading(title),
      ...findingList.shown.map((each) => text(each)),
      ...memberTableBlocks(diagnosis),
      ...(run === null ? [] : [text(...richTextParts(formatStartedRun(run)))]),
      footerNote(view, findingList),
    ],
    actions,
  );
}

/** While members are being asked: one line, and no data, since nothing is known yet. */
export function probingMessage(
  cluster: string,
  members: readonly { readonly name: string; readonly answered: boolean | null }[],
  retry: ProbeAttempt | null = null,
): Message {
  return message(formatProbeProgress(cluster, members, retry), 'neutral', []);
}

/** What such a card says once the answer stands elsewhere. */
export function probeFinishedMessage(cluster: string): Message {
  return message(STATUS_CARD.asked(cluster), 'neutral', []);
}

/** The finding that the first line tells in its own words: where every member serves, and it is short enough. */
function findHeadlineFinding({ findings: [worst] }: Diagnosis): Finding | null {
  if (worst === undefined || worst.severity === 'info') return null;
  return countPhoneLines(formatPlainFindingTitle(worst)) <= MAX_HEADLINE_LINES ? worst : null;
}

function formatHeadline(diagnosis: Diagnosis): string {
  const down = formatOutageHeadline(listMemberStates(diagnosis));
  if (down !== null) return down;
  const finding = findHeadlineFinding(diagnosis);
  if (finding !== null) return formatPlainFindingTitle(finding);
  return getDiagnosisTone(diagnosis) === 'good' ? 'in step' : STATUS_CARD.needsAttention();
}

export function getDiagnosisTone(diagnosis: Diagnosis): Tone {
  const worst = diagnosis.findings[0]?.severity ?? 'info';
  return worst === 'critical' ? 'danger' : worst === 'warning' ? 'warning' : 'good';
}

/** Of a title that stands in the first line, and of what is told below it. */
const MAX_HEADLINE_LINES = 2;
const MAX_FINDING_LINES = 3;

interface FindingList {
  readonly shown: readonly string[];
  /** Findings that it leaves out. */
  readonly more: number;
}

/** The worst finding in its own words, and as many of the others as fit; without what the first line says. */
function selectFindings(diagnosis: Diagnosis): FindingList {
  const isDown = formatOutageHeadline(listMemberStates(diagnosis)) !== null;
  const inHeadline = isDown ? null : findHeadlineFinding(diagnosis);
  const titles = diagnosis.findings
    .filter((finding) => finding !== inHeadline && !(isDown && finding.kind === 'member-unreachable'))
    .map((finding) => truncateSentences(formatPlainFindingTitle(finding), MAX_FINDING_LINES * (PHONE_WIDTH - 3)));
  const shown = takeFitting(titles, MAX_FINDING_LINES);
  return { shown, more: titles.length - shown.length };
}

/** Members that all serve what is recorded for them need no row each. */
function memberTableBlocks({ members }: Diagnosis): readonly Block[] {
  const rows = memberRows(members);
  const isPlain = rows.length === 1 && members.every(({ reachable, phase }) => reachable && phase === 'serving');
  return isPlain ? [] : [table(rows[0]?.map(() => '') ?? [], rows)];
}

/** What is the same on all of them, and how fresh it is. */
function footerNote({ description, diagnosis, at, tookMs }: StatusView, { more }: FindingList): Block {
  const isHealthy = getDiagnosisTone(diagnosis) === 'good';
  const parts = [
    more === 0 ? null : plural(more, 'more finding'),
    formatCommonBuild(diagnosis),
    formatRunningInstances(diagnosis),
    `read ${clockTime(at, at)} in ${formatDuration(tookMs)}, ${formatDataSource(diagnosis, at)}`,
    isHealthy ? description : null,
  ];
  return note(parts.filter((part) => part !== null).join(' · '));
}

function formatCommonBuild({ members }: Diagnosis): string | null {
  const answered = members.filter(({ reachable }) => reachable);
  const builds = new Set(
    answered.map(({ version, revision }) => `${parseReleaseVersion(version ?? '') ?? '?'} rev ${revision ?? '?'}`),
  );
  const [only] = builds;
  return builds.size === 1 && only !== undefined ? only : null;
}

function formatRunningInstances({ members }: Diagnosis): string | null {
  const counts = members.flatMap(({ instances }) => (instances === null ? [] : [instances]));
  const total = counts.reduce((sum, each) => sum + each, 0);
  if (counts.length === 0 || (total === 0 && counts.length < members.length)) return null;
  return `${counts.length < members.length ? 'at least ' : ''}${plural(total, 'instance')}`;
}

function formatDataSource({ rows }: Diagnosis, at: number): string {
  if (rows === null) return STATUS_CARD.noRecords();
  if (rows.source === 'live') return `live through ${rows.member}`;
  return STATUS_CARD.recordsFromDisk(rows.member, formatDuration(Math.max(0, at - rows.at)));
}
