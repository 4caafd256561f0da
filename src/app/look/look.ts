/**
 * Look at a cluster: probe every member, diagnose, and write down what appeared or cleared since the last look. When it takes over
 * 2 s a card says who has answered; that card becomes the answer. Shared by every command that reads members.
 */
import { askedMessage, askingMessage } from '../../chat/views/status.ts';
import type { ClusterConfig } from '../../domain/facts/cluster.ts';
import { diagnose } from '../../domain/diagnose/index.ts';
import type { Diagnosis } from '../../domain/diagnose/types.ts';
import type { ClusterObservation } from '../../domain/facts/observation.ts';
import type { Rendered } from '../../ports/chat.ts';
import { isPassing } from '../../ports/store.ts';
import type { Call } from '../call/call.ts';
import type { AppDeps } from '../call/deps.ts';
import { recordLook } from './findings-memory.ts';

export interface Look {
  readonly cluster: ClusterConfig;
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  readonly tookMs: number;
  /** Post the answer, or put it in place of the progress card. Gives the id of the message, null when the chat didn't take it. */
  readonly answer: (rendered: Rendered) => Promise<string | null>;
  /** Where the answer is a card of its own: a progress card says so, and asks no longer. */
  readonly leave: () => Promise<void>;
}

const PROGRESS_AFTER_MS = 2000;

/** `timeoutMs`: upper bound per member, where a plan is to rest on the answers and not a glance. */
export async function lookAt(
  call: Call,
  cluster: ClusterConfig,
  options: { readonly timeoutMs?: number } = {},
): Promise<Look> {
  const { deps } = call;
  const started = deps.clock.monotonicMs();
  const progress = createProgress(call, cluster);
  const observation = await deps.prober.probe(cluster, {
    ...options,
    onMember: (member) => progress.answered(member.member, member.reach.kind === 'answered'),
  });
  const card = await progress.end();
  const diagnosis = await readOnce(deps, observation, async () => {
    const found = diagnose(observation, deps.releases);
    await recordIfPossible(() => recordLook(deps, cluster, found, observation), deps);
    return found;
  });
  return {
    cluster,
    observation,
    diagnosis,
    tookMs: deps.clock.monotonicMs() - started,
    async answer(rendered) {
      if (card === null) return call.post(rendered);
      await call.edit(card, rendered);
      return card;
    },
    async leave() {
      if (card !== null) await call.edit(card, { message: askedMessage(cluster.name), data: null });
    },
  };
}

/** One look may answer many people: it is diagnosed and written down for the first of them. */
const READ = new WeakMap<AppDeps, WeakMap<ClusterObservation, Promise<Diagnosis>>>();

function readOnce(deps: AppDeps, observation: ClusterObservation, read: () => Promise<Diagnosis>): Promise<Diagnosis> {
  const all = READ.get(deps) ?? new WeakMap<ClusterObservation, Promise<Diagnosis>>();
  READ.set(deps, all);
  const known = all.get(observation) ?? read();
  all.set(observation, known);
  return known;
}

/** A look is worth its answer also where it can't be written down; the person is told of that beside it. */
async function recordIfPossible(record: () => Promise<void>, { log }: Pick<Call['deps'], 'log'>): Promise<void> {
  try {
    await record();
  } catch (error) {
    if (!isPassing(error)) throw error;
    log.warn('a look could not be recorded', { code: error.problem.code });
  }
}

interface Progress {
  answered(name: string, ok: boolean): void;
  /** Stops, and gives the id of the progress card, null when none was needed. */
  end(): Promise<string | null>;
}

function createProgress(call: Call, cluster: ClusterConfig): Progress {
  const stop = new AbortController();
  const answers = new Map<string, boolean | null>(cluster.members.map((member) => [member.name, null]));
  let card: string | null = null;
  /** One post or edit at a time, in order; the last one shows the newest state. */
  let sending: Promise<void> = Promise.resolve();
  let waiting = false;

  const render = (): Rendered => ({
    message: askingMessage(
      cluster.name,
      [...answers].map(([name, answered]) => ({ name, answered })),
    ),
    data: null,
    interim: true,
  });
  const show = async (): Promise<void> => {
    waiting = false;
    // When all have answered, the answer itself follows.
    if (stop.signal.aborted || ![...answers.values()].includes(null)) return;
    if (card === null) card = await call.post(render());
    else await call.edit(card, render());
  };
  const queue = (): void => {
    if (waiting) return;
    waiting = true;
    sending = sending.then(show);
  };
  const patience = async (): Promise<void> => {
    if ((await call.deps.timers.sleep(PROGRESS_AFTER_MS, stop.signal)) === 'elapsed') queue();
  };
  const clock = patience();

  return {
    answered(name, ok) {
      answers.set(name, ok);
      if (card !== null) queue();
    },
    async end() {
      stop.abort();
      await clock;
      await sending;
      return card;
    },
  };
}
