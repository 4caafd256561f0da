/**
 * Which incident a command is about: the one whose id begins so, or whose cluster or run the words begin with; else the one whose thread it was typed in, the one of the channel's
 * cluster, or the only one that fits. Incidents of clusters that the person may not view don't exist for them.
 */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Incident, IncidentState } from '../../domain/incident/incident.ts';
import type { Person } from '../../domain/policy/person.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { Rendered } from '../../ports/chat.ts';
import type { Card } from '../../ports/store.ts';
import {
  incidentNamedLaterWords,
  noIncidentFitsWords,
  noSuchIncidentWords,
  severalIncidentsBeginWords,
  severalIncidentsFitWords,
  whichIncidentTitle,
} from '../../messages/answers/incidents.ts';
import { renderProblem, renderRefusal } from '../context/answer.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { afterLead, idsIn, isWholeId, readFirstWord, readId, readName, wordsBehind } from '../parser/name-word.ts';
import { isDashAlone } from '../parser/option-word.ts';
import { suggest } from '../parser/suggest.ts';
import { lxd, bare } from '../../domain/common/rich-text.ts';

export interface IncidentQuestion {
  /** Id or its beginning, as typed. */
  readonly id: string | null;
  readonly cluster: string | null;
  /** States that fit when no id is given. */
  readonly fits: readonly IncidentState[];
  /** `incident ack`, for the answer. */
  readonly command: string;
}

export async function visibleIncidents(call: {
  readonly deps: Pick<AppDeps, 'store' | 'clusters'>;
  readonly person: Person;
}): Promise<readonly Incident[]> {
  const visible = new Set(visibleClusters(call.person, call.deps.clusters).map(({ name }) => name));
  return (await call.deps.store.listIncidents({})).filter(({ cluster }) => visible.has(cluster));
}

export async function chooseIncident(call: Call, question: IncidentQuestion): Promise<Result<Incident, Rendered>> {
  const all = await visibleIncidents(call);
  return question.id === null ? chooseAmong(call, all, question) : byPrefix(all, question.id, question.command);
}

/** What a command is about, and its free text without the id that stood in it. */
export interface IncidentAndWords {
  readonly incident: Incident;
  readonly words: string | null;
}

/**
 * The same where free text follows: its first word may be an id of letters alone, a slip for one, a cluster or a run, and then no other
 * incident is meant. A note may begin with another cluster all the same: `incident note lab is slow, too`.
 */
export async function chooseIncidentWithWords(
  call: Call,
  question: IncidentQuestion,
  words: string | null,
): Promise<Result<IncidentAndWords, Rendered>> {
  if (question.id !== null || question.cluster !== null || words === null) {
    return withWords(await chooseIncident(call, question), words);
  }
  const all = await visibleIncidents(call);
  const first = readFirstWord('incident', words, idsOf(all));
  const named = first?.kind === 'id' ? all.find(({ id }) => id === first.id) : undefined;
  if (first?.kind === 'id' && named !== undefined) return ok({ incident: named, words: first.words });
  if (first?.kind === 'unknown') return err(unknownIncident(first.typed, first.near, question.command));
  const here = await chooseAmong(call, all, question);
  const isNote = question.command === 'incident note';
  const other = isNote
    ? undefined
    : idsIn('incident', words, idsOf(all)).find((id) => !here.ok || id !== here.value.id);
  if (other !== undefined) return err(otherNamed(all, other, question));
  const group = groupNamed(call, words, isNote);
  if (group === null) return withWords(here, words);
  const about = await chooseAmong(call, all.filter(group.holds), { ...question, of: group.name });
  if (question.command === 'incident lead' || group.rest === null) return withWords(about, group.rest);
  if (!isNote) return withWords(about, words);
  if (!about.ok) return withWords(group.isAddressed ? about : here, words);
  const isClear = group.isAddressed || !here.ok || here.value.id === about.value.id;
  return isClear ? withWords(about, words) : err(whichOf([here.value, about.value], question));
}

function withWords(chosen: Result<Incident, Rendered>, words: string | null): Result<IncidentAndWords, Rendered> {
  return chosen.ok ? ok({ incident: chosen.value, words }) : chosen;
}

/** Incidents that the first word names together: those of a cluster, or of a run. */
interface Group {
  readonly name: string;
  /** `lab: …` speaks to it, `lab is slow` perhaps about it. */
  readonly isAddressed: boolean;
  readonly holds: (incident: Incident) => boolean;
  /** The words behind the name, or null. */
  readonly rest: string | null;
}

