/**
 * Stages a snap revision on members and removes it again. The stager uses its own connections, because a download takes
 * minutes and must not delay probes or runs. A download is resumed if its connection breaks.
 */
import type { MemberName } from '../domain/common/ids.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { ClientSession, StagingStatus } from '../domain/observation/snap-updates.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import {
  buildCancelStagingCall,
  buildSessionsCall,
  buildStageCall,
  buildStagingProgressCall,
  buildUnstageCall,
  STAGING_TIMEOUT_S,
} from '../lxd/staging.ts';
import { parseStepResult, type StepResult } from '../lxd/step-result.ts';
import type { Timers } from '../ports/system.ts';
import type { ExecOutcome, SshTarget, Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface StagerDeps {
  /** Creates a new transport on each call. The stager closes it. */
  readonly connect: () => Transport;
  readonly timers: Timers;
}

interface StageRequest {
  readonly cluster: ClusterConfig;
  /** The revision for each member. Revisions differ by architecture. */
  readonly revisions: ReadonlyMap<MemberName, string>;
  readonly onProgress: (progress: ReadonlyMap<MemberName, StagingStatus>) => void;
  /** Aborting this signal cancels the downloads on the members. */
  readonly aborted?: AbortSignal;
}

export interface Stager {
  /** Stages the snap on all members in parallel. Never rejects for member, snapd or snap store errors. */
  stage(request: StageRequest): Promise<ReadonlyMap<MemberName, StagingStatus>>;
  /** Lists the open LXD client sessions, and the members that could not be checked. */
  sessions(cluster: ClusterConfig): Promise<readonly ClientSession[]>;
  /** Removes the staged snap. Returns the members on which files may remain. */
  unstage(cluster: ClusterConfig): Promise<readonly MemberName[]>;
  /** Closes all connections. Operations in progress end shortly with `no-answer`. */
  close(): Promise<void>;
}

const COMMAND_TIMEOUT_MS = 30_000;
const PROGRESS_POLL_MS = 2_000;
/**
 * The maximum number of times that the `stage` command is sent to a member. It is resent after a lost connection, and
 * while an earlier invocation is still running.
 */
const MAX_ATTEMPTS = 20;
const RETRY_DELAY_MS = 5_000;

export function createStager({ connect, timers }: StagerDeps): Stager {
  const open = new Set<Transport>();
  const closing = new AbortController();

  async function withTransport<T>(work: (transport: Transport) => Promise<T>): Promise<T> {
    const transport = connect();
    open.add(transport);
    try {
      return await work(transport);
    } finally {
      open.delete(transport);
      await transport.close();
    }
  }

  async function stageOnMember(
    transport: Transport,
    target: SshTarget,
    call: MemberCall,
    signal: AbortSignal,
  ): Promise<StagingStatus> {
    const timeoutMs = STAGING_TIMEOUT_S * 1000 + target.ssh.timeoutMs + COMMAND_TIMEOUT_MS;
    for (let attempt = 1; ; attempt += 1) {
      const outcome = await transport.exec(target, { call, timeoutMs });
      const result = parseOutcome(call, outcome);
      const shouldRetry = result?.kind === 'said' ? result.status === 'waiting' : outcome.kind === 'lost';
      if (!shouldRetry || attempt >= MAX_ATTEMPTS || (await timers.sleep(RETRY_DELAY_MS, signal)) === 'aborted') {
        return toStagingStatus(outcome, result);
      }
    }
  }

  async function pollProgress(
    { cluster, onProgress, aborted }: StageRequest,
    state: Map<MemberName, StagingStatus>,
    finished: AbortSignal,
  ): Promise<void> {
    await withTransport(async (transport) => {
      while ((await timers.sleep(PROGRESS_POLL_MS, finished)) === 'elapsed') {
        const downloading = cluster.members.filter(({ name }) => state.get(name)?.kind === 'under-way');
        if (aborted?.aborted === true) {
          const cancel = { call: buildCancelStagingCall(), timeoutMs: COMMAND_TIMEOUT_MS };
          await Promise.all(downloading.map((member) => transport.exec(toSshTarget(cluster, member), cancel)));
          continue;
        }
        const results = await Promise.all(
          downloading.map((member) => fetchProgress(transport, toSshTarget(cluster, member))),
        );
        for (const [index, { name }] of downloading.entries()) {
          const progress = results[index] ?? null;
          if (progress !== null && state.get(name)?.kind === 'under-way') state.set(name, progress);
        }
        if (!finished.aborted) onProgress(state);
      }
    });
  }

  function runOnAllMembers(cluster: ClusterConfig, call: MemberCall): Promise<readonly MemberResult[]> {
    const request = { call, timeoutMs: COMMAND_TIMEOUT_MS + cluster.ssh.timeoutMs };
    return withTransport((transport) =>
      Promise.all(
        cluster.members.map(async (member): Promise<MemberResult> => {
          const outcome = await transport.exec(toSshTarget(cluster, member), request);
          return { member: member.name, result: parseOutcome(call, outcome) };
        }),
      ),
    );
  }

  return {
    async stage(request) {
      const { cluster, revisions, onProgress } = request;
      const state = new Map<MemberName, StagingStatus>();
      for (const name of revisions.keys()) state.set(name, { kind: 'under-way', bytes: 0, of: 0 });
      const finished = new AbortController();
      const signal = AbortSignal.any([closing.signal, ...(request.aborted === undefined ? [] : [request.aborted])]);
      const polling = pollProgress(request, state, finished.signal);
      await withTransport(async (transport) => {
        const all = cluster.members.map(async (member) => {
          const revision = revisions.get(member.name);
          if (revision === undefined) return;
          const call = buildStageCall(revision);
          state.set(member.name, await stageOnMember(transport, toSshTarget(cluster, member), call, signal));
          onProgress(state);
        });
        await Promise.all(all);
      });
      finished.abort();
      await polling;
      return state;
    },
    async sessions(cluster) {
      const results = await runOnAllMembers(cluster, buildSessionsCall());
      return results.flatMap(toClientSessions);
    },
    async unstage(cluster) {
      const results = await runOnAllMembers(cluster, buildUnstageCall());
      return results.flatMap(({ member, result }) => {
        const isRemoved = result?.kind === 'said' && (result.status === 'done' || result.status === 'already');
        return isRemoved ? [] : [member];
      });
    },
    async close() {
      closing.abort();
      await Promise.all([...open].map((transport) => transport.close()));
    },
  };
}

interface MemberResult {
  readonly member: MemberName;
  readonly result: StepResult | null;
}

function toSshTarget(cluster: ClusterConfig, member: Member): SshTarget {
  return { cluster: cluster.name, member, ssh: cluster.ssh };
}

/** Returns null if the command did not exit. */
function parseOutcome({ command }: MemberCall, outcome: ExecOutcome): StepResult | null {
  return outcome.kind === 'exited' ? parseStepResult(command, outcome.stdout, outcome.code) : null;
}

/** Returns the download progress on a member, or null if the member did not report it. */
async function fetchProgress(transport: Transport, target: SshTarget): Promise<StagingStatus | null> {
  const call = buildStagingProgressCall();
  const result = parseOutcome(call, await transport.exec(target, { call, timeoutMs: COMMAND_TIMEOUT_MS }));
  if (result?.kind !== 'said' || result.status !== 'done') return null;
  return { kind: 'under-way', bytes: Number(result.values['bytes'] ?? 0), of: Number(result.values['of'] ?? 0) };
}

/** Only an explicit `already` means that the member has no session. */
function toClientSessions({ member, result }: MemberResult): readonly ClientSession[] {
  if (result?.kind === 'said' && result.status === 'already') return [];
  if (result?.kind !== 'said' || result.status !== 'done') {
    return [{ member, user: 'unknown', command: 'unknown', isUnchecked: true }];
  }
  return [{ member, user: result.values['user'] ?? 'unknown', command: result.values['command'] ?? 'unknown' }];
}

function toReadyStatus(values: Readonly<Record<string, string>>): StagingStatus {
  const { version = '', sha256 = '', sources = 'current' } = values;
  if (sources === 'current') return { kind: 'ready', version, sha256 };
  const reason = sources === 'none' ? 'no-package-source' : 'apt-update';
  return { kind: 'ready', version, sha256, sourceFailure: { kind: 'refused', reason, values } };
}

function toStagingStatus(outcome: ExecOutcome, result: StepResult | null): StagingStatus {
  if (result?.kind === 'said') {
    const { status, values } = result;
    if (status === 'done' || status === 'already') return toReadyStatus(values);
    return { kind: 'refused', reason: values['reason'] ?? status, values };
  }
  if (result?.kind === 'unknown' && result.isCutOff) return { kind: 'refused', reason: 'too-slow', values: {} };
  const reach = classifyExecFailure(outcome);
  return { kind: 'no-answer', text: reach?.text ?? outcome.kind };
}
