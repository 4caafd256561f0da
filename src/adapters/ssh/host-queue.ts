/**
 * One member: its queue, its kept connection, and the outcome of each exec. At most one exec is in flight; the next one starts
 * when the one before has its outcome. Time in the queue counts toward its limit.
 * Owns the precedence of outcomes; the facts come from `run-command.ts` and `connector.ts`.
 */
import { envelopeOf } from '../../lxd/envelope.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import type { ExecOutcome, ExecOutput, ExecRequest, Target } from '../../ports/transport.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { busyWords, lossWords, nothingRanWords } from '../../messages/ssh/connect.ts';
import { stopReasonOf, withBound } from './timeout.ts';
import { type ConnectFailure, unreachable } from './connect-failure.ts';
import type { Connection } from './connection.ts';
import type { Connector } from './connector.ts';
import { type OutputCollector, createOutputCollector } from './output.ts';
import { createQueue, type Turn } from './queue.ts';
import { type CommandResult, runCommand } from './run-command.ts';

export interface Lane {
  exec(target: Target, request: ExecRequest): Promise<ExecOutcome>;
  /** Ends the kept connection; waits for nothing. */
  close(): void;
}

export interface LaneDependencies {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly connector: Connector;
  readonly life: AbortSignal;
}

/** 1 MiB: the port's default. */
const DEFAULT_MAX_OUTPUT_BYTES = 1024 * 1024;

interface Exec {
  readonly target: Target;
  readonly request: ExecRequest;
  readonly requestedMs: number;
  /** Fires at the request's limit. */
  readonly bound: AbortSignal;
}

/** A probe that times out after waiting for this share of its limit says nothing about the member. */
const QUEUED_SHARE = 0.25;

interface Kept {
  readonly connection: Connection;
  /** What the connection was made for: a changed configuration must not go on over an old one. */
  readonly address: string;
}

export function createLane(dependencies: LaneDependencies): Lane {
  const { clock, timers, log, connector, life } = dependencies;
  const queue = createQueue(timers);
  let kept: Kept | null = null;

  function drop(): void {
    kept?.connection.destroy();
    kept = null;
  }

  function findKept(target: Target): Connection | null {
    if (kept === null) return null;
    if (kept.connection.isOpen() && kept.address === addressOf(target)) return kept.connection;
    drop();
    return null;
  }

  function isLate({ request, requestedMs }: Exec): boolean {
    return clock.monotonicMs() - requestedMs > (request.startWithinMs ?? Infinity);
  }

  async function attempt(
    exec: Exec,
    output: OutputCollector,
    signal: AbortSignal,
  ): Promise<CommandResult | ConnectFailure | 'late'> {
    const { target, request } = exec;
    const sent = envelopeOf(request.text, target.ssh);
    if (isLate(exec)) return 'late';
    const old = findKept(target);
    if (old !== null) {
      const result = await runCommand(old, sent, output, signal);
      // Nothing was sent over a connection that had died unnoticed: a new one is no retry of the command.
      if (result.kind !== 'not-sent' || !result.stale) return result;
      drop();
    }
    const fresh = await connector.connect(target, signal);
    if (!fresh.ok) return fresh.error;
    kept = { connection: fresh.value, address: addressOf(target) };
    log.debug('ssh connected', { member: target.member.name });
    return isLate(exec) ? 'late' : await runCommand(fresh.value, sent, output, signal);
  }

  /** Null if it was interrupted for a step, and is to be run again. */
  async function run(exec: Exec, { preempted }: Turn): Promise<ExecOutcome | null> {
    const { target, request, requestedMs, bound } = exec;
    const output = createOutputCollector(request.maxOutputBytes ?? DEFAULT_MAX_OUTPUT_BYTES);
    const result = await attempt(exec, output, AbortSignal.any([bound, preempted]));
    if (result === 'late') return busy();
    // A channel that was left open would sit on the connection, and its late output in the next exec's way.
    if (result.kind !== 'ended' || !result.complete) drop();
    if (preempted.aborted && (result.kind !== 'ended' || !result.complete)) return null;
    if (isRefusalInSilence(result) && output.isSilent()) output.addStderr(Buffer.from(nothingRanWords()));
    const outcome = outcomeOf(result, bound, (complete) => ({
      stdout: output.stdout(),
      stderr: output.stderr(),
      truncated: output.truncated() || !complete,
      durationMs: clock.monotonicMs() - requestedMs,
    }));
    if (outcome.kind === 'lost') log.warn('ssh exec lost', { member: target.member.name, reason: outcome.reason });
    else log.debug('ssh exec', { member: target.member.name, outcome: outcome.kind });
    return outcome;
  }

  async function runInTurn(exec: Exec): Promise<ExecOutcome> {
    const { request, requestedMs, bound } = exec;
    for (;;) {
      const turn = await queue.wait(request, bound);
      if (turn === null) return life.aborted ? unreachable(lossWords('stopping')) : busy();
      const wasQueued = clock.monotonicMs() - requestedMs > request.timeoutMs * QUEUED_SHARE;
      const outcome = await run(exec, turn).finally(() => turn.release());
      if (outcome?.kind === 'timed-out' && request.yields === true && wasQueued) return busy();
      if (outcome !== null) return outcome;
    }
  }

  return {
    exec(target, request) {
      const requestedMs = clock.monotonicMs();
      return withBound(timers, request.timeoutMs, life, (bound) => runInTurn({ target, request, requestedMs, bound }));
    },
    close: drop,
  };
}

function busy(): ExecOutcome {
  return { kind: 'unreachable', reason: busyWords(), isBusy: true };
}

function isRefusalInSilence(result: CommandResult | ConnectFailure): boolean {
  return result.kind === 'ended' && result.complete && result.exit.kind === 'exited' && result.exit.code === 1;
}

function addressOf({ member, ssh }: Target): string {
  const { user, keyPath, agent, knownHostsPath, jump } = ssh;
  return JSON.stringify([member.host, member.port, user, keyPath, agent, knownHostsPath, jump]);
}

function outcomeOf(
  result: CommandResult | ConnectFailure,
  signal: AbortSignal,
  outputOf: (complete: boolean) => ExecOutput,
): ExecOutcome {
  if (result.kind === 'ended') return { ...result.exit, ...outputOf(result.complete) };
  const stopped = stopReasonOf(signal);
  if (stopped === 'expired') return { kind: 'timed-out', ...outputOf(false) };
  switch (result.kind) {
    case 'stopped':
      return { kind: 'lost', reason: lossWords('ours'), ...outputOf(false) };
    case 'lost':
      return { kind: 'lost', reason: result.reason, ...outputOf(false) };
    case 'not-sent':
      return unreachable(result.reason);
    case 'host-key-refused':
    case 'auth-failed':
      return result;
    case 'unreachable':
      return stopped === 'closed' ? unreachable(lossWords('stopping')) : result;
    default:
      return assertNever(result);
  }
}
