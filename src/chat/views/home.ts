/**
 * The app home page: pending approvals, open incidents and the last known state of each cluster. It uses stored data
 * and never probes.
 */
import { toDisplayName } from '../../domain/common/person.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { Run } from '../../domain/run/run.ts';
import type { MemberState } from '../../domain/cluster/member-state.ts';
import { divider, heading, message, mono, note, strong, text, time } from '../build.ts';
import type { Action, Block, Message, Tone } from '../message.ts';
import { formatDuration } from '../../text/time.ts';
import { formatRunState, formatRunType } from '../../messages/cards/values.ts';
import { listAll } from '../../text/grammar.ts';
import { HOME_PAGE } from '../../messages/cards/status.ts';

export interface HomeView {
  readonly now: number;
  readonly clusters: readonly {
    readonly name: string;
    readonly description: string | null;
    readonly memory: { readonly at: number; readonly states: Readonly<Record<string, MemberState>> } | null;
    /** Titles of the findings from the last probe. Null if the cluster has not been probed. */
    readonly titles: readonly string[] | null;
  }[];
  /** The open incidents. */
  readonly incidents: readonly Incident[];
  /** Runs that are in progress or are waiting for an approval or an operator decision. */
  readonly runs: readonly Run[];
  readonly actions: readonly Action[];
}

const MAX_TITLES = 3;

export function homeMessage(view: HomeView): Message {
  if (view.clusters.length === 0)
    return message(HOME_PAGE.noClusters(), 'neutral', [heading('Lockstep'), text(HOME_PAGE.noClusters())]);
  const waiting = view.runs.filter(({ state }) => state === 'awaiting-approval');
  const inProgress = view.runs.filter(({ state }) => state !== 'awaiting-approval');
  const title = HOME_PAGE.summary(view.clusters.length, view.incidents.length, waiting.length);
  const runBlock = (run: Run): Block => buildRunBlock(run, view.now);
  const blocks = [
    heading('Lockstep'),
    note(title),
    ...section(HOME_PAGE.awaitingApproval(), waiting.map(runBlock)),
    ...section(
      HOME_PAGE.openIncidents(),
      view.incidents.map((incident) => incidentBlock(incident, view.now)),
    ),
    ...section(HOME_PAGE.inProgress(), inProgress.map(runBlock)),
    ...section(
      HOME_PAGE.clusters(),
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

function buildRunBlock(run: Run, now: number): Block {
  const left = run.state === 'awaiting-approval' ? HOME_PAGE.expiresIn(formatDuration(run.expiresAt - now)) : '';
  return text(
    HOME_PAGE.runLabel(),
    mono(run.id),
    HOME_PAGE.runCluster(run.cluster),
    strong(formatRunType(run.plan)),
    `, ${formatRunState(run)}${left}`,
  );
}

function incidentBlock(incident: Incident, now: number): Block {
  const { id, cluster, title, state, lead, opened } = incident;
  return text(
    HOME_PAGE.incidentLabel(),
    mono(id),
    ` on ${cluster}: `,
    strong(title),
    HOME_PAGE.incident(state, lead === null ? null : toDisplayName(lead)),
    time(opened.at, now),
  );
}

type ClusterView = HomeView['clusters'][number];

function isOnline({ memory }: ClusterView): boolean {
  return memory !== null && Object.values(memory.states).every((state) => state === 'serving');
}

/** Sorts clusters that need attention first, because a long page may be truncated. */
function sortUnhealthyFirst(clusters: HomeView['clusters']): readonly ClusterView[] {
  const rank = (cluster: ClusterView): number => (isOnline(cluster) ? ((cluster.titles ?? []).length > 0 ? 1 : 2) : 0);
  return clusters.toSorted((a, b) => rank(a) - rank(b));
}

/** Builds the blocks for one cluster. A cluster whose members are all online takes a single line. */
function clusterBlocks(cluster: ClusterView, now: number): readonly Block[] {
  const { name, memory } = cluster;
  const titles = (cluster.titles ?? []).slice(0, MAX_TITLES);
  if (memory === null) return [text(strong(name), HOME_PAGE.notChecked())];
  const age = formatDuration(Math.max(0, now - memory.at));
  const states = Object.entries(memory.states);
  if (isOnline(cluster)) {
    const findings = titles.length === 0 ? '' : ` ${titles.join('; ')}.`;
    return [text(strong(name), `${HOME_PAGE.allOnline(states.length, age)}${findings}`)];
  }
  const online = states.filter(([, state]) => state === 'serving').length;
  const offlineStates = [...new Set(states.map(([, state]) => state))].filter((state) => state !== 'serving');
  const others = offlineStates.map(
    (state) => `; ${listAll(states.filter(([, each]) => each === state).map(([member]) => member))} ${state}`,
  );
  return [
    text(strong(name), `${HOME_PAGE.someOnline(online, states.length)}${others.join('')}`),
    ...titles.map((title) => note(title)),
    note(HOME_PAGE.checked(age), time(memory.at, now), '.'),
  ];
}
