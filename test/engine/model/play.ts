/**
 * Plays one command sequence on a fresh system, lets it settle, aborts any unfinished run as an operator would, and
 * checks the invariants.
 */
import fc from 'fast-check';
import type { StepKind } from '../../../src/domain/plan/step-kinds.ts';
import { isEnded } from '../../../src/domain/run/run.ts';
import { verifyChain } from '../../../src/domain/timeline/timeline-chain.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { COMMANDS, getOpeningCommands, STEP_KINDS } from './choices.ts';
import { APPROVERS, BREAK_GLASS, OPERATORS, type Model } from './commands.ts';
import type { Disk } from './disks.ts';
import { findViolations } from './invariants.ts';
import { FAULTS, type Fault } from './members.ts';
import { SCENARIOS, type Scenario, type ScenarioName } from './scenarios.ts';
import { createSystem, type System } from './system.ts';

export interface ModelSetup {
  readonly required: number;
  readonly scenario: ScenarioName;
  /** `cluster.healing_threshold` in seconds. */
  readonly healingS: number;
  /** Whether the sequence begins with a run in progress. */
  readonly started: boolean;
  /** Faults for the first steps, in order. */
  readonly faults: readonly (Fault | null)[];
  /** Faults for the first step of each listed kind. */
  readonly faultsOf: readonly (readonly [StepKind, Fault])[];
  readonly blindLooks: number;
  readonly lateness: number;
}

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the record has exactly these keys
const NAMES = Object.keys(SCENARIOS) as ScenarioName[];

export const MODEL_SETUP: fc.Arbitrary<ModelSetup> = fc.record({
  required: fc.constantFrom(1, 2),
  scenario: fc.constantFrom(...NAMES),
  healingS: fc.constantFrom(0, 0, 300),
  started: fc.constantFrom(true, true, true, false),
  faults: fc.array(
    fc.oneof({ weight: 4, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: fc.constantFrom(...FAULTS) }),
    { maxLength: 14, size: 'max' },
  ),
  faultsOf: fc.array(fc.tuple(fc.constantFrom(...STEP_KINDS), fc.constantFrom(...FAULTS)), { maxLength: 2 }),
  blindLooks: fc.constantFrom(0, 0, 0, 1, 3, 8),
  lateness: fc.double({ min: 0, max: 0.99, noNaN: true }),
});

export function sequences(replayPath?: string): fc.Arbitrary<Iterable<fc.AsyncCommand<Model, System>>> {
  return fc.commands([...COMMANDS], {
    maxCommands: 16,
    size: 'max',
    ...(replayPath === undefined ? {} : { replayPath }),
  });
}

export async function play(
  disk: Disk,
  { required, scenario: name, healingS, started, faults, faultsOf, blindLooks, lateness }: ModelSetup,
  sequence: Iterable<fc.AsyncCommand<Model, System>>,
): Promise<readonly string[]> {
  const cluster = aCluster({
    roles: { operators: OPERATORS, approvers: APPROVERS },
    approvals: { required, breakGlass: BREAK_GLASS },
  });
  const scenario: Scenario = SCENARIOS[name];
  const system = await createSystem({ disk, cluster, prepare: scenario.prepare });
  try {
    const model: Model = { required, args: scenario.args, pending: null };
    const [before, opening] = getOpeningCommands(scenario);
    for (const command of before) await command.run(model, system);
    system.members.cluster.healingS = healingS;
    Object.assign(system.members, { blindLooks, lateness });
    system.members.faults.push(...faults);
    for (const [kind, fault] of faultsOf) system.members.faultsOf.set(kind, [fault]);
    if (started) for (const command of opening) await command.run(model, system);
    await fc.asyncModelRun(() => ({ model, real: system }), sequence);
    await settleAndAbort(system);
    assertInvariants(system, required);
    await assertFinalState(system);
    return listTransitions(system);
  } finally {
    await system.close();
  }
}

async function settleAndAbort(system: System): Promise<void> {
  const { members } = system;
  members.faults.length = 0;
  members.faultsOf.clear();
  members.blindLooks = 0;
  system.chat.isDown = false;
  await system.settle();
  await system.deliverAll();
  const run = await system.newest();
  if (run !== null && ['approved', 'running'].includes(run.state))
    throw new Error(`no worker for a run that is ${run.state}`);
  if (run !== null && run.abortRequestedBy !== null && !isEnded(run.state))
    throw new Error(`an abort request was ignored: ${run.state}`);
  await system.advance(3_600_000);
  if (run === null || isEnded(run.state)) return;
  // An operator must be able to abort the run, whatever happened before.
  await system.type('alice', 'abort');
  const ended = await system.newest();
  if (ended === null || !isEnded(ended.state)) throw new Error(`an abort left the run ${ended?.state ?? 'unknown'}`);
}

function assertInvariants(system: System, required: number): void {
  const rules = { required, approvers: APPROVERS, breakGlass: BREAK_GLASS };
  const problems = [...system.undone, system.events].flatMap((events) => findViolations(events, rules));
  if (problems.length > 0) throw new Error(problems.join('\n'));
  if (system.errors.length > 0)
    throw new Error(`threw: ${system.errors.map(String).join('\n')}`, { cause: system.errors[0] });
}

/**
 * Checks the final state: the timeline's hash chain is intact, and no patch file is left on a member unless the
 * timeline reports it.
 */
async function assertFinalState(system: System): Promise<void> {
  const entries = system.store().listTimeline({});
  if (verifyChain(entries).kind !== 'intact') throw new Error('the hash chain of the timeline is broken');
  const membersWithPatch = system.members.cluster.members.filter(({ patch }) => patch).map(({ name }) => name);
  const isReported = entries.some(({ text }) => /patch file of run \S+ may remain on/.test(text));
  // A restored store cannot know about a patch file that was written after the backup.
  if (membersWithPatch.length > 0 && !isReported && system.undone.length === 0)
    throw new Error(`a patch file is left on ${membersWithPatch.join(', ')}, and the timeline does not report it`);
}

/** Returns the state transitions that the sequence reached, for the coverage check. */
function listTransitions({ events }: System): readonly string[] {
  let isReapproved = false;
  return events.flatMap((event) => {
    if (event.kind === 'restored') return ['restored'];
    isReapproved ||= event.kind === 'reapproved';
    if (event.kind !== 'state') return [];
    if (isReapproved && event.from === 'paused' && event.to === 'running') return ['resumed with a new approval'];
    const change = `${event.from ?? 'nothing'} → ${event.to}`;
    return event.to === 'succeeded' ? [change, `${event.after.strategy}: ${change}`] : [change];
  });
}
