/**
 * Look at a cluster: probe every member, diagnose, and write down what appeared or cleared since the last look. When it takes over
 * 2 s a card says who has answered; that card becomes the answer. Shared by every command that reads members.
 */
import { askedMessage, askingMessage } from '../../chat/views/status.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { Rendered } from '../../ports/chat.ts';
import { isPassing } from '../../ports/store.ts';
import type { ProbeAttempt } from '../../messages/cards/status.ts';
import type { Call } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { recordLook } from './findings-memory.ts';
import { probeCluster, type ProbePolicy, REPORT_POLICY } from './probe-cluster.ts';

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

export async function lookAt(call: Call, cluster: ClusterConfig, policy: ProbePolicy = REPORT_POLICY): Promise<Look> {
  const { deps } = call;
  const started = deps.clock.monotonicMs();
  const progress = createProgress(call, cluster);
  const { observation, diagnosis } = await probeCluster(call, cluster, policy, {
    onMember: (member) => progress.answered(member.member, member.reach.kind === 'answered'),
    onRetry: (number, max) => progress.restart({ number, max }),
  });
  const card = await progress.end();
  await recordOnce(deps, observation, () =>
    recordIfPossible(() => recordLook(deps, cluster, diagnosis, observation), deps),
  );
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

/** One probe may answer many people: it is recorded for the first of them. */
const RECORDED = new WeakMap<AppDeps, WeakMap<ClusterObservation, Promise<void>>>();

function recordOnce(deps: AppDeps, observation: ClusterObservation, record: () => Promise<void>): Promise<void> {
  const all = RECORDED.get(deps) ?? new WeakMap<ClusterObservation, Promise<void>>();
  RECORDED.set(deps, all);
  const recorded = all.get(observation) ?? record();
  all.set(observation, recorded);
  return recorded;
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
  /** Every member is probed again. */
  restart(attempt: ProbeAttempt): void;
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
  let isLate = false;
  let retry: ProbeAttempt | null = null;

  const render = (): Rendered => ({
    message: askingMessage(
      cluster.name,
      [...answers].map(([name, answered]) => ({ name, answered })),
      retry,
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
    isLate = (await call.deps.timers.sleep(PROGRESS_AFTER_MS, stop.signal)) === 'elapsed';
    if (isLate) queue();
  };
  const clock = patience();

  return {
    answered(name, ok) {
      answers.set(name, ok);
      if (card !== null) queue();
    },
    restart(attempt) {
      retry = attempt;
      for (const name of answers.keys()) answers.set(name, null);
      if (isLate) queue();
    },
    async end() {
      stop.abort();
      await clock;
      await sending;
      return card;
    },
  };
}
