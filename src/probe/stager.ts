/**
 * Stages an upgrade or host updates on members, and removes them again. The stager uses its own connections, because a
 * download takes minutes and must not delay probes or runs. A download is resumed if its connection breaks.
 */
import type { MemberName, RunId } from '../domain/common/ids.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { ClientSession, StagingFailure, StagingStatus } from '../domain/observation/snap-updates.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import type { HostUpdates } from '../domain/plan/operations/host-updates.ts';
import { parseStagedUpdates } from '../lxd/parse/staged-updates.ts';
import {
  buildCancelStagingCall,
  buildCancelUpdatesCall,
  buildSessionsCall,
  buildStageCall,
  buildStageUpdatesCall,
  buildStagingProgressCall,
  buildUnstageCall,
  STAGING_TIMEOUT_S,
} from '../lxd/staging.ts';
import { parseStepResult, type StepResult } from '../lxd/step-result.ts';
import type { Stager, StagingRequest } from '../ports/stager.ts';
import type { Timers } from '../ports/system.ts';
import type { ExecOutcome, SshTarget, Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface StagerDeps {
  /** Creates a new transport on each call. The stager closes it. */
  readonly connect: () => Transport;
  readonly timers: Timers;
}

/** An upgrade, or the updates of a run. A preview has no run. */
type Subject = { readonly kind: 'upgrade' } | { readonly kind: 'updates'; readonly run: RunId | null };

export interface ClosableStager extends Stager {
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

export function createStager({ connect, timers }: StagerDeps): ClosableStager {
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
  ): Promise<StagingAnswer> {
    const timeoutMs = STAGING_TIMEOUT_S * 1000 + target.ssh.timeoutMs + COMMAND_TIMEOUT_MS;
    for (let attempt = 1; ; attempt += 1) {
      const outcome = await transport.exec(target, { call, timeoutMs });
      const result = parseOutcome(call, outcome);
      const shouldRetry = result?.kind === 'said' ? result.status === 'waiting' : outcome.kind === 'lost';
      if (!shouldRetry || attempt >= MAX_ATTEMPTS || (await timers.sleep(RETRY_DELAY_MS, signal)) === 'aborted') {
        return { outcome, status: toStagingStatus(outcome, result), result };
      }
    }
  }

  async function pollProgress(
    { cluster, onProgress, aborted }: StagingRequest,
    subject: Subject,
    state: Map<MemberName, StagingStatus>,
    finished: AbortSignal,
  ): Promise<void> {
    await withTransport(async (transport) => {
      while ((await timers.sleep(PROGRESS_POLL_MS, finished)) === 'elapsed') {
        const downloading = cluster.members.filter(({ name }) => state.get(name)?.kind === 'under-way');
        const call = aborted?.aborted === true ? buildCancelCall(subject) : null;
        if (call !== null) {
          const cancel = { call, timeoutMs: COMMAND_TIMEOUT_MS };
          await Promise.all(downloading.map((member) => transport.exec(toSshTarget(cluster, member), cancel)));
          continue;
        }
        // Only an upgrade reports how far its download is.
        const asked = subject.kind === 'upgrade' ? downloading : [];
        const results = await Promise.all(
          asked.map((member) => fetchProgress(transport, toSshTarget(cluster, member))),
        );
        for (const [index, { name }] of asked.entries()) {
          const progress = results[index] ?? null;
          if (progress !== null && state.get(name)?.kind === 'under-way') state.set(name, progress);
        }
        if (!finished.aborted) onProgress(state);
      }
    });
  }

  /** Sends each member its call, in parallel. The answers are in the order of the configuration. */
  async function stageOnMembers(
    request: StagingRequest,
    subject: Subject,
    calls: ReadonlyMap<MemberName, MemberCall>,
  ): Promise<readonly (readonly [MemberName, StagingAnswer])[]> {
    const { cluster, onProgress } = request;
    const state = new Map<MemberName, StagingStatus>();
    for (const name of calls.keys()) state.set(name, { kind: 'under-way', bytes: 0, of: 0 });
    const finished = new AbortController();
    const signal = AbortSignal.any([closing.signal, ...(request.aborted === undefined ? [] : [request.aborted])]);
    const polling = pollProgress(request, subject, state, finished.signal);
    const answers = await withTransport((transport) =>
      Promise.all(
        cluster.members.map(async (member) => {
          const call = calls.get(member.name);
          if (call === undefined) return [];
          const answer = await stageOnMember(transport, toSshTarget(cluster, member), call, signal);
          state.set(member.name, answer.status);
          onProgress(state);
          return [[member.name, answer] as const];
        }),
      ),
    );
    finished.abort();
    await polling;
    return answers.flat();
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
      const calls = new Map([...request.revisions].map(([member, revision]) => [member, buildStageCall(revision)]));
      const answers = await stageOnMembers(request, { kind: 'upgrade' }, calls);
      return new Map(answers.map(([member, { status }]) => [member, status]));
    },
    async stageUpdates(request) {
      const calls = new Map(request.members.map((member) => [member, buildStageUpdatesCall(request)]));
      const answers = await stageOnMembers(request, { kind: 'updates', run: request.run }, calls);
      return new Map(answers.map(([member, answer]) => [member, toHostUpdates(member, answer)]));
    },
    async sessions(cluster) {
      const results = await runOnAllMembers(cluster, buildSessionsCall());
      return results.flatMap(toClientSessions);
    },
    async unstage(cluster, type, keep) {
      const results = await runOnAllMembers(cluster, buildUnstageCall(type, keep));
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

interface StagingAnswer {
  readonly outcome: ExecOutcome;
  readonly result: StepResult | null;
  readonly status: StagingStatus;
}

function buildCancelCall(subject: Subject): MemberCall | null {
  if (subject.kind === 'upgrade') return buildCancelStagingCall();
  return subject.run === null ? null : buildCancelUpdatesCall(subject.run);
}

function toHostUpdates(
  member: MemberName,
  { outcome, result, status }: StagingAnswer,
): Result<HostUpdates, StagingFailure> {
  if (status.kind === 'refused' || status.kind === 'no-answer') return err(status);
  const updates =
    outcome.kind === 'exited' && result?.kind === 'said' ? parseStagedUpdates(outcome.stdout, result.values) : null;
  return updates === null
    ? err({ kind: 'refused', reason: 'unreadable-list', values: {} })
    : ok({ member, ...updates });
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
