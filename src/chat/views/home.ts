/** A person's own page: how the clusters stood at the last look, what waits for approval, what is open. Reads, never asks. */
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { MemberState } from '../../domain/timeline/timeline.ts';
import { divider, heading, message, mono, note, strong, text, time } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { formatDuration } from '../../messages/time.ts';
import { formatRunState } from '../../messages/cards/values.ts';
import { plural, listAll } from '../../messages/grammar.ts';
import { HOME_PAGE } from '../../messages/cards/status.ts';

export interface HomeView {
  readonly now: number;
  readonly clusters: readonly {
    readonly name: string;
    readonly description: string | null;
    readonly memory: { readonly at: number; readonly states: Readonly<Record<string, MemberState>> } | null;
    /** Of the findings at the last look; null when there was none. */
    readonly titles: readonly string[] | null;
  }[];
  /** Open ones. */
  readonly incidents: readonly Incident[];
  /** Those that wait for somebody or are under way. */
  readonly runs: readonly Run[];
  readonly actions: readonly Action[];
}

const MAX_TITLES = 3;

export function homeMessage(view: HomeView): Message {
  const waiting = view.runs.filter(({ state }) => state === 'awaiting-approval');
  const inProgress = view.runs.filter(({ state }) => state !== 'awaiting-approval');
  const title = [
    plural(view.clusters.length, 'cluster'),
    view.incidents.length === 0 ? HOME_PAGE.noIncident() : plural(view.incidents.length, 'open incident'),
    waiting.length === 0 ? HOME_PAGE.nothingToApprove() : `${plural(waiting.length, 'run')} to approve`,
  ].join(', ');
  const blocks = [
    heading('Lockstep'),
    note(title),
    ...section(
      HOME_PAGE.waits(),
      waiting.flatMap((run) => runBlocks(run, view.now)),
    ),
    ...section('Open incidents', view.incidents.map(incidentBlock)),
    ...section(
      'Under way',
      inProgress.flatMap((run) => runBlocks(run, view.now)),
    ),
    ...section(
      'Clusters',
      sortUnhealthyFirst(view.clusters).flatMap((cluster) => clusterBlocks(cluster, view.now)),
    ),
  ];
  return message(title, getTone(view), blocks, view.actions);
}

function getTone({ incidents, runs }: HomeView): Tone {
  if (incidents.some(({ state }) => state === 'open' || state === 'acknowledged')) return 'danger';
  return runs.length + incidents.length > 0 ? 'info' : 'good';
}

function section(title: string, blocks: readonly Block[]): readonly Block[] {
  return blocks.length === 0 ? [] : [divider, heading(title), ...blocks];
}

function runBlocks(run: Run, now: number): readonly Block[] {
  const left = run.state === 'awaiting-approval' ? `, ${formatDuration(run.expiresAt - now)} left` : '';
  return [text(mono(run.id), ` on ${run.cluster}: `, strong(run.strategy), `, ${formatRunState(run)}${left}`)];
}

function incidentBlock(incident: Incident): Block {
  const lead = incident.lead === null ? 'nobody leads' : `lead ${incident.lead}`;
  const { id, cluster, title, state, opened } = incident;
  return text(mono(id), ` on ${cluster}: `, strong(title), `, ${state}, ${lead}, since `, time(opened.at));
}

type ClusterView = HomeView['clusters'][number];

function isOnline({ memory }: ClusterView): boolean {
  return memory !== null && Object.values(memory.states).every((state) => state === 'serving');
}

/** Those that need somebody come first: a page has an end. */
function sortUnhealthyFirst(clusters: HomeView['clusters']): readonly ClusterView[] {
  const rank = (cluster: ClusterView): number => (isOnline(cluster) ? ((cluster.titles ?? []).length > 0 ? 1 : 2) : 0);
  return clusters.toSorted((a, b) => rank(a) - rank(b));
}

/** One line where all members serve. */
function clusterBlocks(cluster: ClusterView, now: number): readonly Block[] {
  const { name, memory } = cluster;
  const titles = (cluster.titles ?? []).slice(0, MAX_TITLES);
  if (memory === null) return [text(strong(name), HOME_PAGE.notLookedAt())];
  const ago = `${formatDuration(Math.max(0, now - memory.at))} ago`;
  const states = Object.entries(memory.states);
  if (isOnline(cluster)) {
    const findings = titles.length === 0 ? '' : ` ${titles.join('; ')}.`;
    return [text(strong(name), `: all ${plural(states.length, 'member')} served ${ago}.${findings}`)];
  }
  const online = states.filter(([, state]) => state === 'serving').length;
  const offlineStates = [...new Set(states.map(([, state]) => state))].filter((state) => state !== 'serving');
  const others = offlineStates.map(
    (state) => `; ${listAll(states.filter(([, each]) => each === state).map(([member]) => member))} ${state}`,
  );
  const head = `${online} of ${plural(states.length, 'member')} serving${others.join('')}`;
  return [
    text(strong(name), `: ${head}`),
    ...titles.map((title) => note(title)),
    note(`Looked at ${ago}, `, time(memory.at), '.'),
  ];
}
