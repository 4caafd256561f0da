/**
 * Runs Lockstep with test hooks that the product's CLI does not expose.
 *
 * `child.js die PLACE NTH ARGS…` runs the console and sends itself SIGKILL the NTH time that the failpoint PLACE is
 * reached, so no handler runs and nothing is flushed. A step type in place of NTH selects the first such step.
 *
 * `child.js press RUN LABEL ARGS…` recovers interrupted runs, as every start does, and submits the token of that button
 * on the run's card, as a chat platform would. It exits 3 if the card has no such button.
 *
 * `child.js hold POINT ARGS…` runs the console and waits at POINT (a `HoldPoint` as JSON) until its parent sends the
 * next one.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createConsoleChat } from '../../../src/adapters/console/chat.ts';
import { createOutput } from '../../../src/adapters/console/output.ts';
import { CONSOLE_ADDRESS } from '../../../src/adapters/console/session.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createCardRenderer } from '../../../src/app/run/render-card.ts';
import { consoleCommand, openLockstep } from '../../../src/cli/console/console-command.ts';
import { openSetup } from '../../../src/cli/shared/setup.ts';
import { parseOptions } from '../../../src/cli/shared/options.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { createFailpoints, type Failpoint, ALL_FAILPOINTS } from '../../../src/engine/failpoints.ts';
import type { Lockstep } from '../../../src/bootstrap.ts';

export interface HoldPoint {
  readonly failpoint: Failpoint;
  /** The step type, such as `write-patch`. If omitted, any step matches. */
  readonly step?: string;
}

const NO_BUTTON = 3;
const OPTIONS = { config: 'string', data: 'string', as: 'string', json: 'boolean' } as const;

async function main([mode, ...rest]: readonly string[]): Promise<number> {
  if (mode === 'die') return die(rest);
  if (mode === 'hold') return hold(rest);
  if (mode === 'press') return clickButton(rest);
  throw new Error(`usage: child.js die PLACE NTH | hold POINT | press RUN LABEL; unknown mode ${String(mode)}`);
}

function die([first, nth = '', ...args]: readonly string[]): Promise<number> {
  const failpoint = ALL_FAILPOINTS.find((name) => name === first);
  if (failpoint === undefined) throw new Error(`unknown failpoint ${String(first)}`);
  const failpoints = createFailpoints();
  let remaining = Number(nth);
  failpoints.arm(failpoint, (step) => {
    remaining -= 1;
    if (remaining === 0 || step?.id.replace(/^\d+-/, '') === nth) process.kill(process.pid, 'SIGKILL');
  });
  return consoleCommand(args, failpoints);
}

/** While the run is held, parallel steps also wait at their next failpoint. */
function hold([first = '', ...args]: readonly string[]): Promise<number> {
  const failpoints = createFailpoints();
  let point = JSON.parse(first) as HoldPoint | null;
  let held: Promise<void> | null = null;
  const waitForParent = async (): Promise<void> => {
    process.send?.('held');
    [{ next: point }] = (await once(process, 'message')) as [{ next: HoldPoint | null }];
    held = null;
  };
  for (const name of ALL_FAILPOINTS) {
    failpoints.arm(name, async (step) => {
      const isHere = point?.failpoint === name && (point.step === undefined || step?.id.endsWith(point.step) === true);
      if (isHere) held ??= waitForParent();
      await held;
    });
  }
  // Exit if the test process dies while this process is held.
  process.on('disconnect', () => process.exit(1));
  return consoleCommand(args, failpoints);
}

async function clickButton([run = '', label = '', ...args]: readonly string[]): Promise<number> {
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
  if (token !== null) await submitToken(started.value, token, as);
  await started.value.stop();
  return token === null ? NO_BUTTON : 0;
}

/** Returns the token of the button with this label on the run's card, or null if there is none. */
async function findToken({ deps }: Lockstep, run: string, label: string): Promise<string | null> {
  const card = await createCardRenderer(deps).render({ kind: 'run', run: requireRunId(run) }, 'console');
  return card?.message.actions.find((action) => action.label === label)?.token ?? null;
}

async function submitToken(lockstep: Lockstep, token: string, as: string): Promise<void> {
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
