/**
 * Failover scenarios: the Lockstep installation fails while one of its runs has stopped LXD on all members. It is then
 * restarted days later, restored from an older backup, moved to another host, or replaced by another installation. Each
 * scenario runs the built CLI on any cluster and returns the problems found, or none if the cluster ends up healthy.
 */
import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import {
  type ConsoleResult,
  type ConsoleOptions,
  listData,
  formatConsoleResult,
  type HeldConsole,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import type { HoldPoint } from './child.ts';

interface FailoverContext {
  readonly cluster: string;
  readonly config: string;
  /** An empty directory in which the data directories are created. */
  readonly dir: string;
}

export interface FailoverScenario {
  readonly name: string;
  play(context: FailoverContext): Promise<readonly string[]>;
}

const FIRST_STEP: HoldPoint = { failpoint: 'after-intent' };
/** The point at which LXD is stopped and backed up on all members, but no patch has been written. */
const ALL_STOPPED: HoldPoint = { failpoint: 'before-intent', step: 'write-patch' };
const FILES = ['lockstep.db', 'lockstep.db-wal', 'lockstep.db-shm', 'timeline-head.json'] as const;
const WEEK_MS = 7 * 86_400_000;

export const FAILOVER_SCENARIOS: readonly FailoverScenario[] = [
  {
    name: 'an old run: started again after a week',
    async play(context) {
      await (await holdRun(context, ALL_STOPPED)).kill();
      expireLease(context);
      const restarted = await runAs(context, 'here', 'bob');
      return [...checkOutcome(restarted, 'paused', 1), ...(await approveAgain(context))];
    },
  },
  {
    name: 'a restored copy: a backup from before the members were stopped',
    async play(context) {
      const held = await holdRun(context, FIRST_STEP);
      backUpData(context);
      // The backup has no record of the following steps. Only their artifacts on the members show that they ran.
      await held.continueTo(ALL_STOPPED);
      await held.kill();
      for (const name of FILES.slice(1, 3))
        renameIfExists(join(context.dir, 'here', name), join(context.dir, `late-${name}`));
      for (const name of ['lockstep.db', 'timeline-head.json'])
        copyFileSync(join(context.dir, 'copy', name), join(context.dir, 'here', name));
      const restarted = await runAs(context, 'here', 'bob');
      return [...checkOutcome(restarted, 'paused', 1), ...(await planAgain(context))];
    },
  },
  {
    name: 'a moved volume: the same data on another host',
    async play(context) {
      await (await holdRun(context, ALL_STOPPED)).kill();
      renameSync(join(context.dir, 'here'), join(context.dir, 'moved'));
      return [
        ...checkOutcome(await runAs(context, 'moved', 'bob'), 'succeeded', 0),
        ...(await checkFinalStatus(context, 'moved')),
      ];
    },
  },
  {
    name: 'a dead host: another takes over, and the first comes back afterwards',
    async play(context) {
      await (await holdRun(context, ALL_STOPPED)).kill();
      const taken = await runConsole(await draftTakeOver(context));
      const restarted = await runAs(context, 'here', 'bob');
      return [
        ...checkOutcome(taken, 'succeeded', 0),
        ...checkOutcome(restarted, 'paused', 1),
        ...(await expectRefusedResume(context, 'not-admitted')),
        ...(await checkFinalStatus(context, 'there')),
      ];
    },
  },
  {
    name: 'a dead host that comes back in the middle of the take-over',
    async play(context) {
      const first = await holdRun(context, ALL_STOPPED);
      first.child.kill('SIGSTOP');
      const taking = await holdConsole(await draftTakeOver(context), FIRST_STEP);
      first.child.kill('SIGCONT');
      const restarted = await first.release();
      const taken = await taking.release();
      return [
        ...checkOutcome(taken, 'succeeded', 0),
        ...checkOutcome(restarted, 'paused', 1),
        ...(await checkFinalStatus(context, 'there')),
      ];
    },
  },
];

function consoleOptions(
  { config, dir }: FailoverContext,
  home: string,
  as: string,
  ...commands: readonly string[]
): ConsoleOptions {
  return { config, data: join(dir, home), as, commands };
}

function runAs(
  context: FailoverContext,
  home: string,
  person: string,
  ...lines: readonly string[]
): Promise<ConsoleResult> {
  return runConsole(consoleOptions(context, home, person, ...lines));
}

/** Requests a recovery plan. Throws if the request is refused. */
async function draft(context: FailoverContext, home: string, flags: string): Promise<void> {
  requireLastData(await runAs(context, home, 'alice', `recover ${context.cluster} ${flags}`), 'plan');
}

async function holdRun(context: FailoverContext, point: HoldPoint): Promise<HeldConsole> {
  await draft(context, 'here', '--strategy stop-patch-start');
  return holdConsole(consoleOptions(context, 'here', 'bob', 'approve'), point);
}

/** Requests a take-over from a second installation. Returns the options for the console that approves it. */
async function draftTakeOver(context: FailoverContext): Promise<ConsoleOptions> {
  await draft(context, 'there', '--take-over');
  return consoleOptions(context, 'there', 'carol', 'approve --break-glass "its host is gone"');
}

/** Moves the lease expiry in Lockstep's database back by a week. */
function expireLease({ dir }: FailoverContext): void {
  const database = openDatabase(join(dir, 'here', 'lockstep.db'));
  database
    .prepare(`UPDATE meta SET value = CAST(value - ${WEEK_MS} AS INTEGER) WHERE key LIKE 'run-held-until:%'`)
    .run();
  database.close();
}

/** Copies the database while the process is running, as a backup does. */
function backUpData({ dir }: FailoverContext): void {
  mkdirSync(join(dir, 'copy'));
  const database = openDatabase(join(dir, 'here', 'lockstep.db'), { timeout: 5000 });
  database.prepare('VACUUM INTO ?').run(join(dir, 'copy', 'lockstep.db'));
  database.close();
  copyFileSync(join(dir, 'here', 'timeline-head.json'), join(dir, 'copy', 'timeline-head.json'));
}

function renameIfExists(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch {
    // SQLite removes its WAL files on a clean shutdown.
  }
}

function checkOutcome(ended: ConsoleResult, state: string, code: number): readonly string[] {
  const found = listData(ended, 'run').at(-1)?.state ?? 'no run reported';
  if (found === state && ended.code === code) return [];
  return [`${found} with exit code ${ended.code}, not ${state} with ${code}: ${formatConsoleResult(ended)}`];
}

/** The lease has expired, so the requester alone cannot continue. */
async function approveAgain(context: FailoverContext): Promise<readonly string[]> {
  const refused = await expectRefusedResume(context, 'approval-required');
  const approved = await runAs(context, 'here', 'bob', 'approve');
  return [...refused, ...checkOutcome(approved, 'succeeded', 0), ...(await checkFinalStatus(context, 'here'))];
}

/** The run's record is incomplete, so only a new plan can finish the recovery. */
async function planAgain(context: FailoverContext): Promise<readonly string[]> {
  const refused = await expectRefusedResume(context, 'not-admitted');
  await runAs(context, 'here', 'alice', 'abort');
  await draft(context, 'here', '');
  const approved = await runAs(context, 'here', 'bob', 'approve');
  return [...refused, ...checkOutcome(approved, 'succeeded', 0), ...(await checkFinalStatus(context, 'here'))];
}

async function expectRefusedResume(context: FailoverContext, code: string): Promise<readonly string[]> {
  const resumed = await runAs(context, 'here', 'alice', 'resume retry');
  const found = listData(resumed, 'refusal').at(-1)?.reasons[0]?.code;
  return found === code && resumed.code === 1
    ? []
    : [`resume was not refused as ${code}: ${formatConsoleResult(resumed)}`];
}

/** Probes the cluster and describes each member that is not online and each critical finding. */
async function checkFinalStatus(context: FailoverContext, home: string): Promise<readonly string[]> {
  const status = requireLastData(await runAs(context, home, 'alice', `status ${context.cluster}`), 'status');
  const down = status.members.filter(({ daemon }) => daemon !== 'serving').map(({ name }) => `${name} is not online`);
  const found = status.findings.filter(({ severity }) => severity === 'critical').map(({ title }) => title);
  return [...down, ...found];
}
