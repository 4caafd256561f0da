/**
 * User and process actions as commands of a model-based test. The model tracks what a user would know: whether a run
 * awaits approval, who approved it and when it expires. Where that determines the result of an action, the command
 * asserts it. Everything else is checked by the invariants.
 */
import type fc from 'fast-check';
import type { StepKind } from '../../../src/domain/plan/step-kinds.ts';
import { isEnded, type Run } from '../../../src/domain/run/run.ts';
import { isSending, flushEventLoop } from './gates.ts';
import type { Fault } from './members.ts';
import type { System } from './system.ts';

export const OPERATORS = ['console:alice', 'console:dave'];
export const APPROVERS = ['console:bob', 'console:carol', 'console:dave'];
export const BREAK_GLASS = ['console:frank'];
export const EXPIRES_MS = 900_000;

export interface Model {
  readonly required: number;
  /** The arguments after `recover prod`. */
  args: string;
  /** Set after a configuration reload. From then on, only the invariants check decisions. */
  wasReloaded?: true;
  /** The run that awaits approval, or null. If `needsBreakGlass` is set, only a break-glass user can approve it. */
  pending: {
    readonly requester: string;
    readonly expiresAt: number;
    readonly approved: Set<string>;
    readonly needsBreakGlass: boolean;
  } | null;
}

export type Command = fc.AsyncCommand<Model, System>;

function principal(person: string): string {
  return `console:${person}`;
}

export function command(name: string, run: (model: Model, system: System) => Promise<void>): Command {
  return { check: () => true, run, toString: () => name };
}

/** Throws unless the newest run in the store is in one of the wanted states. */
async function expectState(system: System, wanted: readonly Run['state'][], why: string): Promise<void> {
  const run = await system.newest();
  if (run === null || !wanted.includes(run.state)) {
    throw new Error(`${why}: ${run?.state ?? 'no run'} instead of ${wanted.join(' or ')}`);
  }
}

const STATES_AFTER_APPROVAL = ['approved', 'running', 'paused', 'stale', 'failed', 'succeeded'] as const;

export function draft(person: string, customArgs?: string): Command {
  return command(`${person} drafts${customArgs === undefined ? '' : ` ${customArgs}`}`, async (model, system) => {
    const before = await system.newest();
    const free = before === null || isEnded(before.state) || isExpired(model, system);
    await system.type(person, `recover prod ${customArgs ?? model.args}`);
    const after = await system.newest();
    if (after === null || after.id === before?.id) return expectExpiry(model, system);
    if (!free) throw new Error('drafted a run while another was active');
    if (!OPERATORS.includes(principal(person))) throw new Error(`${person} drafted a run`);
    const expiresAt = system.now() + EXPIRES_MS;
    const needsBreakGlass = after.strategy === 'unblock-dead-row';
    model.pending = { requester: principal(person), expiresAt, approved: new Set(), needsBreakGlass };
    await expectState(system, ['awaiting-approval'], 'a fresh draft');
  });
}

function isExpired({ pending }: Model, system: System): boolean {
  return pending !== null && system.now() >= pending.expiresAt;
}

/** Asserts that an overdue pending run has expired. Every command that concerns runs expires the overdue ones. */
async function expectExpiry(model: Model, system: System): Promise<void> {
  if (!isExpired(model, system)) return;
  await expectState(system, ['expired'], 'approval deadline passed');
  model.pending = null;
}

export function approve(person: string, isBreakGlass: boolean): Command {
  const line = isBreakGlass ? `approve --no-wait --break-glass "it burns"` : 'approve --no-wait';
  return command(`${person}: ${line}`, async (model, system) => {
    const { pending } = model;
    await system.type(person, line.replace('approve', `approve ${(await system.newest())?.id ?? ''}`));
    if (model.wasReloaded) return syncModel(model, system);
    if (pending === null) return;
    if (isExpired(model, system)) return expectExpiry(model, system);
    const who = principal(person);
    const counts = isBreakGlass
      ? BREAK_GLASS.includes(who) && !pending.approved.has(who)
      : !pending.needsBreakGlass && APPROVERS.includes(who) && pending.requester !== who;
    if (counts) pending.approved.add(who);
    if (counts && (isBreakGlass || pending.approved.size >= model.required)) {
      model.pending = null;
      return expectState(system, STATES_AFTER_APPROVAL, `approved by ${person}`);
    }
    return expectState(system, ['awaiting-approval'], `${person}'s approval must not start the run`);
  });
}

export function reject(person: string): Command {
  return command(`${person} rejects`, async (model, system) => {
    const { pending } = model;
    await system.type(person, `reject ${(await system.newest())?.id ?? ''} not tonight`);
    if (model.wasReloaded) return syncModel(model, system);
    if (pending === null) return;
    if (isExpired(model, system)) return expectExpiry(model, system);
    const who = principal(person);
    const isAllowed =
      APPROVERS.includes(who) || pending.requester === who || (pending.needsBreakGlass && BREAK_GLASS.includes(who));
    if (isAllowed) model.pending = null;
    await expectState(system, [isAllowed ? 'rejected' : 'awaiting-approval'], `${person} rejects`);
  });
}

export function abort(person: string): Command {
  return command(`${person} aborts`, async (model, system) => {
    const before = await system.newest();
    await system.type(person, 'abort');
    if (isExpired(model, system)) return expectExpiry(model, system);
    const isAllowed = OPERATORS.includes(principal(person));
    if (isAllowed && before !== null && ['awaiting-approval', 'approved', 'paused'].includes(before.state)) {
      model.pending = null;
      await expectState(system, ['aborted'], `aborted by ${person} while idle`);
    }
    if (!isAllowed && model.pending !== null)
      await expectState(system, ['awaiting-approval'], `${person} may not abort`);
  });
}

