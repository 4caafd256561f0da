/**
 * Runs one fault case: requests and approves a recovery, injects the fault, and checks the outcome. A reported success
 * is verified on the members.
 */
import { allDaemonsReady, readNodeRows } from '../lab/state.ts';
import {
  type ConsoleResult,
  listData,
  formatConsoleResult,
  type HeldConsole,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { type FaultCase, setLoginHook, type PlanMembers } from './fault-cases.ts';
import type { ProxiedLab } from './proxied-lab.ts';

const EXTENSIONS = 313;

/** Returns the problems that were found. */
export async function runFault(world: ProxiedLab, fault: FaultCase): Promise<readonly string[]> {
  world.renew();
  await world.lab.scenario(fault.scenario);
  const request = `recover lab --strategy ${fault.strategy}`;
  const planMembers = getPlanMembers(world, await runConsole({ ...getPaths(world), as: 'alice', commands: [request] }));
  const held = await holdConsole({ ...getPaths(world), as: 'bob', commands: ['approve'] }, fault.at);
  try {
    await injectFault(world, fault, planMembers, held);
  } catch (error) {
    // The held process locks the data directory, which the next case needs.
    await held.kill();
    await fault.undo?.(world, planMembers);
    throw error;
  }
  const { killAfterS } = fault;
  if (killAfterS !== undefined) setTimeout(() => void held.kill(), killAfterS * 1000);
  const first = await held.ended;
  const state = getRunState(first);
  const problems: string[] = [];
  if (!fault.ends.some((each) => each === state))
    problems.push(`the run ended in state ${state}: ${formatConsoleResult(first)}`);
  const card = getCardText(first);
  if ((state === 'paused' || state === 'failed') && !fault.says.test(card))
    problems.push(`the card does not match ${String(fault.says)}: ${card}`);
  if (state === 'succeeded') problems.push(...(await verifySuccess(world)));
  await fault.undo?.(world, planMembers);
  if (state !== 'succeeded') {
    for (const each of world.lab.members) world.cable(each.name).mend();
    const second = await continueRecovery(world, state, [request, '/as bob', 'approve']);
    const retried = getRunState(second);
    if (!fault.then.some((each) => each === retried))
      problems.push(`after a retry the run is ${retried}: ${getCardText(second)}\n${formatConsoleResult(second)}`);
    if (retried === 'succeeded') problems.push(...(await verifySuccess(world)));
  }
  return problems;
}

/** Injects the fault and releases the held run. */
async function injectFault(
  world: ProxiedLab,
  fault: FaultCase,
  planMembers: PlanMembers,
  held: HeldConsole,
): Promise<void> {
  if (fault.isInFlight !== true) {
    await fault.strike(world, planMembers);
    void held.release();
    return;
  }
  const { lab } = world;
  await setLoginHook(
    world,
    planMembers.writers,
    'touch /tmp/step-arrived; while [ -e /lab/state/greeting ]; do sleep 0.1; done; rm /tmp/step-arrived',
  );
  void held.release();
  for (const name of planMembers.writers) {
    await lab.waitUntil(
      `the step has reached ${name}`,
      async () => (await lab.sh(name, 'test -e /tmp/step-arrived')).code === 0,
    );
  }
  await fault.strike(world, planMembers);
  await setLoginHook(world, planMembers.writers, null);
}

function getPaths({ config, data }: ProxiedLab): { readonly config: string; readonly data: string } {
  return { config, data };
}

function getPlanMembers(world: ProxiedLab, drafted: ConsoleResult): PlanMembers {
  const { steps } = requireLastData(drafted, 'plan');
  const writers = steps.filter(({ id }) => /write-patch|run-sql/.test(id)).map(({ member }) => member);
  return { writers: [...new Set(writers)], members: world.lab.members.map(({ name }) => name) };
}

function getRunState(end: ConsoleResult): string {
  return listData(end, 'run').at(-1)?.state ?? 'no run reported';
}

/**
 * Continues the recovery. The next process recovers a run that was left running, a paused run needs `resume retry`, and
 * a failed run needs a new plan.
 */
async function continueRecovery(
  world: ProxiedLab,
  state: string,
  replanCommands: readonly string[],
): Promise<ConsoleResult> {
  if (state === 'failed') {
    await waitUntilBehindAgain(world);
    return runConsole({ ...getPaths(world), as: 'alice', commands: [...replanCommands] });
  }
  if (state !== 'paused') {
    const recovered = await runConsole({ ...getPaths(world), as: 'alice', commands: [] });
    if (getRunState(recovered) !== 'paused') return recovered;
  }
  return runConsole({ ...getPaths(world), as: 'alice', commands: ['resume retry'] });
}

/**
 * Waits until every daemon fails on version skew again. Lockstep does not patch a daemon whose latest error came from
 * the injected fault.
 */
async function waitUntilBehindAgain({ lab }: ProxiedLab): Promise<void> {
  const errors = 'journalctl --no-pager -o cat -u snap.lxd.daemon | grep Error:';
  await Promise.all(
    lab.members.map(async ({ name }) => {
      const read = async (): Promise<readonly string[]> => (await lab.must(name, errors)).split('\n');
      // Skip one more error, because the start in progress may still have hit the fault.
      const skipCount = (await read()).length + 1;
      await lab.waitUntil(`${name} fails on version skew again`, async () =>
        (await read()).slice(skipCount).some((line) => line.includes('version is behind')),
      );
    }),
  );
}

/** Checks a reported success against the members themselves and the timeline. Returns the problems found. */
async function verifySuccess({ lab, config, data }: ProxiedLab): Promise<readonly string[]> {
  const names = lab.members.map(({ name }) => name);
  const table = await readNodeRows(lab, 'm1');
  const problems = table
    .filter(({ extensions }) => extensions !== EXTENSIONS)
    .map(({ name }) => `the recorded API extension count of ${name} is wrong`);
  if (!(await allDaemonsReady(lab, names))) problems.push('the run reported success, but a member is not online');
  const request = await runConsole({ config, data, as: 'alice', commands: ['timeline lab'] });
  const verified = listData(request, 'timeline')
    .flatMap(({ entries }) => entries)
    .some(({ kind }) => kind === 'verified');
  return verified ? problems : [...problems, 'the run reported success without verification'];
}

/** Returns the text of the run's last card. */
function getCardText(end: ConsoleResult): string {
  const card = end.lines.findLast(({ data }) => data?.kind === 'run')?.message;
  return card === undefined ? '' : collectText(card).join(' | ').replaceAll(/\s+/g, ' ');
}

/** Collects all text of a message in order, except for the step table. */
function collectText(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(collectText);
  if (typeof value !== 'object' || value === null) return [];
  if ('kind' in value && value.kind === 'table') return [];
  return Object.entries(value).flatMap(([key, item]) =>
    typeof item === 'string' ? (key === 'text' || key === 'summary' ? [item] : []) : collectText(item),
  );
}
