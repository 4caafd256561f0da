/**
 * Lays a revision of the snap ready on members, and takes it away. Owns the way there: connections of its own, since a download takes
 * minutes and looks and runs must not wait for it; and that a download whose connection broke is gone on with.
 */
import type { MemberName } from '../domain/common/ids.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster.ts';
import type { Session, Staging } from '../domain/observation/staging.ts';
import { SESSIONS, sessionsText } from '../lxd/sessions.ts';
import {
  cancelStagingText,
  STAGE,
  STAGING_PROGRESS,
  STAGING_S,
  stageText,
  stagingProgressText,
  UNSTAGE,
  unstageText,
} from '../lxd/staging.ts';
import { parseStepResult, type StepResult } from '../lxd/step-result.ts';
import type { Timers } from '../ports/system.ts';
import type { ExecOutcome, Target, Transport } from '../ports/transport.ts';
import { reachOf } from './reach.ts';

export interface StagerParts {
  /** A new transport each time; the stager closes it. */
  readonly connect: () => Transport;
  readonly timers: Timers;
}

interface StageRequest {
  readonly cluster: ClusterConfig;
  /** Revisions differ by architecture. */
  readonly revisions: ReadonlyMap<MemberName, string>;
  readonly onProgress: (progress: ReadonlyMap<MemberName, Staging>) => void;
  /** Ends the downloads on the members. */
  readonly aborted?: AbortSignal;
}

export interface Stager {
  /** On all of them side by side. Resolves, never rejects, for what a member, snapd or the store can do. */
  stage(request: StageRequest): Promise<ReadonlyMap<MemberName, Staging>>;
  /** Of those that answer. */
  sessions(cluster: ClusterConfig): Promise<readonly Session[]>;
  /** Members on which something may be left. */
  unstage(cluster: ClusterConfig): Promise<readonly MemberName[]>;
  /** What is under way ends soon, as not answered. */
  close(): Promise<void>;
}

const SHORT_MS = 30_000;
const LOOK_MS = 2_000;
/** Sendings of the text to one member: after a lost connection, and while an earlier sending still works there. */
const TRIES = 20;
const PAUSE_MS = 5_000;

