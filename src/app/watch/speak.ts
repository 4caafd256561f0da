/**
 * What the watch says, made durable: an incident with its explanation in the thread, a warning in the channel, the end of an
 * incident. Everything goes through the store and its outbox. Saying the same twice adds nothing.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { canonicalJson } from '../../domain/common/canonical.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import { requireIncidentId } from '../../domain/common/ids.ts';
import {
  INCIDENT_SEVERITIES,
  REOPEN_GRACE_MS,
  type Incident,
  type IncidentSeverity,
} from '../../domain/incident/incident.ts';
import type { WatchSays } from '../../domain/message-params/entry.ts';
import type { NewTimelineEntry, TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Word } from '../../domain/watch/decide.ts';
import type { Address } from '../../ports/chat.ts';
import { overWords, troubleTitle, troubleWords, forewarningWords } from '../../messages/watch.ts';
import { evidenceWords } from '../../messages/evidence.ts';
import { isConsoleAlone } from '../context/console-alone.ts';
import { momentOf } from '../status/findings-memory.ts';
import { announceEntry } from '../context/milestones.ts';
import type { WatchDeps } from './deps.ts';
import { commandWords } from '../../domain/finding/remediation.ts';
import { CHATS } from '../../domain/policy/person.ts';

const ACTOR = 'lockstep';
const LONGEST_TITLE = 200;
const LONGEST_EVIDENCE = 2_000;
const MOST_EVIDENCE = 6;
/** Entries of the recent past among which a repetition is looked for. */
const RECENT = 200;

type Said<K extends Word['kind']> = Extract<Word, { readonly kind: K }>;

export async function speak(deps: WatchDeps, cluster: ClusterConfig, word: Word): Promise<void> {
  switch (word.kind) {
    case 'trouble':
      await tellTrouble(deps, cluster, word);
      break;
    case 'warning':
      await tellWarnings(deps, cluster, word);
      break;
    case 'over':
      await tellEnd(deps, cluster, word);
      break;
    default:
      return assertNever(word);
  }
  deps.outbox.kick();
}

/** Where the watch speaks: the cluster's channels; the console when it is the only chat. */
function placesOf({ chats }: Pick<WatchDeps, 'chats'>, { channels }: ClusterConfig): readonly Address[] {
  const places = CHATS.flatMap((platform): Address[] => {
    const channel = channels[platform];
    return channel === null || !chats.has(platform) ? [] : [{ platform, channel, user: null, thread: null }];
  });
  if (places.length > 0 || !isConsoleAlone(chats)) return places;
  return [{ platform: 'console', channel: 'console', user: null, thread: null }];
}

async function tellTrouble(deps: WatchDeps, cluster: ClusterConfig, word: Said<'trouble'>): Promise<void> {
  const incident = await openIncident(deps, cluster, word);
  if (incident === null) return;
  const seen = { at: word.badSince, since: word.lastGood };
  const entries = word.troubles.map((trouble): NewTimelineEntry => {
    const { finding } = trouble;
    return {
      ...entryOf(cluster, incident, saysAbout('trouble', finding), troubleWords(trouble, word.stuck)),
      ...momentOf(finding, seen),
      finding: trouble.kind,
      members: trouble.members,
      evidence: evidenceOf(finding),
    };
  });
  for (const entry of await appendOnce(deps, entries, word.badSince)) {
    await announceEntry(deps, { kind: 'incident', incident: incident.id }, entry);
  }
}

/** Opened, joined, or opened again; null when the cluster has no channel to open it in. */
async function openIncident(deps: WatchDeps, cluster: ClusterConfig, word: Said<'trouble'>): Promise<Incident | null> {
  const [place, ...others] = placesOf(deps, cluster);
  if (place === undefined) {
    deps.log.warn('the watch saw trouble and has no channel to say it in', { cluster: cluster.name });
    return null;
  }
  const { platform, channel, thread } = place;
  const cardIn = (address: Address) => ({ id: deps.ids.messageId(), address });
  const opened = await deps.store.openIncident({
    incident: {
      id: requireIncidentId(deps.ids.incidentId()),
      cluster: cluster.name,
      title: cut(troubleTitle(word), LONGEST_TITLE),
      severity: severityOf(word),
      origin: 'watch',
      place: { platform, channel, thread },
      opened: { at: deps.clock.nowMs(), by: ACTOR },
    },
    graceMs: REOPEN_GRACE_MS,
    because: { findings: word.troubles.map(({ kind }) => kind), since: word.badSince },
    card: cardIn(place),
    mirrors: others.map(cardIn),
  });
  return opened.kind === 'joined' ? worsened(deps, opened.incident, word) : opened.incident;
}

