/**
 * Implements the `ChatApi` for the chat adapters: commands, the inbound handler, autocompletion and the home page.
 * Autocompletion reads only Lockstep's database and the configuration, so it is fast enough to run on every keystroke.
 */
import { listProblemTitles } from '../../domain/problems/record.ts';
import type { Message } from '../../chat/message.ts';
import { homeMessage } from '../../chat/views/home.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Run } from '../../domain/run/run.ts';
import { formatPendingPlanLabel } from '../../messages/answers/inbound.ts';
import { buildCommandActions, type CommandButton } from '../button-tokens/command-button.ts';
import { visibleClusters } from '../context/role-checks.ts';
import type { AppDeps } from '../context/deps.ts';
import type { HandleInbound } from './inbound.ts';
import { UNRESOLVED_STATES } from '../../domain/incident/incident.ts';
import { listVisibleIncidents } from '../incident/choose-incident.ts';
import { findCommand, type Command, type ParamType } from '../parser/command-definition.ts';
import type { Choice, SuggestRequest, ChatApi } from './chat-api.ts';
import { editDistance } from '../../domain/common/edit-distance.ts';
import { includesCluster } from '../context/place.ts';
import { resolvePlace } from '../routing/resolve-place.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { checkReportForm, loadReportForm } from './report-form.ts';

/** Discord's limit on autocomplete choices, which `ChatApi` adopts. */
const MAX_CHOICES = 25;
const MAX_LABEL_LENGTH = 100;
const MAX_RUNS = 100;
const MAX_RESOLVED_INCIDENTS = 100;

type ChatApiDeps = Pick<AppDeps, 'store' | 'clusters' | 'clock' | 'log' | 'tokenKey' | 'codeVersion'>;

export function createChatApi(deps: ChatApiDeps, commands: readonly Command[], handle: HandleInbound): ChatApi {
  return {
    commands: commands.map(({ run: _run, ...shape }) => shape),
    handle,
    async suggest(request) {
      const param = findCommand(commands, request.command)?.params[request.param];
      if (param === undefined) return [];
      const { address } = request;
      const person = address === undefined ? request.person : { ...request.person, channel: address.channel };
      const all = listChoices(deps, commands, param.type, { ...request, person });
      return rankChoices(all, request.typed).slice(0, MAX_CHOICES);
    },
    loadForm: async ({ person, address, token }) =>
      loadReportForm(deps, { ...person, channel: address.channel }, token),
    checkForm: checkReportForm,
    home: async (person) => renderHome(deps, person),
  };
}

function listChoices(
  deps: ChatApiDeps,
  commands: readonly Command[],
  type: ParamType,
  request: SuggestRequest,
): readonly Choice[] {
  switch (type.kind) {
    case 'cluster':
      return clusterChoicesWithDefault(deps, request);
    case 'member':
    case 'members':
      return memberChoices(deps, request.person, type.kind === 'members' ? request.typed : '');
    case 'run':
      return runChoices(deps, request.person);
    case 'incident':
      return incidentChoices(deps, request.person);
    case 'command':
      return commands.map(({ name, summary }) => choice(name, summary));
    case 'enum':
      return type.values.map((value) => choice(value, ''));
    case 'text':
      return request.command === 'timeline' ? timelineChoices(deps, request.person) : [];
    case 'moment':
      return type.or.map((value) => choice(value, ''));
    case 'int':
    case 'duration':
    case 'flag':
      return [];
    default:
      return assertNever(type);
  }
}

function clusterChoices(deps: ChatApiDeps, person: Person): readonly Choice[] {
  return visibleClusters(person, deps.clusters).map(({ name, description }) => choice(name, description ?? ''));
}

/** The default comes first, so that the limit on choices never drops it. */
function clusterChoicesWithDefault(deps: ChatApiDeps, { person, address }: SuggestRequest): readonly Choice[] {
  const all = clusterChoices(deps, person);
  if (address === undefined) return all;
  const place = resolvePlace(deps, address);
  const [implied, other] = all.filter(({ value }) => includesCluster(place, value));
  if (implied === undefined || other !== undefined) return all;
  return [{ ...implied, isDefault: true }, ...all.filter((each) => each !== implied)];
}