export function createStager({ connect, timers }: StagerParts): Stager {
  const open = new Set<Transport>();
  const closing = new AbortController();

  async function over<T>(work: (transport: Transport) => Promise<T>): Promise<T> {
    const transport = connect();
    open.add(transport);
    try {
      return await work(transport);
    } finally {
      open.delete(transport);
      await transport.close();
    }
  }

  async function stageOn(
    transport: Transport,
    target: Target,
    revision: string,
    ending: AbortSignal,
  ): Promise<Staging> {
    const text = stageText({ revision });
    const timeoutMs = STAGING_S * 1000 + target.ssh.timeoutMs + SHORT_MS;
    for (let tries = 1; ; tries += 1) {
      const outcome = await transport.exec(target, { text, timeoutMs });
      const said = outcome.kind === 'exited' ? parseStepResult(STAGE, outcome.stdout, outcome.code) : null;
      const isPassing = said?.kind === 'said' ? said.status === 'waiting' : outcome.kind === 'lost';
      if (!isPassing || tries >= TRIES || (await timers.sleep(PAUSE_MS, ending)) === 'aborted') {
        return stagingOf(outcome, said);
      }
    }
  }

  async function follow(
    { cluster, onProgress, aborted }: StageRequest,
    state: Map<MemberName, Staging>,
    isOver: AbortSignal,
  ): Promise<void> {
    await over(async (transport) => {
      while ((await timers.sleep(LOOK_MS, isOver)) === 'elapsed') {
        const underWay = cluster.members.filter(({ name }) => state.get(name)?.kind === 'under-way');
        if (aborted?.aborted === true) {
          const cancel = { text: cancelStagingText(), timeoutMs: SHORT_MS };
          await Promise.all(underWay.map((member) => transport.exec(sshTargetOf(cluster, member), cancel)));
          continue;
        }
        const answers = await Promise.all(underWay.map((member) => look(transport, sshTargetOf(cluster, member))));
        for (const [index, { name }] of underWay.entries()) {
          const seen = answers[index] ?? null;
          if (seen !== null && state.get(name)?.kind === 'under-way') state.set(name, seen);
        }
        if (!isOver.aborted) onProgress(state);
      }
    });
  }

  function askAll(cluster: ClusterConfig, kind: string, text: string): Promise<readonly Answered[]> {
    const request = { text, timeoutMs: SHORT_MS + cluster.ssh.timeoutMs };
    return over((transport) =>
      Promise.all(
        cluster.members.map(async (member): Promise<Answered> => {
          const outcome = await transport.exec(sshTargetOf(cluster, member), request);
          const said = outcome.kind === 'exited' ? parseStepResult(kind, outcome.stdout, outcome.code) : null;
          return { member: member.name, said };
        }),
      ),
    );
  }

  return {
    async stage(request) {
      const { cluster, revisions, onProgress } = request;
      const state = new Map<MemberName, Staging>();
      for (const name of revisions.keys()) state.set(name, { kind: 'under-way', bytes: 0, of: 0 });
      const isOver = new AbortController();
      const ending = AbortSignal.any([closing.signal, ...(request.aborted === undefined ? [] : [request.aborted])]);
      const following = follow(request, state, isOver.signal);
      await over(async (transport) => {
        const all = cluster.members.map(async (member) => {
          const revision = revisions.get(member.name);
          if (revision === undefined) return;
          state.set(member.name, await stageOn(transport, sshTargetOf(cluster, member), revision, ending));
          onProgress(state);
        });
        await Promise.all(all);
      });
      isOver.abort();
      await following;
      return state;
    },
    async sessions(cluster) {
      const answers = await askAll(cluster, SESSIONS, sessionsText());
      return answers.flatMap(({ member, said }) => {
        if (said?.kind !== 'said' || said.status !== 'done') return [];
        return [{ member, user: said.values['user'] ?? 'unknown', command: said.values['command'] ?? 'unknown' }];
      });
    },
    async unstage(cluster) {
      const answers = await askAll(cluster, UNSTAGE, unstageText());
      return answers.flatMap(({ member, said }) => {
        const isGone = said?.kind === 'said' && (said.status === 'done' || said.status === 'already');
        return isGone ? [] : [member];
      });
    },
    async close() {
      closing.abort();
      await Promise.all([...open].map((transport) => transport.close()));
    },
  };
}

interface Answered {
  readonly member: MemberName;
  readonly said: StepResult | null;
}

function sshTargetOf(cluster: ClusterConfig, member: Member): Target {
  return { cluster: cluster.name, member, ssh: cluster.ssh };
}

/** Null where the member did not say. */
async function look(transport: Transport, target: Target): Promise<Staging | null> {
  const outcome = await transport.exec(target, { text: stagingProgressText(), timeoutMs: SHORT_MS });
  if (outcome.kind !== 'exited') return null;
  const said = parseStepResult(STAGING_PROGRESS, outcome.stdout, outcome.code);
  if (said.kind !== 'said' || said.status !== 'done') return null;
  return { kind: 'under-way', bytes: Number(said.values['bytes'] ?? 0), of: Number(said.values['of'] ?? 0) };
}

function stagingOf(outcome: ExecOutcome, said: StepResult | null): Staging {
  if (said?.kind === 'said') {
    const { status, values } = said;
    if (status === 'done' || status === 'already') {
      return { kind: 'ready', version: values['version'] ?? '', sha256: values['sha256'] ?? '' };
    }
    return { kind: 'refused', reason: values['reason'] ?? status, values };
  }
  if (said?.kind === 'unknown' && said.isCutOff) return { kind: 'refused', reason: 'too-slow', values: {} };
  const reach = reachOf(outcome);
  return { kind: 'no-answer', text: reach !== null && 'text' in reach ? reach.text : outcome.kind };
}