/** One that was open already may be more than it was: its entry calls people again. */
async function worsened(deps: WatchDeps, incident: Incident, word: Said<'trouble'>): Promise<Incident> {
  const severity = severityOf(word);
  if (INCIDENT_SEVERITIES.indexOf(severity) >= INCIDENT_SEVERITIES.indexOf(incident.severity)) return incident;
  const change = { kind: 'worsen', severity, why: troubleTitle(word) } as const;
  const moment = { at: deps.clock.nowMs(), by: ACTOR };
  const changed = await deps.store.changeIncident({ incident: incident.id, change, moment });
  if (changed.kind !== 'changed') return incident;
  const entry = (await deps.store.listTimeline({ incident: incident.id, kind: 'incident-worsened' })).at(-1);
  if (entry !== undefined) await announceEntry(deps, { kind: 'incident', incident: incident.id }, entry);
  return changed.incident;
}

function severityOf({ troubles, anyServes }: Said<'trouble'>): IncidentSeverity {
  if (!anyServes) return 'critical';
  return troubles.some(({ severity }) => severity === 'critical') ? 'major' : 'minor';
}

async function tellWarnings(deps: WatchDeps, cluster: ClusterConfig, { warnings }: Said<'warning'>): Promise<void> {
  const open = await deps.store.findOpenIncident(cluster.name);
  const now = deps.clock.nowMs();
  const entries = warnings.map((warning): NewTimelineEntry => {
    const code = warning.finding.way.command?.name === 'upgrade' ? 'offer' : 'warning';
    return {
      ...entryOf(cluster, open, saysAbout(code, warning.finding), forewarningWords(cluster.name, warning)),
      happenedAt: now,
      finding: warning.kind,
      members: warning.members,
    };
  });
  for (const entry of await appendOnce(deps, entries, now - REOPEN_GRACE_MS)) {
    if (open !== null) await announceEntry(deps, { kind: 'incident', incident: open.id }, entry);
    else await postEntry(deps, cluster, entry);
  }
}

/** A message of its own in each channel of the cluster. */
async function postEntry(deps: WatchDeps, cluster: ClusterConfig, { sequence }: TimelineEntry): Promise<void> {
  const subject = { kind: 'timeline-entry', sequence } as const;
  for (const address of placesOf(deps, cluster)) {
    await deps.store.addCard({ id: `watch-t${sequence}-${address.platform}`, subject, address, parent: null });
  }
}

/** What the watch opened, or a run mitigated, is resolved; a person's own incident is theirs to close. */
async function tellEnd(deps: WatchDeps, cluster: ClusterConfig, word: Said<'over'>): Promise<void> {
  const incident = await deps.store.findOpenIncident(cluster.name);
  if (incident === null) return;
  const summary = overWords(incident, word);
  if (incident.origin === 'watch' || incident.state === 'mitigated') {
    const moment = { at: deps.clock.nowMs(), by: ACTOR };
    await deps.store.changeIncident({ incident: incident.id, change: { kind: 'resolve', summary }, moment });
    return;
  }
  const note: NewTimelineEntry = {
    ...entryOf(cluster, incident, { code: 'over' }, summary),
    happenedAt: word.goodSince,
  };
  for (const entry of await appendOnce(deps, [note], word.goodSince)) {
    await announceEntry(deps, { kind: 'incident', incident: incident.id }, entry);
  }
}

function saysAbout(code: WatchSays['code'], { way }: Finding): WatchSays {
  return way.command === null ? { code } : { code, advises: commandWords(way.command) };
}

function entryOf(cluster: ClusterConfig, incident: Incident | null, says: WatchSays, text: string): NewTimelineEntry {
  return {
    happenedAt: 0,
    kind: 'watch-said',
    cluster: cluster.name,
    run: null,
    incident: incident?.id ?? null,
    member: null,
    actor: ACTOR,
    text,
    evidence: null,
    says: [says],
  };
}

function evidenceOf({ evidence }: Finding): string | null {
  const lines = evidence.slice(0, MOST_EVIDENCE).map((one) => `${one.member} [${one.source}] ${evidenceWords(one)}`);
  return lines.length === 0 ? null : cut(lines.join('\n'), LONGEST_EVIDENCE);
}

/** Entries that are there since `from` are given back as they are: an earlier process had got so far. */
async function appendOnce(
  { store, clock }: WatchDeps,
  entries: readonly NewTimelineEntry[],
  from: number,
): Promise<readonly TimelineEntry[]> {
  const [first] = entries;
  if (first?.cluster == null) return [];
  const recent = await store.listTimeline({ cluster: first.cluster, limit: RECENT });
  const found = (entry: NewTimelineEntry): TimelineEntry | undefined =>
    recent.find((each) => each.recordedAt >= from && topicOf(each) === topicOf(entry));
  const missing = entries.filter((entry) => found(entry) === undefined);
  const added = missing.length === 0 ? [] : await store.appendTimeline(missing, clock.nowMs());
  return [...entries.flatMap((entry) => found(entry) ?? []), ...added];
}

/** What it says of what, whatever the words: two with the same topic say the same. */
function topicOf({ kind, says, finding, members }: NewTimelineEntry): string {
  return canonicalJson({ kind, codes: says?.map(({ code }) => code), finding, members });
}

function cut(text: string, most: number): string {
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}