/** For a list of members, each choice repeats the names that are already typed, because it replaces the whole field. */
function memberChoices(deps: ChatApiDeps, person: Person, typed: string): readonly Choice[] {
  const earlier = typed.split(/[\s,]+/).slice(0, -1);
  return visibleClusters(person, deps.clusters).flatMap((cluster) =>
    cluster.members
      .filter(({ name }) => !earlier.includes(name))
      .map(({ name }) => choice([...earlier, name].join(' '), cluster.name)),
  );
}

function runChoices(deps: ChatApiDeps, person: Person): readonly Choice[] {
  const visible = new Set(visibleClusters(person, deps.clusters).map(({ name }) => name));
  const runs = deps.store.listRuns({ limit: MAX_RUNS });
  return runs
    .filter(({ cluster }) => visible.has(cluster))
    .map(({ id, cluster, strategy, state }) => choice(id, `${cluster}, ${strategy}, ${state}`));
}

function incidentChoices(deps: ChatApiDeps, person: Person): readonly Choice[] {
  const open = listVisibleIncidents({ deps, person }, { states: UNRESOLVED_STATES });
  const resolved = listVisibleIncidents({ deps, person }, { states: ['resolved'], limit: MAX_RESOLVED_INCIDENTS });
  return [...open, ...resolved].map(({ id, cluster, state, title }) => choice(id, `${cluster}, ${state}: ${title}`));
}

function timelineChoices(deps: ChatApiDeps, person: Person): readonly Choice[] {
  const incidents = incidentChoices(deps, person);
  const runs = runChoices(deps, person);
  return [...clusterChoices(deps, person), ...incidents, ...runs];
}

function choice(value: string, detail: string): Choice {
  const label = detail === '' ? value : `${value} · ${detail}`;
  return { value, label: label.length > MAX_LABEL_LENGTH ? `${label.slice(0, MAX_LABEL_LENGTH - 1)}…` : label };
}

/**
 * Filters and ranks choices: exact match, then prefix, then substring, then near misspelling. Ties keep their order.
 */
function rankChoices(all: readonly Choice[], typed: string): readonly Choice[] {
  const query = typed.trim().toLowerCase();
  if (query === '') return all;
  const rank = ({ value, label }: Choice): number => {
    const name = value.toLowerCase();
    if (name === query) return 0;
    if (name.startsWith(query)) return 1;
    if (label.toLowerCase().includes(query)) return 2;
    return query.length >= 3 && editDistance(query.slice(0, 64), name) <= Math.max(1, Math.floor(name.length / 3))
      ? 3
      : 4;
  };
  return all
    .map((candidate) => ({ each: candidate, rank: rank(candidate) }))
    .filter((ranked) => ranked.rank < 4)
    .sort((a, b) => a.rank - b.rank)
    .map(({ each }) => each);
}

function renderHome(deps: ChatApiDeps, person: Person): Message {
  const clusters = visibleClusters(person, deps.clusters);
  const visible = new Set(clusters.map(({ name }) => name));
  const incidents = listVisibleIncidents({ deps, person }, { states: UNRESOLVED_STATES });
  const runs = deps.store.listRuns({ states: ['awaiting-approval', 'running', 'paused'] });
  const states = clusters.map(({ name, description }) => {
    const { record, members } = loadRecord(deps.store, name);
    const titles = [...listProblemTitles(record), ...(record.allClear === null ? [] : [record.allClear])];
    return { name, description, memory: members, titles };
  });
  const now = deps.clock.nowMs();
  const shown = runs.filter(
    (run) => visible.has(run.cluster) && (run.state !== 'awaiting-approval' || run.expiresAt > now),
  );
  return homeMessage({
    now,
    clusters: states,
    incidents,
    runs: shown,
    actions: buildCommandActions(deps.tokenKey, buildHomeButtons(shown, clusters)),
  });
}

const MAX_HOME_BUTTONS = 5;

/**
 * Returns buttons that open the pending plans, so that they are read before approval, followed by a status button for
 * each cluster.
 */
function buildHomeButtons(runs: readonly Run[], clusters: readonly ClusterConfig[]): readonly CommandButton[] {
  const waiting = runs.filter(({ state }) => state === 'awaiting-approval');
  const planButtons = waiting.map(
    ({ id, cluster }): CommandButton => ({
      label: formatPendingPlanLabel(cluster),
      line: `runs ${id}`,
      style: 'primary',
    }),
  );
  const statusButtons = clusters.map(
    ({ name }): CommandButton => ({ label: `Status of ${name}`, line: `status ${name}` }),
  );
  return [...planButtons, ...statusButtons].slice(0, MAX_HOME_BUTTONS);
}
