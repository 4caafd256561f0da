/**
 * Implements `timeline`: shows the entries of an incident, a run, a cluster or everything that the user may view, as a
 * card or as a file.
 */
import type { Message } from '../../chat/message.ts';
import { progressMessage } from '../../chat/views/answers.ts';
import { fileMessage, timelineData, timelineMessage } from '../../chat/views/timeline.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { formatTimelineSubject, TIMELINE_CARD } from '../../messages/cards/timeline.ts';
import { didYouMean, formatAmbiguousMember, quoteInput } from '../../messages/answers/parse-errors.ts';
import { buildNoteCommand, formatFilteredTimeline, formatMaybeArchivedHint } from '../../messages/answers/timelines.ts';
import type { FileAttachment, RenderedMessage } from '../../ports/chat.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { REPORT_FORMAT_INFO, type ReportFormat } from '../../report/formats.ts';
import { replyWithProblem } from '../context/error-replies.ts';
import { visibleClusters } from '../context/role-checks.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import { isStandaloneConsole } from '../routing/card-addresses.ts';
import { chooseIncident } from '../incident/choose-incident.ts';
import { isIdPrefix, matchName, trimPunctuation } from '../parser/match-name.ts';
import { suggest } from '../parser/suggest.ts';
import { chooseRun } from '../run/choose-run.ts';
import {
  renderExportFile,
  listQuotes,
  loadReportSubject,
  loadRuns,
  MAX_FILE_ENTRIES,
  type ExportScope,
} from '../incident/timeline-export.ts';
import { includesCluster, toReadingPlace } from '../context/place.ts';
import { loadOutline, streamExportFile } from './long-export.ts';

/** The number of entries in the JSON data. */
const MAX_DATA_ENTRIES = 100;
/** Most entries are steps, which the card folds into their run. */
const MAX_CARD_ENTRIES = 1_000;

/** The incident, run or cluster that `timeline` shows (or everything), and the next command to suggest. */
interface TimelineTarget extends Omit<ExportScope, 'entries'> {
  readonly query: TimelineQuery;
  readonly next: string;
  /** Set if the timeline is limited to one member of the cluster. */
  readonly member?: string;
  /** Set if the timeline is limited to what happened from this time on. */
  readonly from?: number;
}

/**
 * `about` is a cluster, a member, a run ID, an incident ID, or `incident` for the latest one. Null selects the subject of the current thread, or otherwise
 * everything. Without a format, the reply is a card, with a chart if one can be rendered.
 */
export async function showTimeline(
  ctx: CommandContext,
  about: string | null,
  format: ReportFormat | null,
  sinceMs: number | null = null,
): Promise<void> {
  const whole = await resolveTarget(ctx, about);
  if (whole === null) return;
  const from = sinceMs === null ? null : ctx.deps.clock.nowMs() - sinceMs;
  const target = from === null ? whole : { ...whole, from, query: { ...whole.query, from } };
  await (format === null ? postCard(ctx, target) : postFile(ctx, target, format));
}

/**
 * Resolves the argument of `timeline` to an incident, a run, a cluster or everything. Returns null after replying with
 * the reason why nothing matched.
 */
async function resolveTarget(ctx: CommandContext, about: string | null): Promise<TimelineTarget | null> {
  if (about === null) return resolveImpliedTarget(ctx);
  const names = visibleClusters(ctx.person, ctx.deps.clusters).map((each) => each.name);
  const named = matchName(names, about)?.name;
  const cluster = named === undefined ? undefined : findCluster(ctx.deps, named);
  if (cluster !== undefined) {
    const { name } = cluster;
    const query = { cluster: name };
    return { kind: 'cluster', name, cluster: name, incident: null, query, next: `status ${name}` };
  }
  const matching = listMemberTargets(ctx, about);
  const local = matching.filter(({ name }) => includesCluster(ctx.place, name));
  const members = local.length > 0 ? local : matching;
  if (members.length === 1) return members[0] ?? null;
  if (members[0]?.member !== undefined) {
    const text = formatAmbiguousMember(
      [members[0].member],
      members.map(({ name }) => name),
    );
    const next = unprefixedCommand(`timeline ${members[0].name}/${members[0].member}`);
    await replyWithProblem(ctx, { code: 'bad-argument', text, next });
    return null;
  }
  const id = trimPunctuation(about).toLowerCase();
  if (id === 'incident') return resolveLatestIncident(ctx);
  if (isIdPrefix('run', id)) return resolveRunTarget(ctx, id);
  if (isIdPrefix('incident', id)) return resolveIncidentTarget(ctx, id);
  const suggestion = suggest(trimPunctuation(about), names);
  await replyWithProblem(ctx, {
    code: 'unknown-cluster',
    text: `No cluster, member, run or incident matches ${quoteInput(about)}.${didYouMean(suggestion)}`,
    next: unprefixedCommand(`timeline ${suggestion ?? names[0] ?? ''}`.trim()),
  });
  return null;
}

