/**
 * Runs commands on one member, one at a time, over a cached connection. Time spent in the queue counts toward a
 * command's timeout. Combines the results of connecting and running into one outcome, with an explicit
 * precedence of causes.
 */
import { buildEnvelope } from '../../lxd/envelope.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { ExecOutcome, ExecOutput, ExecRequest, SshTarget } from '../../ports/transport.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDisconnectReason, formatNothingRan } from './messages/connect.ts';
import { getStopReason, withTimeout } from './timeout.ts';
import { type ConnectFailure, unreachable } from './connect-failure.ts';
import type { MemberClient, MemberConnection } from './client.ts';
import type { CommandResult } from './command-result.ts';
import { type OutputCollector, createOutputCollector } from './output.ts';
import { createPriorityQueue, type Turn } from './priority-queue.ts';

export interface HostQueue {
  exec(target: SshTarget, request: ExecRequest): Promise<ExecOutcome>;
  /** Closes the cached connection without waiting for running commands. */
  close(): void;
}

export interface HostQueueDeps {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly connect: MemberClient['connect'];
  readonly shutdownSignal: AbortSignal;
}

/** Default limit for each output stream of a command: 1 MiB. */
const DEFAULT_MAX_OUTPUT_BYTES = 1024 * 1024;

interface QueuedExec {
  readonly target: SshTarget;
  readonly request: ExecRequest;
  readonly requestedMs: number;
  /** Aborted when the request times out or the transport closes. */
  readonly timeoutSignal: AbortSignal;
}

/**
 * If a low-priority probe times out after spending more than this fraction of its timeout queued behind other commands,
 * the member is reported as busy rather than unresponsive.
 */
const MAX_QUEUED_FRACTION = 0.25;

interface CachedConnection {
  readonly connection: MemberConnection;
  /** The settings that the connection was opened with. The connection is not reused if they have changed. */
  readonly connectionKey: string;
}

