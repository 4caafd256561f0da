/**
 * Runs one matrix case: requests and approves a run, kills Lockstep as the case specifies, then restarts it and clicks
 * buttons until the run settles. `recorder.ts` checks what the members received, and `outcome-checks.ts` checks the
 * result.
 */
import { openStore } from '../../../src/adapters/sqlite/open-store.ts';
import { requireRunId, type RunId } from '../../../src/domain/common/ids.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { parseOutputLines, type ProcessResult } from '../../support/e2e/cli.ts';
import { chooseButton, isManualOverride, ABORT } from './buttons.ts';
import type { MatrixCase } from './cases.ts';
import type { MatrixBackend } from './backend.ts';
import { findFalseClaims, findAbortLeftovers, findFinalStateProblems } from './outcome-checks.ts';
import { runAndKill, computeHitNumber, clickRunButton, runCommandsAs } from './processes.ts';
import { findBlindRepeats, findExecuted, OPERATOR_DECISION } from './recorder.ts';
import { readTimelineTail } from '../../support/runner/timeline-tail.ts';
import { formatExplanation } from '../../support/engine/explanation.ts';

/** A run may need many pauses, because each click may resolve only one step on one member. */
const MAX_PAUSES = 12;
const MAX_IDENTICAL_PAUSES = 3;

export interface CaseReport {
  /** The number of processes that were actually killed. A run can finish before its kill delay. */
  readonly kills: number;
  /** The explanation of each pause. */
  readonly pauses: readonly string[];
  /** Labels of the buttons that were clicked. */
  readonly pressed: readonly string[];
  readonly state: Run['state'];
  /** This list and the next two must be empty for the case to pass. */
  readonly wrong: readonly string[];
  readonly blindRepeats: readonly string[];
  readonly harm: readonly string[];
  /** The last timeline entries, for the failure report. */
  readonly timeline: readonly string[];
}

interface CaseState {
  readonly ground: MatrixBackend;
  readonly run: RunId;
  kills: number;
}

export async function runCase(testCase: MatrixCase, backend: MatrixBackend): Promise<CaseReport> {
  const { situation } = testCase;
  const undone = situation.undoes === undefined ? '' : await runPrevious(backend, situation.undoes);
  await backend.begin();
  const run = await draft(
    backend,
    situation.command ?? 'recover',
    situation.line.replace('LOWER', backend.lower).replace('OF', undone),
  );
  const caseState: CaseState = { ground: backend, run, kills: 0 };
  const missedFailpoints = await killAll(caseState, testCase);
  const { found, pauses, pressed, untruths } = await settleRun(caseState, testCase);
  const recorded = await backend.heard();
  const cluster = await backend.see();
  const executed = findExecuted(found, recorded);
  const evidence = { sight: cluster, executed, kills: caseState.kills };
  // Without this check, a change in how scripts are sent would make the recorder match nothing and report no problems.
  const notRecorded =
    found.state === 'succeeded' && executed.length === 0 ? ['no step was recorded on any member'] : [];
  const finalFalseClaims = pauses.length === 0 ? [] : findFalseClaims(found, evidence);
  return {
    kills: caseState.kills,
    pauses,
    pressed,
    state: found.state,
    wrong: [
      ...notRecorded,
      ...missedFailpoints,
      ...untruths,
      ...finalFalseClaims,
      ...checkOutcome(found, testCase, pressed, cluster),
    ],
    blindRepeats: findBlindRepeats(found, recorded),
    harm: cluster.harm,
    timeline: readTimelineTail(backend.home),
  };
}

/**
 * Checks the final state. A run may be aborted or accepted only through a button, and an aborted run must leave nothing
 * that takes effect later.
 */
function checkOutcome(
  { state, explanation }: Run,
  { situation }: MatrixCase,
  pressed: readonly string[],
  cluster: Parameters<typeof findAbortLeftovers>[0],
): readonly string[] {
  const wasOverridden = pressed.some(isManualOverride);
  if (state === 'succeeded' || (state === 'accepted' && wasOverridden))
    return findFinalStateProblems(cluster, situation);
  if (state === 'aborted' && pressed.at(-1) === ABORT) return findAbortLeftovers(cluster);
  return [`the run ended in state ${state}: ${formatExplanation({ explanation })}`];
}

