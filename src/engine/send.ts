/**
 * One text to one member, and what became of it in the terms of a step. Owns the reading of transport outcomes: only an exit code
 * says what happened; a lost or overdue answer says nothing; a refused connection says that nothing was sent.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import { isSudoRefusal } from '../lxd/parse/sudo.ts';
import { verbOf } from '../domain/plan/step-type.ts';
import { VERBS } from '../lxd/steps/index.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import type { StepSays } from '../domain/message-params/step.ts';
import type { ExecOutcome, ExecOutput, ExecRequest } from '../ports/transport.ts';
import type { RunContext } from './run-context.ts';
import type { LookVerdict } from './deps.ts';
import type { Run } from '../domain/run/run.ts';

/** A recorded output is at most this long. */
const TAIL_CHARS = 2_000;
const LOOK_TIMEOUT_MS = 30_000;
const SUDO_REFUSED: StepSays = { code: 'sudo-refused' };

export interface Sent {
  /** `not-sent`: certainly nothing ran. `retriable` with it: the member may come back in a moment. */
  readonly kind: 'done' | 'failed' | 'unknown' | 'not-sent';
  readonly retriable: boolean;
  readonly note: StepSays;
  readonly exitCode: number | null;
  readonly output: string | null;
}

/** Sends the text that was approved: there is no way to send another. The caller has recorded the intent under the run's lease. */
export function sendStep(context: RunContext, run: Run, step: PlanStep): Promise<Sent> {
  return sendAfter(guardOf(context, step, { isCleanup: false }), context, run, step);
}

/** Sends a step that only undoes the run's own preparations, outside the order of the plan. `settings` are shell lines for its text. */
export function sendCleanup(context: RunContext, run: Run, step: PlanStep, settings: string = ''): Promise<Sent> {
  return sendAfter(`${guardOf(context, step, { isCleanup: true })}${settings}`, context, run, step);
}

async function sendAfter(prefix: string, context: RunContext, run: Run, step: PlanStep): Promise<Sent> {
  const text = run.compiled.find(({ id, member }) => id === step.id && member === step.member)?.text;
  if (text === undefined) throw new Error(`run ${run.id} has no text of ${step.id}@${step.member}`);
  const timeoutMs = execLimitMs(context, step);
  const outcome = await exec(context, step, {
    text: `${prefix}${text}`,
    timeoutMs,
    startWithinMs: timeoutMs - step.timeoutMs,
  });
  return readOutcome(context, step, outcome);
}

function guardOf({ deps, id }: RunContext, step: PlanStep, { isCleanup }: { readonly isCleanup: boolean }): string {
  if (step.effect === 'read' || verbOf(VERBS, step)?.goesWhereHeld) return '';
  return deps.markers.guard(step.member, id, { kind: step.call.kind, isCleanup });
}

export async function sendLook(context: RunContext, step: PlanStep): Promise<LookVerdict> {
  const text = context.deps.catalogue.lookText(step);
  const outcome = await exec(context, step, { text, timeoutMs: LOOK_TIMEOUT_MS });
  if (outcome.kind !== 'exited') return { kind: 'unknown', note: saysOf(outcome) };
  if (wasRefusedBySudo(outcome)) return { kind: 'unknown', note: SUDO_REFUSED };
  return context.deps.catalogue.readLook(step, outcome.stdout, outcome.code);
}

async function exec({ deps, cluster }: RunContext, step: PlanStep, request: ExecRequest): Promise<ExecOutcome> {
  // The configuration may have changed between two processes.
  const member = cluster.members.find(({ name }) => name === step.member);
  if (member === undefined) return { kind: 'unreachable', reason: 'not-configured' };
  return deps.transport.exec({ cluster: cluster.name, member, ssh: cluster.ssh }, request);
}

function readOutcome(context: RunContext, step: PlanStep, outcome: ExecOutcome): Sent {
  switch (outcome.kind) {
    case 'exited': {
      if (wasRefusedBySudo(outcome)) return notSent(SUDO_REFUSED, { retriable: false });
      const { kind, note } = context.deps.catalogue.readStep(step, outcome.stdout, outcome.code);
      return { kind, retriable: false, note, exitCode: outcome.code, output: tailOf(outcome) };
    }
    case 'signalled':
    case 'timed-out':
    case 'lost':
      return {
        kind: 'unknown',
        retriable: false,
        note: saysOf(outcome),
        exitCode: null,
        output: tailOf(outcome),
      };
    case 'unreachable':
    case 'auth-failed':
    case 'host-key-refused':
      return notSent(saysOf(outcome), { retriable: outcome.kind === 'unreachable' });
    default:
      return assertNever(outcome);
  }
}

function notSent(why: StepSays, { retriable }: { readonly retriable: boolean }): Sent {
  return { kind: 'not-sent', retriable, note: { code: 'not-sent', why }, exitCode: null, output: null };
}

/** No text calls sudo itself, and one that came to its end says so on standard output: then it is sudo that spoke, and nothing ran. */
function wasRefusedBySudo(outcome: Extract<ExecOutcome, { kind: 'exited' }>): boolean {
  return outcome.code !== 0 && outcome.stdout.length === 0 && isSudoRefusal(textOfBytes(outcome.stderr));
}

function saysOf(outcome: ExecOutcome): StepSays {
  switch (outcome.kind) {
    case 'exited':
      return { code: 'exit', exit: outcome.code };
    case 'signalled':
      return { code: 'signal', signal: outcome.signal };
    case 'timed-out':
      return { code: 'no-answer' };
    case 'lost':
      return { code: 'connection-lost' };
    case 'unreachable':
      return { code: 'unreachable' };
    case 'auth-failed':
      return { code: 'login-refused' };
    case 'host-key-refused':
      return { code: 'host-key', reason: outcome.reason };
    default:
      return assertNever(outcome);
  }
}

function tailOf({ stdout, stderr }: ExecOutput): string | null {
  const both = [textOfBytes(stdout), textOfBytes(stderr)].filter((text) => text.trim() !== '').join('\n');
  return both === '' ? null : both.slice(-TAIL_CHARS);
}

/** Bytes that are no UTF-8 become replacement characters. */
function textOfBytes(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Upper bound of one exec of a step: its own limit, connecting, and a little so that the member's own limit ends it first. */
export function execLimitMs({ cluster }: RunContext, step: PlanStep): number {
  return step.timeoutMs + cluster.ssh.timeoutMs + 2_000;
}