async function resolveImpliedTarget(ctx: CommandContext): Promise<TimelineTarget | null> {
  const { run, incident, clusters } = toReadingPlace(ctx.place);
  if (run !== null) return resolveRunTarget(ctx, run);
  if (incident !== null) return resolveIncidentTarget(ctx, incident);
  return clusters[0] === undefined ? buildEverythingTarget(ctx) : resolveTarget(ctx, clusters[0]);
}

/** Returns a target for each member that `about` names, as `m2` or `prod/m2`. */
function listMemberTargets(ctx: CommandContext, about: string): readonly TimelineTarget[] {
  return visibleClusters(ctx.person, ctx.deps.clusters).flatMap(({ name, members }): TimelineTarget[] => {
    const typed = about.startsWith(`${name}/`) ? about.slice(name.length + 1) : about;
    const member = matchName(
      members.map((each) => each.name),
      typed,
    )?.name;
    if (member === undefined) return [];
    const query = { cluster: name, member };
    return [{ kind: 'cluster', name, cluster: name, incident: null, member, query, next: `timeline ${name}` }];
  });
}

/** Selects the incident of the current thread, or else the newest one. */
async function resolveLatestIncident(ctx: CommandContext): Promise<TimelineTarget | null> {
  const place = toReadingPlace(ctx.place);
  const visible = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  const clusters = visible.filter((name) => includesCluster(place, name));
  const [newest] = ctx.deps.store.listIncidents({ clusters, limit: 1 });
  return resolveIncidentTarget(ctx, place.incident ?? newest?.id ?? null);
}

async function resolveRunTarget(ctx: CommandContext, id: string): Promise<TimelineTarget | null> {
  const chosen = await chooseRun(ctx, { id, acceptedStates: [], command: 'timeline' });
  if (!chosen.ok) {
    await replyNotFound(ctx, id, chosen.error);
    return null;
  }
  const { cluster, id: run }: { readonly cluster: ExportScope['cluster']; readonly id: RunId } = chosen.value;
  return { kind: 'run', name: run, cluster, incident: null, query: { run }, next: `runs ${run}` };
}

async function resolveIncidentTarget(ctx: CommandContext, id: string | null): Promise<TimelineTarget | null> {
  const chosen = chooseIncident(ctx, { id, cluster: null, acceptedStates: [], command: 'timeline' });
  if (!chosen.ok) {
    await replyNotFound(ctx, id ?? '', chosen.error);
    return null;
  }
  const incident = chosen.value;
  const next = incident.state === 'resolved' ? `status ${incident.cluster}` : buildNoteCommand(incident.id);
  const query = { incident: incident.id };
  return { kind: 'incident', name: incident.id, cluster: incident.cluster, incident, query, next };
}

/**
 * Replies with the error from looking up a run or incident. For an unknown ID, adds a hint that it may have been
 * archived, if any archive exists.
 */
async function replyNotFound(ctx: CommandContext, id: string, errorReply: RenderedMessage): Promise<void> {
  const { data } = errorReply;
  const isUnknown = data?.kind === 'problem' && (data.code === 'unknown-run' || data.code === 'unknown-incident');
  if (!isUnknown) return ctx.replyPrivately(errorReply);
  const notes = ctx.deps.store.listTimeline({ cluster: null, kind: 'note' });
  if (!notes.some(({ says }) => says?.some(({ code }) => code === 'archived'))) return ctx.replyPrivately(errorReply);
  const { text, next } = formatMaybeArchivedHint(id);
  await replyWithProblem(ctx, { code: data.code, text: `${data.text} ${text}`, next });
}

function buildEverythingTarget(ctx: CommandContext): TimelineTarget {
  const visible = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  const query = { clusters: [null, ...visible] };
  return { kind: 'everything', name: 'everything', cluster: null, incident: null, query, next: 'status' };
}