export function resume(person: string, decision: string): Command {
  return command(`${person} resumes: ${decision}`, async (_model, system) => {
    await system.type(person, `resume ${decision}`);
  });
}

/** Labels of the read-only buttons. */
const READ_ONLY_BUTTONS: ReadonlySet<string> = new Set(['Details', 'Check status', 'Timeline']);

/** Clicks one of the buttons on the card of the newest run. */
export function clickButton(person: string, nth: number): Command {
  return command(`${person} clicks ${nth}`, async (model, system) => {
    const run = await system.newest();
    if (run === null) return;
    const buttons = system.buttons(run);
    const button = buttons[nth % Math.max(1, buttons.length)];
    if (button === undefined) return;
    if (button.label === 'Approve') return clickAsCommand(approve(person, false), model, system, person, button.token);
    if (button.label === 'Break glass')
      return clickAsCommand(approve(person, true), model, system, person, button.token);
    if (button.label === 'Reject') return clickAsCommand(reject(person), model, system, person, button.token);
    await system.press(person, button.token);
    if (READ_ONLY_BUTTONS.has(button.label)) return;
    if (button.label === 'Plan again') return syncModel(model, system);
    if (run.state === 'paused' || run.state === 'approved' || run.state === 'running') return;
    throw new Error(`${run.state} run has the unexpected button ${button.label}`);
  });
}

/** Clicks a button and applies the assertions of the equivalent typed command. */
async function clickAsCommand(
  equivalent: Command,
  model: Model,
  system: System,
  person: string,
  token: string,
): Promise<void> {
  await equivalent.run(model, { ...system, type: () => system.press(person, token, 'it burns') });
}

/** Sends several commands concurrently. */
export function concurrently(lines: readonly (readonly [string, string])[]): Command {
  const name = lines.map(([person, line]) => `${person}: ${line}`).join(' | ');
  return command(`concurrently(${name})`, async (model, system) => {
    await Promise.all(lines.map(([person, line]) => system.type(person, line)));
    await syncModel(model, system);
  });
}

/** Updates the model from the store after a race. The invariants check whether that state was reached legally. */
export async function syncModel(model: Model, system: System): Promise<void> {
  const run = await system.newest();
  if (run?.state !== 'awaiting-approval') {
    model.pending = null;
    return;
  }
  const approved = run.approvals.filter(({ decision }) => decision === 'approve').map(({ by }) => by);
  const { requestedBy: requester, expiresAt, strategy } = run;
  model.pending = {
    requester,
    expiresAt,
    approved: new Set(approved),
    needsBreakGlass: strategy === 'unblock-dead-row',
  };
}

/** Requests a rollback of the most recent run, whose ID is known only when the command executes. */
export function draftRollback(person: string): Command {
  return command(`${person} plans a rollback`, async (model, system) => {
    const run = await system.newest();
    if (run === null) return;
    model.args = `--strategy rollback --of ${run.plan.undoes?.run ?? run.id}`;
    await draft(person).run(model, system);
  });
}

export function openGates(steps: number, pick: number): Command {
  return command(`open ${steps} gates (${pick})`, async (_model, system) => {
    for (let opened = 0; opened < steps && (await system.gates.open(pick)); opened += 1);
  });
}

/** Opens gates until the engine waits at the given point, so that the next crash or click happens exactly there. */
export function openGatesUntil(point: string, pick: number): Command {
  return command(`open gates until ${point} (${pick})`, async (_model, { gates }) => {
    for (let opened = 0; opened < MAX_GATES && (await gates.open(pick)); opened += 1) {
      if (gates.pending().includes(point)) return;
    }
  });
}

export const MAX_GATES = 400;

/** Sends a step of the given kind, with an optional fault, and kills the process before it receives the result. */
export function crashAfterSending(kind: StepKind, fault: Fault | null, codeVersion: string): Command {
  return command(
    `crash after sending ${kind} (${fault ?? 'done'}), then version ${codeVersion}`,
    async (model, system) => {
      const point = `exec ${kind}`;
      for (let opened = 0; opened < MAX_GATES && !system.gates.pending().includes(point); opened += 1) {
        if (!(await system.gates.open(0))) return;
      }
      if (fault !== null) system.members.faults.unshift(fault);
      await system.gates.openAt(point);
      await endProcess('crash', codeVersion).run(model, system);
    },
  );
}

export function waitFor(ms: number): Command {
  return command(`${ms / 1000} s pass`, async (_model, system) => {
    if (system.gates.pending().some(isSending)) return;
    await system.advance(ms);
    await flushEventLoop();
  });
}

export function endProcess(kind: 'crash' | 'restart', codeVersion: string): Command {
  return command(`${kind}, then version ${codeVersion}`, async (model, system) => {
    const before = model.pending === null ? null : await system.newest();
    await system[kind](codeVersion);
    if (before === null) return;
    const after = await system.newest();
    if (JSON.stringify(after) !== JSON.stringify(before))
      throw new Error('a pending approval did not survive the restart');
  });
}

/** Crashes the process repeatedly, letting the run advance by `steps` gates before each crash. */
export function crashRepeatedly(times: number, steps: number): Command {
  return command(`crashes ${times} times, ${steps} apart`, async (model, system) => {
    for (let crashed = 0; crashed < times; crashed += 1) {
      await openGates(steps, 0).run(model, system);
      await endProcess('crash', system.codeVersion()).run(model, system);
    }
  });
}