/** In a note `in lab the lights went out` is a sentence; only `on lab: …` speaks to it. */
function groupNamed(call: Call, text: string, isNote: boolean): Group | null {
  const { text: words, isLed } = afterLead(text);
  const [first = '', second = ''] = words.split(/\s+/, 2);
  const clusters = visibleClusters(call.person, call.deps.clusters).map(({ name }) => name);
  const cluster = readName(clusters, first);
  const run = cluster === null ? readId('run', first) : null;
  const read = cluster ?? run;
  if (read === null || (run !== null && !isWholeId('run', run.name))) return null;
  const { name, taken } = read;
  if (isNote && isLed && !/[:,\uff1a]/.test(first) && !isDashAlone(second)) return null;
  return {
    name,
    isAddressed: run !== null || /[:,\uff1a]/.test(first) || isDashAlone(second),
    holds: (incident) => (run === null ? incident.cluster === name : incident.runs.some((id) => id === name)),
    rest: wordsBehind(words, taken),
  };
}

async function chooseAmong(
  call: Call,
  all: readonly Incident[],
  question: IncidentQuestion & { readonly of?: string },
): Promise<Result<Incident, Rendered>> {
  const ofCluster = all.filter(({ cluster }) => question.cluster === null || cluster === question.cluster);
  const here = question.cluster === null ? await incidentHere(call, ofCluster) : undefined;
  const fitting = ofCluster.filter(({ state }) => question.fits.includes(state));
  const [first] = fitting;
  if (here !== undefined) return ok(here);
  // Of those that are over, the newest is meant.
  if (first !== undefined && (fitting.length === 1 || fitting.every(({ state }) => state === 'resolved')))
    return ok(first);
  if (first === undefined) return err(noneFits(ofCluster, question));
  return err(whichOf(fitting, question));
}

/** The words speak of an incident, but don't begin with it. */
function otherNamed(all: readonly Incident[], other: string, { command }: IncidentQuestion): Rendered {
  if (!idsOf(all).includes(other)) return unknownIncident(other, suggest(other, idsOf(all)), command);
  return renderRefusal(whichIncidentTitle(), {
    cluster: null,
    reasons: [{ code: 'ambiguous-incident', text: incidentNamedLaterWords(other) }],
    next: bare(`${command} ${other}`),
  });
}

function whichOf(fitting: readonly Incident[], { command }: IncidentQuestion): Rendered {
  return renderRefusal(whichIncidentTitle(), {
    cluster: null,
    reasons: [{ code: 'ambiguous-incident', text: severalIncidentsFitWords(fitting) }],
    next: bare(`${command} ${fitting[0]?.id ?? ''}`.trim()),
  });
}

/** The incident whose thread this is, or that of the run whose thread it is. */
async function incidentHere(call: Call, all: readonly Incident[]): Promise<Incident | undefined> {
  const card = await findThreadCard(call);
  if (card?.subject.kind === 'incident') {
    const { incident } = card.subject;
    return all.find(({ id }) => id === incident);
  }
  if (card?.subject.kind === 'run') {
    const { run } = card.subject;
    return all.find(({ runs }) => runs.includes(run));
  }
  const open = all.filter(({ state }) => state !== 'resolved');
  const cluster = clusterOfChannel(call, visibleClusters(call.person, call.deps.clusters));
  return cluster === undefined ? undefined : open.find((each) => each.cluster === cluster.name);
}

/** The card at the root of the thread that a message came from. */
export async function findThreadCard({ deps, address }: Pick<Call, 'deps' | 'address'>): Promise<Card | null> {
  const { platform, channel, thread } = address;
  return thread === null ? null : deps.store.findCardAt({ platform, channel, externalId: thread });
}

export function clusterOfChannel(
  { address }: Pick<Call, 'address'>,
  clusters: readonly ClusterConfig[],
): ClusterConfig | undefined {
  if (address.platform === 'console') return undefined;
  const { platform, channel } = address;
  const here = clusters.filter((cluster) => cluster.channels[platform] === channel);
  return here.length === 1 ? here[0] : undefined;
}

function byPrefix(all: readonly Incident[], id: string, command: string): Result<Incident, Rendered> {
  const matching = all.filter((each) => each.id === id || each.id.startsWith(id));
  const exact = matching.find((each) => each.id === id) ?? matching[0];
  if (exact !== undefined && (matching.length === 1 || exact.id === id)) return ok(exact);
  if (exact !== undefined) {
    const text = severalIncidentsBeginWords(id, matching);
    return err(renderProblem({ code: 'ambiguous-incident', text, next: bare(`${command} ${exact.id}`) }));
  }
  return err(unknownIncident(id, suggest(id, idsOf(all)), command));
}

function idsOf(all: readonly Incident[]): readonly string[] {
  return all.map(({ id }) => id);
}

function unknownIncident(id: string, near: string | null, command: string): Rendered {
  return renderProblem({
    code: 'unknown-incident',
    text: noSuchIncidentWords(id, near),
    next: bare(near === null ? 'incident list' : `${command} ${near}`),
  });
}

function noneFits(all: readonly Incident[], { fits, of }: IncidentQuestion & { readonly of?: string }): Rendered {
  const [newest] = all;
  return renderRefusal('No incident', {
    cluster: null,
    reasons: [{ code: 'no-pending-run', text: noIncidentFitsWords(fits, newest, of) }],
    next: newest === undefined ? lxd('incident open <cluster> <title>') : lxd('incident list'),
  });
}
