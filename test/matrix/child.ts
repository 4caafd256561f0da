/**
 * Lockstep as a process of its own that does what no command line does: end at a failpoint as `kill -9` ends it, with no handler run
 * and nothing flushed; wait at a failpoint; or take a button's token, as a chat platform does. The product has no switch for any of these.
 *
 * `child.js die PLACE NTH ARGS…` is the console, and ends at the NTH time that PLACE is reached. `child.js press RUN LABEL ARGS…` takes
 * up what is left, as every start does, and hands in the token of that button of the run's card; 3 when the card has none.
 * `child.js hold POINT ARGS…` is the console, and waits at POINT (a `HoldPoint` as JSON) until its parent sends the next one.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createConsoleChat } from '../../src/adapters/console/chat.ts';
import { createOutput } from '../../src/adapters/console/output.ts';
import { CONSOLE_ADDRESS } from '../../src/adapters/console/session.ts';
import { PLAIN } from '../../src/adapters/console/style.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createCardRenderer } from '../../src/app/run/present.ts';
import { consoleCommand, openLockstep } from '../../src/cli/console.ts';
import { openSetup } from '../../src/cli/open.ts';
import { parseOptions } from '../../src/cli/options.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { createFailpoints, type Failpoint, FAILPOINTS } from '../../src/engine/failpoints.ts';
import type { Lockstep } from '../../src/bootstrap.ts';

export interface HoldPoint {
  readonly failpoint: Failpoint;
  /** The kind of step, such as `write-patch`; any step if left out. */
  readonly step?: string;
}

const NO_BUTTON = 3;
const OPTIONS = { config: 'string', data: 'string', as: 'string', json: 'boolean' } as const;

async function main([mode, ...rest]: readonly string[]): Promise<number> {
  if (mode === 'die') return die(rest);
  if (mode === 'hold') return hold(rest);
  if (mode === 'press') return press(rest);
  throw new Error(`child.js die PLACE NTH, hold POINT, or press RUN LABEL; not ${String(mode)}`);
}

function die([first, nth, ...args]: readonly string[]): Promise<number> {
  const place = FAILPOINTS.find((name) => name === first);
  if (place === undefined) throw new Error(`no failpoint ${String(first)}`);
  const failpoints = createFailpoints();
  let left = Number(nth);
  failpoints.arm(place, () => {
    left -= 1;
    if (left === 0) process.kill(process.pid, 'SIGKILL');
  });
  return consoleCommand(args, failpoints);
}

/** While it is held, steps that run in parallel wait at their next failpoint too. */
function hold([first = '', ...args]: readonly string[]): Promise<number> {
  const failpoints = createFailpoints();
  let point = JSON.parse(first) as HoldPoint | null;
  let held: Promise<void> | null = null;
  const waitForParent = async (): Promise<void> => {
    process.send?.('held');
    [{ next: point }] = (await once(process, 'message')) as [{ next: HoldPoint | null }];
    held = null;
  };
  for (const name of FAILPOINTS) {
    failpoints.arm(name, async (step) => {
      const isHere = point?.failpoint === name && (point.step === undefined || step?.id.endsWith(point.step) === true);
      if (isHere) held ??= waitForParent();
      await held;
    });
  }
  // A test that died while holding it must not leave it behind.
  process.on('disconnect', () => process.exit(1));
  return consoleCommand(args, failpoints);
}

async function press([run = '', label = '', ...args]: readonly string[]): Promise<number> {
  const parsed = parseOptions(args, OPTIONS, 'press RUN LABEL');
  if (!parsed.ok) throw new Error(parsed.error.text);
  const { config, data, as = '' } = parsed.value.values;
  const opened = await openSetup({ config, data, scenario: undefined, fresh: false });
  if (!opened.ok) return opened.exitCode;
  const layout = () => ({ width: 100, style: PLAIN });
  const chat = createConsoleChat({
    output: createOutput(process.stdout, false),
    clock: createClock(),
    json: true,
    layout,
  });
  const started = await openLockstep(opened.setup, chat);
  if (!started.ok) throw new Error(started.error.text);
  await started.value.reconcile();
  const token = await findToken(started.value, run, label);
  if (token !== null) await handIn(started.value, token, as);
  await started.value.stop();
  return token === null ? NO_BUTTON : 0;
}

/** As it stands on the card. */
async function findToken({ deps }: Lockstep, run: string, label: string): Promise<string | null> {
  const card = await createCardRenderer(deps).render({ kind: 'run', run: requireRunId(run) });
  return card?.message.actions.find((action) => action.label === label)?.token ?? null;
}

async function handIn(lockstep: Lockstep, token: string, as: string): Promise<void> {
  await lockstep.handle({
    deliveryId: randomUUID(),
    person: { platform: 'console', id: as, displayName: as, groups: [], osUser: 'matrix' },
    address: CONSOLE_ADDRESS,
    body: { kind: 'press', token },
    detached: new AbortController().signal,
  });
  await lockstep.runsIdle();
  await lockstep.outboxIdle();
}

const code = await main(process.argv.slice(2));
process.stdout.write('', () => process.exit(code));