/** Completes the run that this case rolls back, and returns its ID. */
async function runPrevious(backend: MatrixBackend, line: string): Promise<RunId> {
  const run = await draft(backend, 'recover', line);
  await runCommandsAs(backend, 'bob', `approve ${run}`);
  const { state, explanation } = await readRun(backend, run);
  if (state !== 'succeeded')
    throw new Error(`the previous run ended in state ${state}: ${formatExplanation({ explanation })}`);
  return run;
}

async function draft(backend: MatrixBackend, command: string, line: string): Promise<RunId> {
  const drafted = await runCommandsAs(backend, 'alice', `${command} ${backend.cluster} ${line}`);
  const plan = parseOutputLines(drafted).find((line_) => line_.data?.kind === 'plan')?.data;
  if (plan?.kind === 'plan' && plan.run !== null) return requireRunId(plan.run);
  throw new Error(`no plan for ${line}: ${drafted.stdout}${drafted.stderr}`);
}

/** Approves the run and performs the kills. Returns a problem if a failpoint was never reached. */
async function killAll(caseState: CaseState, { kills }: MatrixCase): Promise<readonly string[]> {
  const { ground, run } = caseState;
  if (kills.length === 0) await runCommandsAs(ground, 'bob', `approve ${run}`);
  const steps = (await readRun(ground, run)).steps.length;
  for (const [index, kill] of kills.entries()) {
    const died = await runAndKill(ground, index === 0 ? `approve ${run}\n` : '', kill, steps);
    if (died) caseState.kills += 1;
    else if (kill.kind === 'step') return [`the step ${kill.step} was not executed`];
    else if (kill.kind === 'place')
      return [`${kill.place} was not reached ${String(computeHitNumber(kill, steps))} times`];
    else return [];
  }
  return [];
}

interface SettledRun {
  readonly found: Run;
  readonly pauses: readonly string[];
  readonly pressed: readonly string[];
  readonly untruths: readonly string[];
}

async function settleRun(caseState: CaseState, testCase: MatrixCase): Promise<SettledRun> {
  const { ground, run } = caseState;
  const pauses: string[] = [];
  const pressed: string[] = [];
  const falseClaims: string[] = [];
  const { state } = await readRun(ground, run);
  if (state === 'approved' || state === 'running') await runCommandsAs(ground, 'bob');
  for (;;) {
    const found = await readRun(ground, run);
    if (found.state !== 'paused' || isLooping(pauses)) return { found, pauses, pressed, untruths: falseClaims };
    pauses.push(formatExplanation(found));
    const cluster = await ground.see();
    const executed = findExecuted(found, await ground.heard());
    falseClaims.push(...findFalseClaims(found, { sight: cluster, executed, kills: caseState.kills }));
    const label = chooseButton(found, testCase.answer, cluster);
    ground.mark(OPERATOR_DECISION);
    const ended = await clickRunButton(ground, run, label);
    pressed.push(label);
    const clickError = findClickError(ended, label);
    if (clickError !== null) return { found, pauses, pressed, untruths: [...falseClaims, clickError] };
  }
}

/** Returns true if the run has paused too often, or repeatedly for the same reason. */
function isLooping(pauses: readonly string[]): boolean {
  const last = pauses.slice(-MAX_IDENTICAL_PAUSES).map((text) => text.replaceAll(/\d{4}-\S+ \S+Z/g, ''));
  return pauses.length > MAX_PAUSES || (last.length === MAX_IDENTICAL_PAUSES && new Set(last).size === 1);
}

function findClickError(ended: ProcessResult, label: string): string | null {
  if (ended.code !== 0)
    return `the card has no button ${label}: ${ended.stdout.slice(-500)}${ended.stderr.slice(-500)}`;
  const refused = parseOutputLines(ended).some(({ data }) => data?.kind === 'refusal' || data?.kind === 'problem');
  return refused ? `the button ${label} was refused: ${ended.stdout.slice(-500)}` : null;
}

/** Call this only while no Lockstep process is using the data directory. */
async function readRun({ home }: MatrixBackend, run: RunId): Promise<Run> {
  const clock = { nowMs: () => Date.now() };
  const opened = openStore({ dataDir: home, command: 'matrix', clock, lockWaitMs: 10_000 });
  if (!opened.ok) throw new Error(opened.error.text);
  try {
    const found = opened.value.findRun(run);
    if (found === null) throw new Error(`run ${run} not found`);
    return found;
  } finally {
    await opened.value.close();
  }
}
