/**
 * One fault: a recovery that two people want, the fault in the middle of it, and what is true afterwards. Owns the order and the
 * judgement: what may be called a success is what the members themselves say.
 */
import { allServing, rows } from '../lab/state.ts';
import {
  type ConsoleEnd,
  dataOf,
  describeEnd,
  type HeldConsole,
  holdConsole,
  lastOf,
  runConsole,
} from '../lab/support/console.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import { type FaultCase, greet, type PlanOf } from './cases.ts';
import type { World } from './world.ts';

export interface FaultReport {
  readonly name: string;
  /** `paused`, or `paused, then succeeded`. */
  readonly states: readonly string[];
  /** What the card of the first end says. */
  readonly card: string;
  /** Each must be empty. */
  readonly wrong: readonly string[];
  readonly timeline: readonly string[];
  readonly tookMs: number;
}

const EXTENSIONS = 313;

export async function runFault(world: World, one: FaultCase): Promise<FaultReport> {
  const begun = Date.now();
  world.renew();
  await world.lab.scenario(one.scenario);
  const asked = `recover lab --strategy ${one.strategy}`;
  const of = planOf(world, await runConsole({ ...place(world), as: 'alice', commands: [asked] }));
  const held = await holdConsole({ ...place(world), as: 'bob', commands: ['approve'] }, one.at);
  try {
    await injectFault(world, one, of, held);
  } catch (error) {
    // It has the data directory, which the next case needs.
    await held.kill();
    await one.undo?.(world, of);
    throw error;
  }
  const { killAfterS } = one;
  if (killAfterS !== undefined) setTimeout(() => void held.kill(), killAfterS * 1000);
  const first = await held.ended;
  const state = stateOf(first);
  const wrong: string[] = [];
  if (!one.ends.some((each) => each === state)) wrong.push(`it ended ${state}: ${describeEnd(first)}`);
  const card = cardOf(first);
  if ((state === 'paused' || state === 'failed') && !one.says.test(card))
    wrong.push(`the card does not say ${String(one.says)}`);
  if (state === 'succeeded') wrong.push(...(await lies(world)));
  await one.undo?.(world, of);
  const states = [state];
  if (state !== 'succeeded') {
    for (const each of world.lab.members) world.cable(each.name).mend();
    const second = await goOn(world, state, [asked, '/as bob', 'approve']);
    states.push(stateOf(second));
    if (!one.then.some((each) => each === states[1])) {
      wrong.push(`after a retry it is ${states[1] ?? ''}: ${cardOf(second)}\n${describeEnd(second)}`);
    }
    if (states[1] === 'succeeded') wrong.push(...(await lies(world)));
  }
  return { name: one.name, states, card, wrong, timeline: readTimelineTail(world.data), tookMs: Date.now() - begun };
}

/** Lets the run go on afterwards. */
async function injectFault(world: World, one: FaultCase, of: PlanOf, held: HeldConsole): Promise<void> {
  if (one.isInFlight !== true) {
    await one.strike(world, of);
    void held.release();
    return;
  }
  const { lab } = world;
  await greet(
    world,
    of.writers,
    'touch /tmp/step-arrived; while [ -e /lab/state/greeting ]; do sleep 0.1; done; rm /tmp/step-arrived',
  );
  void held.release();
  for (const name of of.writers) {
    await lab.waitUntil(
      `the step has reached ${name}`,
      async () => (await lab.sh(name, 'test -e /tmp/step-arrived')).code === 0,
    );
  }
  await one.strike(world, of);
  await greet(world, of.writers, null);
}

function place({ config, data }: World): { readonly config: string; readonly data: string } {
  return { config, data };
}

function planOf(world: World, drafted: ConsoleEnd): PlanOf {
  const { steps } = lastOf(drafted, 'plan');
  const writers = steps.filter(({ id }) => /write-patch|run-sql/.test(id)).map(({ member }) => member);
  return { writers: [...new Set(writers)], members: world.lab.members.map(({ name }) => name) };
}

function stateOf(end: ConsoleEnd): string {
  return dataOf(end, 'run').at(-1)?.state ?? 'nothing said';
}

/** A run that was left running is taken up by the next process; a paused one takes a person's word, a failed one a new plan. */
async function goOn(world: World, state: string, anew: readonly string[]): Promise<ConsoleEnd> {
  if (state === 'failed') {
    await waitUntilBehindAgain(world);
    return runConsole({ ...place(world), as: 'alice', commands: [...anew] });
  }
  if (state !== 'paused') {
    const taken = await runConsole({ ...place(world), as: 'alice', commands: [] });
    if (stateOf(taken) !== 'paused') return taken;
  }
  return runConsole({ ...place(world), as: 'alice', commands: ['resume retry'] });
}

/** Daemons that failed because of the fault say so last, and are not patched: at their next start they fail for their first reason. */
async function waitUntilBehindAgain({ lab }: World): Promise<void> {
  const errors = 'journalctl --no-pager -o cat -u snap.lxd.daemon | grep Error:';
  await Promise.all(
    lab.members.map(async ({ name }) => {
      const read = async (): Promise<readonly string[]> => (await lab.must(name, errors)).split('\n');
      // The start that is in progress may still have met the fault.
      const known = (await read()).length + 1;
      await lab.waitUntil(`${name} fails on its version again`, async () =>
        (await read()).slice(known).some((line) => line.includes('version is behind')),
      );
    }),
  );
}

/** What a success must not leave: checked on the members, without Lockstep. */
async function lies({ lab, config, data }: World): Promise<readonly string[]> {
  const names = lab.members.map(({ name }) => name);
  const table = await rows(lab, 'm1');
  const wrong = table
    .filter(({ extensions }) => extensions !== EXTENSIONS)
    .map(({ name }) => `a row of ${name} is wrong`);
  if (!(await allServing(lab, names))) wrong.push('it was called a success while a member does not serve');
  const asked = await runConsole({ config, data, as: 'alice', commands: ['timeline lab'] });
  const verified = dataOf(asked, 'timeline')
    .flatMap(({ entries }) => entries)
    .some(({ kind }) => kind === 'verified');
  return verified ? wrong : [...wrong, 'it was called a success without a verification'];
}

/** The words of the last card of the run. */
function cardOf(end: ConsoleEnd): string {
  const card = end.lines.findLast(({ data }) => data?.kind === 'run')?.message;
  return card === undefined ? '' : wordsIn(card).join(' | ').replaceAll(/\s+/g, ' ');
}

/** Every text of a message, in its order; the table of steps is left out. */
function wordsIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(wordsIn);
  if (typeof value !== 'object' || value === null) return [];
  if ('kind' in value && value.kind === 'table') return [];
  return Object.entries(value).flatMap(([key, item]) =>
    typeof item === 'string' ? (key === 'text' || key === 'summary' ? [item] : []) : wordsIn(item),
  );
}
