/**
 * Starts Lockstep processes against a matrix backend, kills them as the case specifies, and waits for them with a
 * timeout.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunId } from '../../../src/domain/common/ids.ts';
import { launch, type ProcessResult, type RunningProcess } from '../../support/e2e/cli.ts';
import { isManualOverride } from './buttons.ts';
import { PROGRAMS } from './build.ts';
import { asLogin } from '../../support/system/login.ts';
import type { Kill } from './cases.ts';
import type { MatrixBackend } from './backend.ts';

/** A process that runs longer than this is considered hung, which fails the case. */
const PROCESS_TIMEOUT_MS = 400_000;
/** Failpoints that an undisturbed run reaches once per step. The others are reached once per run. */
const PER_STEP: ReadonlySet<string> = new Set(['before-intent', 'after-intent', 'after-exec', 'after-outcome']);
/** Matches a run card, which shows that the run has started or is being recovered. */
const RUN_IN_PROGRESS = /"state":"(?:approved|running)"/;

/** The simulator takes the person from `--as`, and the lab from the login. */
function launchAs(
  { home, options }: MatrixBackend,
  person: string,
  [command = '', ...words]: readonly string[],
  input: string,
): RunningProcess {
  const args = [command, ...words, '--json', ...options, '--data', home, '--as', person];
  return launch(args, input, command === 'console' ? undefined : [PROGRAMS.child], asLogin(person));
}

/** Runs the built CLI until it exits. */
export function runCommandsAs(
  backend: MatrixBackend,
  person: string,
  ...lines: readonly string[]
): Promise<ProcessResult> {
  return waitForExit(launchAs(backend, person, ['console'], lines.map((line) => `${line}\n`).join('')));
}

/**
 * Submits the token of a button on the run's card, as a chat platform would. Exit code 3 means that there is no such
 * button.
 */
export function clickRunButton(backend: MatrixBackend, run: RunId, label: string): Promise<ProcessResult> {
  // The requester (alice) may not mark a step as done, so the approver (bob) does.
  const user = isManualOverride(label) ? 'bob' : 'alice';
  return waitForExit(launchAs(backend, user, ['press', run, label], ''));
}

/** Runs Lockstep and kills it as specified. Returns false if it exited before the kill. */
export async function runAndKill(backend: MatrixBackend, input: string, kill: Kill, steps: number): Promise<boolean> {
  if (kill.kind === 'step') return killAtFailpoint(backend, input, 'after-exec', kill.step);
  return kill.kind === 'place'
    ? killAtFailpoint(backend, input, kill.place, computeHitNumber(kill, steps))
    : killAfterDelay(backend, input, kill.afterMs);
}

export function computeHitNumber({ place, share }: Extract<Kill, { kind: 'place' }>, steps: number): number {
  return PER_STEP.has(place) ? Math.floor((share * steps) / 1000) + 1 : 1;
}

async function killAtFailpoint(
  backend: MatrixBackend,
  input: string,
  failpoint: string,
  when: number | string,
): Promise<boolean> {
  const running = launchAs(backend, 'bob', ['die', failpoint, String(when)], input);
  return (await waitForExit(running)).code === null;
}

async function killAfterDelay(backend: MatrixBackend, input: string, afterMs: number): Promise<boolean> {
  const running = launchAs(backend, 'bob', ['console'], input);
  // The process may exit without printing a card, in which case the kill has no effect.
  await running.printed(RUN_IN_PROGRESS).catch(() => undefined);
  await Promise.race([sleep(afterMs, undefined, { ref: false }), running.ended]);
  running.child.kill('SIGKILL');
  return (await waitForExit(running)).code === null;
}

/** Waits for the process to exit. If it hangs, aborts it and throws. */
async function waitForExit(running: RunningProcess): Promise<ProcessResult> {
  const timer = setTimeout(() => running.child.kill('SIGABRT'), PROCESS_TIMEOUT_MS);
  const ended = await running.ended;
  clearTimeout(timer);
  if (running.child.signalCode === 'SIGABRT') {
    throw new Error(`a Lockstep process hung for ${String(PROCESS_TIMEOUT_MS / 1000)} s: ${ended.stdout.slice(-1000)}`);
  }
  return ended;
}
