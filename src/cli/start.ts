/** `lockstep start`: the service. Connects to the chats whose tokens are configured; without any there is nobody to talk to. */
import { createClock } from '../adapters/system/clock.ts';
import { createLog } from '../adapters/system/log.ts';
import { createTimers } from '../adapters/system/timers.ts';
import { visibleLine } from '../chat/visible.ts';
import type { Config } from '../config/load.ts';
import { readSupervisor } from '../config/supervisor.ts';
import type { ProblemCode } from '../domain/common/problem.ts';
import type { Log } from '../ports/system.ts';
import { endingWords, noChat, startingWords, strandedAdvice } from '../messages/cli/service.ts';
import { complain, tell } from './complain.ts';
import { helpNotes } from './help-notes.ts';
import { localChecks } from './local-checks.ts';
import { loadConfigured, openConfigured, type Setup } from './open.ts';
import type { Observed } from './monitoring.ts';
import { parseOptionsAlone } from './options.ts';
import { createReloading } from './reloading.ts';
import { startService, type Service, type ServiceOptions } from './service.ts';
import { onSignals } from './signals.ts';
import { surviveStrayFailures } from './stray-failures.ts';
import { createSupervised, type Supervised } from './supervised.ts';
import { readVersion } from './version.ts';
import { hasChat } from '../config/tokens.ts';

const USAGE = 'lockstep start [--config FILE] [--data DIR] [--wait]';

/** What passes by itself: another process drains, a disk is made room on. */
const PASSING: ReadonlySet<ProblemCode> = new Set(['data-in-use', 'data-busy', 'data-full']);

/** Between two tries, in ms. */
const RETRY_MS = 5_000;

/** 0 when it was told to end and drained; 1 when something in Lockstep itself went wrong. */
export async function startCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(args, { config: 'string', data: 'string', wait: 'boolean' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const opened = openConfigured(parsed.value);
  if (!opened.ok) return opened.exitCode;
  if (hasChat(opened.setup.config)) return serve(opened.setup, parsed.value);
  return complain(noChat());
}

interface StartOptions {
  readonly config: string | undefined;
  readonly data: string | undefined;
  readonly wait: boolean;
}

async function serve(setup: Setup, { wait, ...places }: StartOptions): Promise<number> {
  const { config, dataDir } = setup;
  const log = createLog({ level: config.logLevel });
  for (const secret of config.secrets) log.registerSecret(secret);
  // Every part of the service holds these two lists: a reload changes what is in them.
  const clusters = [...config.clusters];
  const notes = [...helpNotes(setup)];
  let latest = setup;
  const reloading = createReloading({
    config,
    clusters,
    dataDir,
    read: () => loadConfigured(places),
    log,
    say,
    onReload(next) {
      observed?.reloaded(next !== null);
      if (next === null) return;
      for (const secret of next.secrets) log.registerSecret(secret);
      latest = { ...setup, config: next };
      notes.splice(0, notes.length, ...helpNotes(latest));
    },
  });
  const stop = onSignals({ interrupts: true, onHangup: () => reloading.request() });
  const supervised = createSupervised(readSupervisor(process.pid), log);
  let service: Service | null = null;
  surviveStrayFailures(log, (error) => service?.crashed(error) === true);
  say(startingWords({ version: readVersion(), clusters: config.clusters.map(({ name }) => name) }, dataDir));
  const observed = await openObserved(config.metrics, log);
  const options: ServiceOptions = {
    config: { ...config, clusters },
    dataDir,
    log,
    codeVersion: readVersion(),
    command: ['lockstep', ...process.argv.slice(2)].join(' '),
    helpNotes: notes,
    localChecks: (store) => localChecks(latest, store),
    keep: () => latest.config.keep,
    say,
    ...(observed === null ? {} : { observed }),
    onTurn: (store) => void supervised.turned(store),
  };
  const started = await (wait ? startWhenFree(options, supervised, stop) : startService(options));
  if (started === null) return 0;
  if (!started.ok) return complain(started.error);
  service = started.value;
  reloading.begin(service);
  supervised.ready();
  return untilStopped(service, supervised, stop);
}

/** Loads the library that counts only where somebody reads what it counted. */
async function openObserved(at: Config['metrics'], log: Log): Promise<Observed | null> {
  if (at === null) return null;
  const { observe } = await import('./monitoring.ts');
  const observed = observe({ ...at, version: readVersion(), clock: createClock(), timers: createTimers(), log });
  void sayWhere(observed, at.host);
  return observed;
}

async function sayWhere({ listening }: Observed, host: string): Promise<void> {
  const port = await listening;
  if (port !== null) say(`Metrics: http://${host.includes(':') ? `[${host}]` : host}:${port}/metrics`);
}

/** For a supervisor that does not start it again after exit code 2. Null when it was told to end meanwhile. */
async function startWhenFree(
  options: ServiceOptions,
  supervised: Supervised,
  stop: AbortSignal,
): Promise<Awaited<ReturnType<typeof startService>> | null> {
  const timers = createTimers();
  let told: string | null = null;
  for (;;) {
    const started = await startService(options);
    if (started.ok || !PASSING.has(started.error.code)) return started;
    if (told !== started.error.text) tell(`lockstep: waiting: ${visibleLine(started.error.text)}`);
    told = started.error.text;
    supervised.waits(told);
    if ((await timers.sleep(RETRY_MS, stop)) === 'aborted') return null;
  }
}

async function untilStopped(service: Service, supervised: Supervised, stop: AbortSignal): Promise<number> {
  try {
    const broken = await Promise.race([
      aborted(stop).then(() => null),
      failureOf(service.reconciled).then(strandedAdvice),
      aborted(service.lockstep.stranded).then(() => strandedAdvice(null)),
    ]);
    if (broken !== null) {
      tell(`lockstep: ${broken.text}`);
      tell(`Next: ${broken.next}`);
    }
    say(endingWords());
    return broken === null ? 0 : 1;
  } finally {
    await supervised.ends();
    await service.stop();
    say('Ended.');
  }
}

/** Resolves only when it fails. */
function failureOf(work: Promise<unknown>): Promise<string> {
  return new Promise((resolve) => {
    work.catch((cause: unknown) => resolve(cause instanceof Error ? cause.message : String(cause)));
  });
}

function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
