/**
 * `incident`: opened, taken, closed and annotated by people. Each change is one commit of the store; the card in the channel is
 * edited by the outbox, and the person gets a short answer of their own.
 */
import type { Part } from '../../chat/build.ts';
import { incidentAnswer, incidentData, incidentsData, incidentsMessage } from '../../chat/views/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { requireIncidentId } from '../../domain/common/ids.ts';
import type { IncidentChange } from '../../domain/incident/incident-machine.ts';
import {
  REOPEN_GRACE_MS,
  type Incident,
  type IncidentOrigin,
  type IncidentSeverity,
} from '../../domain/incident/incident.ts';
import type { Because } from '../../domain/incident/lead-up.ts';
import { describePerson } from '../../domain/policy/person.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { OpenIncident } from '../../ports/store.ts';
import {
  incidentChangedWords,
  noEntryWords,
  notedWords,
  nothingNotedTitle,
  notNowWords,
  openedWords,
  otherIncidentOpenWords,
} from '../../messages/answers/incidents.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { announceEntry } from '../context/milestones.ts';
import { answerProblem, refuse } from '../context/answer.ts';
import { refusedRole, visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { requireCluster } from '../context/clusters.ts';
import { findPlaceWords } from '../context/card-place.ts';
import { placesOf } from '../context/places.ts';
import { lxd, bare } from '../../domain/common/rich-text.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { titleOf } from '../../messages/findings/index.ts';
import { askedForTitle } from '../../messages/incidents/opening.ts';

const MOST_LISTED = 50;
const LONGEST_TITLE = 200;

export interface Opening {
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly origin: IncidentOrigin;
  /** What it is opened for; absent where a person says so. */
  readonly because?: Because;
}

/** What the store needs to open one from here, or to join the one that is open. */
export function openingHere(
  call: Call,
  cluster: ClusterConfig,
  { title, severity, origin, because }: Opening,
): OpenIncident {
  const { deps } = call;
  const [first, ...others] = placesOf(call, cluster);
  const { platform, channel, thread } = first;
  return {
    incident: {
      id: requireIncidentId(deps.ids.incidentId()),
      cluster: cluster.name,
      title: cut(title, LONGEST_TITLE),
      severity,
      origin,
      place: { platform, channel, thread },
      opened: { at: deps.clock.nowMs(), by: describePerson(call.person) },
    },
    graceMs: REOPEN_GRACE_MS,
    ...(because === undefined ? {} : { because }),
    card: { id: deps.ids.messageId(), address: { ...first, user: null } },
    mirrors: others.map((place) => ({ id: deps.ids.messageId(), address: place })),
  };
}

export async function openIncident(call: Call, cluster: ClusterConfig, opening: Opening): Promise<void> {
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, notDone('open-incident', cluster.name), role);
  const opened = await call.deps.store.openIncident(openingHere(call, cluster, opening));
  call.deps.outbox.kick();
  const { id } = opened.incident;
  // Cards show a title on one line; what it leaves out is on record.
  if (opening.title.length > LONGEST_TITLE) {
    await noteOn(call, opened.incident, { text: opening.title, agoMs: null, corrects: null });
  }
  const place = await findPlaceWords(call, { kind: 'incident', incident: id });
  await answer(call, openedWords(opened.kind, opened.incident), opened.incident, place ?? []);
}

export async function changeIncident(call: Call, incident: Incident, change: IncidentChange): Promise<void> {
  const role = refusedRole(call.person, 'operate', requireCluster(call.deps, incident.cluster));
  if (role !== null) return refuse(call, notDone('change', incident.id), role);
  const moment = { at: call.deps.clock.nowMs(), by: describePerson(call.person) };
  const changed = await call.deps.store.changeIncident({ incident: incident.id, change, moment });
  if (changed.kind === 'changed') {
    call.deps.outbox.kick();
    await answer(call, incidentChangedWords(incident.id, change.kind), changed.incident);
    return;
  }
  const now = changed.incident;
  const text = changed.kind === 'held' ? otherIncidentOpenWords(now.cluster, changed.holder.id) : notNowWords(now);
  await refuse(call, notDone('change', now.id), {
    cluster: now.cluster,
    reasons: [{ code: 'already-decided', text }],
    next: lxd(`timeline ${changed.kind === 'held' ? changed.holder.id : now.id}`),
  });
}

