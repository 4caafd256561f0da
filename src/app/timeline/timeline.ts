/** `timeline`: what is on record of an incident, a cluster, a run or everything that the person may see; in the thread, or as a file. */
import { fileMessage, timelineData, timelineMessage } from '../../chat/views/timeline.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { FilePart, Rendered } from '../../ports/chat.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { FORMAT_WORDS, type ReportFormat } from '../../report/formats.ts';
import { noTimelineWords } from '../../messages/answers/lines.ts';
import { noPictureWords, noteNext, perhapsArchived } from '../../messages/answers/timelines.ts';
import { answerProblem } from '../context/answer.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { findCluster } from '../context/clusters.ts';
import { isConsoleAlone } from '../context/console-alone.ts';
import { chooseIncident, findThreadCard } from '../incident/incident-choice.ts';
import { isIdPrefix, readName, withoutMarks } from '../parser/name-word.ts';
import { fileOf, subjectOf, type Reported } from './report.ts';
import { chooseRun } from '../run/run-choice.ts';
import { suggest } from '../parser/suggest.ts';
import { bare } from '../../domain/common/rich-text.ts';

const MOST_SHOWN = 100;
/** Of a file for a chat: while it is written nobody else is answered, which has to be over before anybody notices. */
const MOST_IN_FILE = 2_000;

/** What was asked for, and what to type next. */
interface Found extends Omit<Reported, 'entries'> {
  /** The entries are those that fit any of them. */
  readonly queries: readonly TimelineQuery[];
  readonly next: string;
}

/** Its newest entries, and how many there are in all. */
interface Read extends Reported {
  readonly all: number;
}

async function read({ deps }: Call, found: Found, most: number): Promise<Read> {
  const parts: TimelineEntry[] = [];
  let all = 0;
  for (const query of found.queries) {
    parts.push(...(await deps.store.listTimeline({ ...query, limit: most })));
    all += await deps.store.countTimeline(query);
  }
  const entries = parts.toSorted((a, b) => a.sequence - b.sequence).slice(-most);
  return { ...found, entries, all };
}

/**
 * `about` is a cluster's name, a run's or an incident's id; null means the incident of this thread, else everything. Without a
 * format it is a card, with a picture where one can be drawn.
 */
export async function showTimeline(call: Call, about: string | null, format: ReportFormat | null): Promise<void> {
  const found = await find(call, about);
  if (found === null) return;
  await (format === null ? postCard(call, found) : postFile(call, found, format));
}

/** Null when the person was told why there is nothing. */
async function find(call: Call, about: string | null): Promise<Found | null> {
  const card = about === null ? await findThreadCard(call) : null;
  if (card?.subject.kind === 'incident') return ofIncident(call, card.subject.incident);
  if (about === null) return everything(call);
  const names = visibleClusters(call.person, call.deps.clusters).map((each) => each.name);
  const named = readName(names, about)?.name;
  const cluster = named === undefined ? undefined : findCluster(call.deps, named);
  if (cluster !== undefined) {
    const { name } = cluster;
    const queries = [{ cluster: name }];
    return { kind: 'cluster', name, cluster: name, incident: null, queries, next: `status ${name}` };
  }
  const id = withoutMarks(about).toLowerCase();
  if (isIdPrefix('run', id)) return ofRun(call, id);
  if (isIdPrefix('incident', id)) return ofIncident(call, id);
  const near = suggest(withoutMarks(about), names);
  await answerProblem(call, {
    code: 'unknown-cluster',
    text: noTimelineWords(about, near),
    next: bare(`timeline ${near ?? names[0] ?? ''}`.trim()),
  });
  return null;
}

async function ofRun(call: Call, id: string): Promise<Found | null> {
  const chosen = await chooseRun(call, { id, fits: [], command: 'timeline' });
  if (!chosen.ok) {
    await tellNotFound(call, id, chosen.error);
    return null;
  }
  const { cluster, id: run }: { readonly cluster: Reported['cluster']; readonly id: RunId } = chosen.value;
  return { kind: 'run', name: run, cluster, incident: null, queries: [{ run }], next: `runs ${run}` };
}

