/**
 * Runs a read-only chat command once, from its definition in `commands/`, and collects its cards. Commands that probe
 * run once per cluster, concurrently, so that each cluster gets its own health.
 */
import { createCommandContext } from '../app/context/command-context.ts';
import type { AppDeps } from '../app/context/deps.ts';
import type { Command, Value } from '../app/parser/command-definition.ts';
import { parseFields, type Fields } from '../app/parser/parse-fields.ts';
import type { Person } from '../domain/common/person.ts';
import type { Problem } from '../domain/common/problem.ts';
import { ok, type Result } from '../domain/common/result.ts';
import { assessHealth, type Health } from '../domain/diagnosis/health.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import { diagnose } from '../domain/planner/triage.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../ports/chat.ts';

/** Each definition is loaded separately, because the registry in `commands/index.ts` would load every handler. */
export const QUERIES = {
  status: async (): Promise<Command> => (await import('../../commands/status.ts')).status,
  explain: async (): Promise<Command> => (await import('../../commands/explain.ts')).explain,
  check: async (): Promise<Command> => (await import('../../commands/check.ts')).check,
  runs: async (): Promise<Command> => (await import('../../commands/runs.ts')).runs,
  timeline: async (): Promise<Command> => (await import('../../commands/timeline.ts')).timeline,
} as const;

export type QueryName = keyof typeof QUERIES;

export interface Answer {
  /** The reply, followed by the cards of its thread. */
  readonly cards: readonly RenderedMessage[];
  /** The health of the probed cluster, or null if the command probes none. */
  readonly health: Health | null;
}

export interface Query {
  readonly command: Command;
  /** The positional argument, such as a cluster name or a run ID. */
  readonly subject: string | undefined;
  readonly options: Fields;
  readonly interrupted: AbortSignal;
  /** Called with a progress line while a probe is slow. */
  readonly onProgress: (line: string) => void;
}

export function probesClusters({ params }: Command): boolean {
  return Object.hasOwn(params, 'cluster');
}

/** Returns one answer per probed cluster, in configuration order, or a single answer from the database. */
export async function runQuery(all: AppDeps, query: Query): Promise<Result<readonly Answer[], Problem>> {
  const { command, subject } = query;
  const names = all.clusters.map(({ name }) => name);
  // In chat, `runs` takes only a run ID. Here a cluster name selects the runs of that cluster.
  const isFilter = command.name === 'runs' && names.some((name) => name === subject);
  const deps = isFilter ? { ...all, clusters: all.clusters.filter(({ name }) => name === subject) } : all;
  const subjects = subject === undefined && probesClusters(command) ? names : [isFilter ? undefined : subject];
  const invocations: Readonly<Record<string, Value>>[] = [];
  for (const each of subjects) {
    const parsed = parseInvocation(deps, query, each);
    if (!parsed.ok) return parsed;
    invocations.push(parsed.value.values);
  }
  return ok(await Promise.all(invocations.map((values) => collectAnswer(deps, query, values))));
}

function parseInvocation(
  { clusters, clock }: AppDeps,
  { command, options }: Query,
  subject: string | undefined,
): ReturnType<typeof parseFields> {
  const [argument = ''] = Object.entries(command.params).find(([, { place }]) => place === 'argument') ?? [];
  const findClustersWithMember = (member: string): readonly string[] =>
    clusters.filter(({ members }) => members.some(({ name }) => name === member)).map(({ name }) => name);
  return parseFields(
    command.name,
    { ...options, [argument]: subject ?? '' },
    [command],
    clusters.map(({ name }) => name),
    { findClustersWithMember, now: clock.nowMs() },
  );
}

const ADDRESS: Address = { platform: 'console', channel: 'console', user: null, thread: null };
const PERSON: Person = { platform: 'console', id: 'cli', displayName: 'cli', groups: [], osUser: null };

async function collectAnswer(shared: AppDeps, query: Query, values: Readonly<Record<string, Value>>): Promise<Answer> {
  const cards: RenderedMessage[] = [];
  const observations: ClusterObservation[] = [];
  const deliver = (id: string, card: RenderedMessage): Promise<DeliveryResult> => {
    if (card.interim === true) query.onProgress(card.message.summary);
    else cards.push(card);
    return Promise.resolve({ kind: 'delivered', externalId: id });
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
  const context = { deps, person: PERSON, address: ADDRESS, detached: query.interrupted, trackRun: () => undefined };
  await query.command.run(createCommandContext(context), values);
  const last = observations.at(-1);
  return { cards, health: last === undefined ? null : assessHealth(diagnose(last, deps.releases)) };
}