export interface Note {
  readonly text: string;
  /** How long ago it happened, ms. */
  readonly agoMs: number | null;
  /** Sequence of the entry that it corrects. */
  readonly corrects: number | null;
}

export async function noteOn(call: Call, incident: Incident, note: Note): Promise<void> {
  const { deps } = call;
  const role = refusedRole(call.person, 'operate', requireCluster(deps, incident.cluster));
  if (role !== null) return refuse(call, nothingNotedTitle(), role);
  const corrected = note.corrects === null ? null : await deps.store.findTimelineEntry(note.corrects);
  if (note.corrects !== null && (corrected === null || !(await isOf(call, incident, corrected)))) {
    return answerProblem(call, {
      code: 'bad-argument',
      text: noEntryWords(incident.id, note.corrects),
      next: bare(`timeline ${incident.id}`),
    });
  }
  const now = deps.clock.nowMs();
  const [entry] = await deps.store.appendTimeline(
    [
      {
        // A correction stands where the corrected entry stands, unless it says another time.
        happenedAt: note.agoMs === null ? (corrected?.happenedAt ?? now) : now - note.agoMs,
        kind: 'note',
        cluster: incident.cluster,
        run: null,
        incident: incident.id,
        member: corrected?.member ?? null,
        actor: describePerson(call.person),
        text: note.text,
        evidence: null,
        ...(note.corrects === null ? {} : { corrects: note.corrects }),
      },
    ],
    now,
  );
  await confirmNote(call, incident, entry);
}

/** Also what led to it is of its timeline. */
async function isOf({ deps }: Call, { id }: Incident, { sequence, incident }: TimelineEntry): Promise<boolean> {
  if (incident === id) return true;
  return (await deps.store.listTimeline({ incident: id })).some((entry) => entry.sequence === sequence);
}

async function confirmNote(call: Call, incident: Incident, entry: TimelineEntry | undefined): Promise<void> {
  if (entry !== undefined) await announceEntry(call.deps, { kind: 'incident', incident: incident.id }, entry);
  call.deps.outbox.kick();
  await answer(call, notedWords(incident.id, entry?.sequence ?? null), incident);
}

export async function listIncidents(call: Call, cluster: string | null): Promise<void> {
  const visible = visibleClusters(call.person, call.deps.clusters).filter(
    (each) => cluster === null || each.name === cluster,
  );
  const names = new Set(visible.map(({ name }) => name));
  const all = await call.deps.store.listIncidents({});
  const shown = all.filter((each) => names.has(each.cluster)).slice(0, MOST_LISTED);
  await call.post({ message: incidentsMessage(shown, visible[0]?.name ?? null), data: incidentsData(shown) });
}

async function answer(call: Call, words: string, incident: Incident, place: readonly Part[] = []): Promise<void> {
  await call.tell({ message: incidentAnswer(words, incident, place), data: incidentData(incident) });
}

function cut(text: string, most: number): string {
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}

/** As bad as the worst that was found, and called by it. */
export function openingFor({ findings }: Diagnosis): Opening {
  const [worst] = findings;
  const severity = worst?.severity === 'critical' ? 'critical' : worst?.severity === 'warning' ? 'major' : 'minor';
  const causes = findings.filter((each) => each.severity === worst?.severity && each.severity !== 'info');
  const because = { findings: causes.map(({ kind }) => kind), since: null };
  return {
    title: worst === undefined ? askedForTitle() : titleOf(worst),
    severity,
    origin: 'recover',
    because,
  };
}