async function ofIncident(call: Call, id: string): Promise<Found | null> {
  const chosen = await chooseIncident(call, { id, cluster: null, fits: [], command: 'timeline' });
  if (!chosen.ok) {
    await tellNotFound(call, id, chosen.error);
    return null;
  }
  const incident = chosen.value;
  const next = incident.state === 'resolved' ? `status ${incident.cluster}` : noteNext(incident.id);
  const queries = [{ incident: incident.id }];
  return { kind: 'incident', name: incident.id, cluster: incident.cluster, incident, queries, next };
}

/** An id that the database does not know may have been archived. */
async function tellNotFound(call: Call, id: string, answer: Rendered): Promise<void> {
  const { data } = answer;
  const isUnknown = data?.kind === 'problem' && (data.code === 'unknown-run' || data.code === 'unknown-incident');
  if (!isUnknown) return call.tell(answer);
  const notes = await call.deps.store.listTimeline({ cluster: null, kind: 'note' });
  if (!notes.some(({ says }) => says?.some(({ code }) => code === 'archived'))) return call.tell(answer);
  const { text, next } = perhapsArchived(id);
  await answerProblem(call, { code: data.code, text: `${data.text} ${text}`, next });
}

function everything(call: Call): Found {
  const visible = visibleClusters(call.person, call.deps.clusters).map(({ name }) => ({ cluster: name }));
  const queries = [{ cluster: null }, ...visible];
  return { kind: 'everything', name: 'everything', cluster: null, incident: null, queries, next: 'status' };
}

async function postCard(call: Call, found: Found): Promise<void> {
  const shown = await read(call, found, MOST_SHOWN);
  const picture = await pictureOf(call, shown);
  const message = timelineMessage({
    about: found.name,
    entries: shown.entries,
    omitted: shown.all - shown.entries.length,
    next: found.next,
    picture: picture?.name ?? null,
  });
  const data = timelineData(shown.entries);
  await call.post(picture === null ? { message, data } : { message, data, files: [picture] });
}

/** Of everything at once there is none: the clusters have nothing to do with one another. */
async function pictureOf({ deps }: Call, found: Reported): Promise<FilePart | null> {
  if (found.kind === 'everything' || found.entries.length === 0 || deps.picture === undefined) return null;
  const file = await fileOf(deps, await subjectOf(deps, found), 'png');
  if (file.ok) return file.value;
  deps.log.warn('a picture could not be drawn', { reason: file.error });
  return null;
}

async function postFile(call: Call, found: Found, format: ReportFormat): Promise<void> {
  // Nobody else waits for that process: it writes all of it.
  const isAlone = isConsoleAlone(call.deps.chats);
  const written = await read(call, found, isAlone ? Number.MAX_SAFE_INTEGER : MOST_IN_FILE);
  if (!isAlone) await call.deps.timers.sleep(0);
  const subject = await subjectOf(call.deps, written);
  if (!isAlone) await call.deps.timers.sleep(0);
  const file = await fileOf(call.deps, subject, format);
  if (!file.ok) {
    await answerProblem(call, {
      code: 'internal',
      text: noPictureWords(file.error),
      next: bare(`timeline ${found.name === 'everything' ? '' : `${found.name} `}--format svg`),
    });
    return;
  }
  const { name, bytes } = file.value;
  const message = fileMessage({
    about: found.name,
    format: FORMAT_WORDS[format].name,
    file: name,
    bytes: bytes.byteLength,
    entries: subject.entries.length,
    all: written.all,
    range: subject.range,
    head: subject.head,
    isPicture: format === 'png',
    next: found.next,
  });
  await call.post({ message, data: timelineData(written.entries.slice(-MOST_SHOWN)), files: [file.value] });
}