function formatSubject({ kind, name, member, from }: TimelineTarget): string | null {
  const subject = kind === 'everything' ? null : formatTimelineSubject(kind, name);
  return member === undefined && from === undefined ? subject : formatFilteredTimeline(subject, member, from);
}

async function postCard(ctx: CommandContext, target: TimelineTarget): Promise<void> {
  const found = ctx.deps.store.listTimeline({ ...target.query, limit: MAX_CARD_ENTRIES + 1 });
  const shown = { ...target, entries: found.slice(-MAX_CARD_ENTRIES) };
  const chart = await renderChart(ctx, shown);
  const message = timelineMessage({
    about: formatSubject(target),
    now: ctx.deps.clock.nowMs(),
    entries: shown.entries,
    isPartial: found.length > shown.entries.length,
    runs: loadRuns(ctx.deps.store, shown.entries),
    next: target.next,
    chartFile: chart?.name ?? null,
  });
  const data = timelineData(shown.entries.slice(-MAX_DATA_ENTRIES));
  await ctx.post({ message, data, quotes: listQuotes(shown.entries), ...(chart !== null && { files: [chart] }) });
}

/**
 * Renders the timeline chart. A timeline of all clusters (`everything`) gets none, because the clusters are unrelated.
 */
async function renderChart({ deps }: CommandContext, target: ExportScope): Promise<FileAttachment | null> {
  if (target.kind === 'everything' || target.entries.length === 0 || deps.imageRenderer === undefined) return null;
  const file = await renderExportFile(deps, loadReportSubject(deps, target), 'png');
  if (file.ok) return file.value;
  deps.log.warn('failed to render timeline chart', { reason: file.error });
  return null;
}

async function postFile(ctx: CommandContext, target: TimelineTarget, format: ReportFormat): Promise<void> {
  const { store, chats } = ctx.deps;
  const all = store.countTimeline(target.query);
  // A standalone console has no other users to block, so it exports all entries.
  const isLong = all > MAX_FILE_ENTRIES && isStandaloneConsole(chats);
  const showRead = (read: number): Promise<unknown> =>
    ctx.post({ message: progressMessage(TIMELINE_CARD.reading(read, all)), data: null, interim: true });
  // Only JSON can be checked against the hashes, and a console's user can read the database anyway.
  const query = { ...target.query, verbatim: format === 'json' && ctx.address.platform === 'console' };
  const subject = await (isLong
    ? loadOutline(ctx.deps, { ...target, query }, showRead)
    : loadNewest(ctx, { ...target, query }));
  const data = timelineData(store.listTimeline({ ...target.query, limit: MAX_DATA_ENTRIES }));
  const describe = (file: string, bytes: number | null): Message =>
    fileMessage({
      about: formatSubject(target),
      now: ctx.deps.clock.nowMs(),
      format: REPORT_FORMAT_INFO[format].name,
      file,
      bytes,
      entries: subject.entries.length,
      all,
      range: subject.range,
      head: subject.head,
      isImage: format === 'png',
      isReport: format === 'html' && (target.kind === 'incident' || target.kind === 'run'),
      next: target.next,
    });
  if (isLong && format !== 'png') {
    const streamedFile = streamExportFile(store, subject, format, query);
    await ctx.post({ message: describe(streamedFile.name, null), data, streamedFile });
    return;
  }
  const file = await renderExportFile(ctx.deps, subject, format);
  if (!file.ok) {
    await replyWithProblem(ctx, {
      code: 'internal',
      text: `Could not render the timeline image: ${file.error ?? 'this installation has no image renderer'}.`,
      next: unprefixedCommand(`timeline ${target.name === 'everything' ? '' : `${target.name} `}--format svg`),
    });
    return;
  }
  const quotes = listQuotes(subject.entries.map(({ entry }) => entry));
  await ctx.post({
    message: describe(file.value.name, file.value.bytes.byteLength),
    data,
    files: [file.value],
    quotes,
  });
}

/** Lets other commands run between the stages of an export. */
async function loadNewest({ deps }: CommandContext, target: TimelineTarget): Promise<ReportSubject> {
  const isShared = !isStandaloneConsole(deps.chats);
  const entries = deps.store.listTimeline({ ...target.query, limit: MAX_FILE_ENTRIES });
  if (isShared) await deps.timers.sleep(0);
  const subject = loadReportSubject(deps, { ...target, entries });
  if (isShared) await deps.timers.sleep(0);
  return subject;
}
