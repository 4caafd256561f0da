/**
 * Runs a read-only chat command once, from its definition in `commands/`, and collects its cards. Commands that probe
 * run once per cluster, concurrently, so that each cluster gets its own health.
 */
import { setImmediate } from 'node:timers/promises';
import { createCommandContext } from '../../app/context/command-context.ts';
import type { AppDeps } from '../../app/context/deps.ts';
import type { Command, Value } from '../../app/parser/command-definition.ts';
import { separateCluster, splitNames } from '../../app/parser/member-arguments.ts';
import { parseFields, type Fields } from '../../app/parser/parse-fields.ts';
import type { Vocabulary } from '../../app/parser/parse-value.ts';
import { buildParserHints, buildVocabulary } from '../../app/parser/parse.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { ok, type Result } from '../../domain/common/result.ts';
import { assessHealth, type Health } from '../../domain/diagnosis/health.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { assessReportedHealth } from '../../domain/watch/severity.ts';
import { diagnose, applyAcceptances } from '../../advice/triage.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';

/** Each definition is loaded separately, because the registry in `commands/index.ts` would load every handler. */
export const QUERIES = {
  status: async (): Promise<Command> => (await import('../../../commands/status.ts')).status,
  explain: async (): Promise<Command> => (await import('../../../commands/explain.ts')).explain,
  members: async (): Promise<Command> => (await import('../../../commands/members.ts')).members,
  logs: async (): Promise<Command> => (await import('../../../commands/logs.ts')).logs,
  instances: async (): Promise<Command> => (await import('../../../commands/instances.ts')).instances,
  warnings: async (): Promise<Command> => (await import('../../../commands/warnings.ts')).warnings,
  operations: async (): Promise<Command> => (await import('../../../commands/operations.ts')).operations,
  check: async (): Promise<Command> => (await import('../../../commands/check.ts')).check,
  'ok-to-stop': async (): Promise<Command> => (await import('../../../commands/ok-to-stop.ts')).okToStop,
  runs: async (): Promise<Command> => (await import('../../../commands/runs.ts')).runs,
  timeline: async (): Promise<Command> => (await import('../../../commands/timeline.ts')).timeline,
} as const;

export type QueryName = keyof typeof QUERIES;

export interface Answer {
  /** The reply, followed by the cards of its thread. */
  readonly cards: readonly RenderedMessage[];
  /** The health of the probed cluster, or null if the command probes none. */
  readonly health: Health | null;
  /** The last probe, if the command made one. */
  readonly observation?: ClusterObservation;
}

export interface Query {
  readonly command: Command;
  /** The positional arguments, such as a run ID, or a cluster and a member. */
  readonly subjects: readonly string[];
  readonly options: Fields;
  readonly interrupted: AbortSignal;
  /** Called with a progress line while a probe is slow. */
  readonly onProgress: (line: string) => void;
}

/** Whether the command reads from the members, as opposed to only from Lockstep's database. */
export function probesClusters({ params }: Command): boolean {
  return Object.hasOwn(params, 'cluster');
}

/** Returns one answer per probed cluster, in configuration order, or a single answer from the database. */
export async function runQuery(all: AppDeps, query: Query): Promise<Result<readonly Answer[], Problem>> {
  const { command, subjects, options } = query;
  const names = all.clusters.map(({ name }) => name);
  // In chat, `runs` takes only a run ID. Here a cluster name selects the runs of that cluster.
  const isFilter = command.name === 'runs' && names.some((name) => name === subjects[0]);
  const deps = isFilter ? { ...all, clusters: all.clusters.filter(({ name }) => name === subjects[0]) } : all;
  const isPerCluster = subjects.length === 0 && probesClusters(command) && command.params['member']?.required !== true;
  const hints = buildParserHints(deps.clusters, deps.clock.nowMs());
  const invocations: Readonly<Record<string, Value>>[] = [];
  for (const words of isPerCluster ? names.map((name) => [name]) : [isFilter ? [] : subjects]) {
    const fields = toArgumentFields(command, words, buildVocabulary([command], names, hints));
    const parsed = parseFields(command.name, { ...options, ...fields }, [command], names, hints);
    if (!parsed.ok) return parsed;
    invocations.push(parsed.value.values);
  }
  return ok(await Promise.all(invocations.map((values) => collectAnswer(deps, query, values))));
}

/** A cluster and a member can be given as in a chat: `prod m2`, `prod/m2`, or `m2` alone. */
function toArgumentFields(command: Command, words: readonly string[], vocabulary: Vocabulary): Fields {
  const { member } = command.params;
  if (member === undefined)
    return Object.fromEntries(listArguments(command).map((name, at) => [name, words[at] ?? '']));
  const { cluster, members } = separateCluster(splitNames(words, vocabulary), member, vocabulary);
  return { cluster: cluster ?? '', member: members.join(',') };
}

/** Returns the names of the command's positional arguments, in order. */
export function listArguments({ params }: Command): readonly string[] {
  return Object.entries(params).flatMap(([name, { place }]) => (place === 'argument' ? [name] : []));
}

export const SHELL_ADDRESS: Address = { platform: 'console', channel: 'console', user: null, thread: null };
const PERSON: Person = { platform: 'console', id: 'cli', displayName: 'cli', groups: [], osUser: null };

async function collectAnswer(shared: AppDeps, query: Query, values: Readonly<Record<string, Value>>): Promise<Answer> {
  const cards: RenderedMessage[] = [];
  const observations: ClusterObservation[] = [];
  const deliver = async (id: string, card: RenderedMessage): Promise<DeliveryResult> => {
    if (card.interim === true) {
      query.onProgress(card.message.summary);
      // The store's reads are synchronous, so nothing else lets a signal's handler run.
      await setImmediate();
    } else cards.push(card);
    return { kind: 'delivered', externalId: id };
  };
  const chat: ChatPort = {
    platform: 'console',
    post: (_address, card, nonce) => deliver(nonce, card),
    edit: (_address, id, card) => deliver(id, card),
  };
  const deps: AppDeps = {
    ...shared,
    chats: new Map([[chat.platform, chat]]),
    prober: {
      async probe(cluster, options) {
        const observation = await shared.prober.probe(cluster, options);
        observations.push(observation);
        return observation;
      },
    },
  };
  const context = {
    deps,
    person: PERSON,
    address: SHELL_ADDRESS,
    detached: query.interrupted,
    trackRun: () => undefined,
  };
  await query.command.run(createCommandContext(context), values);
  const last = observations.at(-1);
  if (last === undefined) return { cards, health: null };
  const found = diagnose(last, deps.releases);
  // `check` is about a change, for which an accepted warning counts like any other.
  if (query.command.name === 'check') return { cards, observation: last, health: assessHealth(found) };
  const run = deps.store.findActiveRun(last.cluster);
  const incident = deps.store.findOpenIncident(last.cluster);
  const health = assessReportedHealth(last, applyAcceptances(last, found, deps.releases), { run, incident });
  return { cards, observation: last, health };
}