export function createHostQueue(dependencies: HostQueueDeps): HostQueue {
  const { clock, timers, log, connect, shutdownSignal } = dependencies;
  const queue = createPriorityQueue(timers);
  let cached: CachedConnection | null = null;

  function dropConnection(): void {
    cached?.connection.destroy();
    cached = null;
  }

  function reuseConnection(target: SshTarget): MemberConnection | null {
    if (cached === null) return null;
    if (cached.connection.isOpen() && cached.connectionKey === getConnectionKey(target)) return cached.connection;
    dropConnection();
    return null;
  }

  function isLate({ request, requestedMs }: QueuedExec): boolean {
    return clock.monotonicMs() - requestedMs > (request.startWithinMs ?? Infinity);
  }

  async function attempt(
    exec: QueuedExec,
    output: OutputCollector,
    signal: AbortSignal,
  ): Promise<CommandResult | ConnectFailure | 'late'> {
    const { target, request } = exec;
    const envelope = buildEnvelope(request, target.ssh);
    if (isLate(exec)) return 'late';
    const reused = request.needsNewConnection === true ? null : reuseConnection(target);
    if (reused !== null) {
      let result = await reused.run(envelope, output, signal);
      // sshd frees a closed session only after it has handled all packets that arrived together. With MaxSessions 1, it
      // therefore refuses a session that directly follows the previous one, but accepts the next request.
      if (result.kind === 'not-sent' && !result.stale && !isLate(exec))
        result = await reused.run(envelope, output, signal);
      // If the cached connection had already died, nothing was sent, so reconnecting cannot run the command twice.
      if (result.kind !== 'not-sent' || !result.stale) return result;
      dropConnection();
    }
    const fresh = await connect(target, signal);
    if (!fresh.ok) return fresh.error;
    dropConnection();
    cached = { connection: fresh.value, connectionKey: getConnectionKey(target) };
    log.debug('ssh connected', { member: target.member.name });
    return isLate(exec) ? 'late' : await fresh.value.run(envelope, output, signal);
  }

  /**
   * Runs a command that has reached the front of the queue. Returns null if a step of a run preempted the command,
   * which must then be queued again.
   */
  async function run(exec: QueuedExec, { preempted }: Turn): Promise<ExecOutcome | null> {
    const { target, request, requestedMs, timeoutSignal } = exec;
    const output = createOutputCollector(request.maxOutputBytes ?? DEFAULT_MAX_OUTPUT_BYTES);
    const previous = cached;
    const result = await attempt(exec, output, AbortSignal.any([timeoutSignal, preempted]));
    if (result === 'late') return busyOutcome();
    const isLoggedIn = (cached !== null && cached !== previous) || !output.isSilent();
    // Close the connection unless the command finished cleanly. Late output on a leftover channel would interfere with
    // the next command.
    const isUnused = request.needsNewConnection === true && cached === previous;
    if (!isUnused && (result.kind !== 'ended' || !result.complete)) dropConnection();
    if (preempted.aborted && (result.kind !== 'ended' || !result.complete)) return null;
    if (exitedWithCode1(result) && output.isSilent()) output.addStderr(Buffer.from(formatNothingRan()));
    const outcome = toExecOutcome(result, timeoutSignal, (complete) => ({
      stdout: output.stdout(),
      stderr: output.stderr(),
      truncated: output.truncated() || !complete,
      durationMs: clock.monotonicMs() - requestedMs,
    }));
    // A reboot ends the connection on purpose, so the caller decides whether this is a problem.
    if (outcome.kind === 'lost') log.info('ssh exec lost', { member: target.member.name, reason: outcome.reason });
    else log.debug('ssh exec', { member: target.member.name, outcome: outcome.kind });
    return outcome.kind === 'timed-out' && isLoggedIn ? { ...outcome, isLoggedIn } : outcome;
  }

  async function runInTurn(exec: QueuedExec): Promise<ExecOutcome> {
    const { request, requestedMs, timeoutSignal } = exec;
    for (;;) {
      const turn = await queue.wait(request, timeoutSignal);
      if (turn === null)
        return shutdownSignal.aborted ? unreachable(formatDisconnectReason('stopping')) : busyOutcome();
      const wasQueued = clock.monotonicMs() - requestedMs > request.timeoutMs * MAX_QUEUED_FRACTION;
      const outcome = await run(exec, turn).finally(() => turn.release());
      if (outcome?.kind === 'timed-out' && request.yields === true && wasQueued) return busyOutcome();
      if (outcome !== null) return outcome;
    }
  }

  return {
    exec(target, request) {
      const requestedMs = clock.monotonicMs();
      return withTimeout(timers, request.timeoutMs, shutdownSignal, (timeoutSignal) =>
        runInTurn({ target, request, requestedMs, timeoutSignal }),
      );
    },
    close: dropConnection,
  };
}

function busyOutcome(): ExecOutcome {
  return {
    kind: 'unreachable',
    reason:
      'timed out before the command was sent: Lockstep was still connecting or running another command on that host',
    isBusy: true,
  };
}

function exitedWithCode1(result: CommandResult | ConnectFailure): boolean {
  return result.kind === 'ended' && result.complete && result.exit.kind === 'exited' && result.exit.code === 1;
}

function getConnectionKey({ member, ssh }: SshTarget): string {
  const { client, user, keyPath, agent, knownHostsPath, inheritsKnownHosts, configPath, jump } = ssh;
  return JSON.stringify([member, client, user, keyPath, agent, knownHostsPath, inheritsKnownHosts, configPath, jump]);
}

function toExecOutcome(
  result: CommandResult | ConnectFailure,
  signal: AbortSignal,
  getOutput: (complete: boolean) => ExecOutput,
): ExecOutcome {
  if (result.kind === 'ended') return { ...result.exit, ...getOutput(result.complete) };
  const stopped = getStopReason(signal);
  if (stopped === 'expired') return { kind: 'timed-out', ...getOutput(false) };
  switch (result.kind) {
    case 'stopped':
      return { kind: 'lost', reason: formatDisconnectReason('ours'), ...getOutput(false) };
    case 'lost':
      return { kind: 'lost', reason: result.reason, ...getOutput(false) };
    case 'not-sent':
      return unreachable(result.reason);
    case 'host-key-refused':
    case 'auth-failed':
      return result;
    case 'unreachable':
      return stopped === 'closed' ? unreachable(formatDisconnectReason('stopping')) : result;
    default:
      return assertNever(result);
  }
}
