/**
 * The status card: how a cluster stands, in one look. Owns the card and its `data`; the explanation is a view of its own. Facts
 * that are not known read `?` here and are null in the data.
 */
import type { StatusData } from '../../domain/json-output.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { releaseOf } from '../../domain/observation/release.ts';
import { plainTitleOf, titleOf } from '../../messages/findings/index.ts';
import { fitting, linesOf, PHONE_WIDTH } from '../budget.ts';
import { shortened, plural } from '../../messages/grammar.ts';
import { heading, message, note, phraseParts, table, text } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { clockTime, isoTime } from '../../messages/cards/values.ts';
import { describeDuration } from '../../messages/spans.ts';
import { headlineOf, standingsOf } from '../../messages/cards/headline.ts';
import { memberRows } from './members.ts';
import { STATUS_CARD, askingWords, type ProbeAttempt } from '../../messages/cards/status.ts';
import type { StartedRun } from '../../domain/message-params/acts.ts';
import { startedRunWords } from '../../messages/acts.ts';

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
      return { kind, severity, members, title: titleOf(finding) };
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
  const title = `${cluster}: ${headOf(diagnosis)}`;
  const story = storyOf(diagnosis);
  return message(
    title,
    toneOf(diagnosis),
    [
      heading(title),
      ...story.shown.map((each) => text(each)),
      ...rowsOf(diagnosis),
      ...(run === null ? [] : [text(...phraseParts(startedRunWords(run)))]),
      readNote(view, story),
    ],
    actions,
  );
}

/** While members are being asked: one line, and no data, since nothing is known yet. */
export function askingMessage(
  cluster: string,
  members: readonly { readonly name: string; readonly answered: boolean | null }[],
  retry: ProbeAttempt | null = null,
): Message {
  return message(askingWords(cluster, members, retry), 'neutral', []);
}

/** What such a card says once the answer stands elsewhere. */
export function askedMessage(cluster: string): Message {
  return message(STATUS_CARD.asked(cluster), 'neutral', []);
}

/** The finding that the first line tells in its own words: where every member serves, and it is short enough. */
function findingInHead({ findings: [worst] }: Diagnosis): Finding | null {
  if (worst === undefined || worst.severity === 'info') return null;
  return linesOf(plainTitleOf(worst)) <= MOST_TITLE_LINES ? worst : null;
}

function headOf(diagnosis: Diagnosis): string {
  const down = headlineOf(standingsOf(diagnosis));
  if (down !== null) return down;
  const told = findingInHead(diagnosis);
  if (told !== null) return plainTitleOf(told);
  return toneOf(diagnosis) === 'good' ? 'in step' : STATUS_CARD.needsAttention();
}

export function toneOf(diagnosis: Diagnosis): Tone {
  const worst = diagnosis.findings[0]?.severity ?? 'info';
  return worst === 'critical' ? 'danger' : worst === 'warning' ? 'warning' : 'good';
}

/** Of a title that stands in the first line, and of what is told below it. */
const MOST_TITLE_LINES = 2;
const MOST_STORY_LINES = 3;

interface Story {
  readonly shown: readonly string[];
  /** Findings that it leaves out. */
  readonly more: number;
}

/** The worst finding in its own words, and as many of the others as fit; without what the first line says. */
function storyOf(diagnosis: Diagnosis): Story {
  const isDown = headlineOf(standingsOf(diagnosis)) !== null;
  const inHead = isDown ? null : findingInHead(diagnosis);
  const titles = diagnosis.findings
    .filter((finding) => finding !== inHead && !(isDown && finding.kind === 'member-unreachable'))
    .map((finding) => shortened(plainTitleOf(finding), MOST_STORY_LINES * (PHONE_WIDTH - 3)));
  const shown = fitting(titles, MOST_STORY_LINES);
  return { shown, more: titles.length - shown.length };
}

/** Members that all serve what is recorded for them need no row each. */
function rowsOf({ members }: Diagnosis): readonly Block[] {
  const rows = memberRows(members);
  const isPlain = rows.length === 1 && members.every(({ reachable, phase }) => reachable && phase === 'serving');
  return isPlain ? [] : [table(rows[0]?.map(() => '') ?? [], rows)];
}

/** What is the same on all of them, and how fresh it is. */
function readNote({ description, diagnosis, at, tookMs }: StatusView, { more }: Story): Block {
  const isWell = toneOf(diagnosis) === 'good';
  const parts = [
    more === 0 ? null : plural(more, 'more finding'),
    sameBuild(diagnosis),
    runningInstances(diagnosis),
    `read ${clockTime(at, at)} in ${describeDuration(tookMs)}, ${sourceOf(diagnosis, at)}`,
    isWell ? description : null,
  ];
  return note(parts.filter((part) => part !== null).join(' · '));
}

function sameBuild({ members }: Diagnosis): string | null {
  const answered = members.filter(({ reachable }) => reachable);
  const builds = new Set(
    answered.map(({ version, revision }) => `${releaseOf(version ?? '') ?? '?'} rev ${revision ?? '?'}`),
  );
  const [only] = builds;
  return builds.size === 1 && only !== undefined ? only : null;
}

function runningInstances({ members }: Diagnosis): string | null {
  const known = members.flatMap(({ instances }) => (instances === null ? [] : [instances]));
  const total = known.reduce((sum, each) => sum + each, 0);
  if (known.length === 0 || (total === 0 && known.length < members.length)) return null;
  return `${known.length < members.length ? 'at least ' : ''}${plural(total, 'instance')}`;
}

function sourceOf({ rows }: Diagnosis, at: number): string {
  if (rows === null) return STATUS_CARD.noRecords();
  if (rows.source === 'live') return `live through ${rows.member}`;
  return STATUS_CARD.recordsFromDisk(rows.member, describeDuration(Math.max(0, at - rows.at)));
}
