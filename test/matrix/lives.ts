/**
 * What can become of an installation while one of its runs has stopped every LXD: it is started again days later, from an earlier copy of its
 * data, on another host with its volume, or never, and somebody else takes over. Played with the built program on any cluster; each
 * gives sentences about what went wrong, none when nobody is stranded and the cluster ends in step.
 */
import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import {
  type ConsoleEnd,
  type ConsoleOptions,
  dataOf,
  describeEnd,
  type HeldConsole,
  holdConsole,
  lastOf,
  runConsole,
} from '../lab/support/console.ts';
import type { HoldPoint } from './child.ts';

interface Place {
  readonly cluster: string;
  readonly config: string;
  /** Empty, for data directories. */
  readonly dir: string;
}

export interface Life {
  readonly name: string;
  play(place: Place): Promise<readonly string[]>;
}

const FIRST_STEP: HoldPoint = { failpoint: 'after-intent' };
/** Every LXD is stopped and backed up, and no patch is written yet. */
const ALL_STOPPED: HoldPoint = { failpoint: 'before-intent', step: 'write-patch' };
const FILES = ['lockstep.db', 'lockstep.db-wal', 'lockstep.db-shm', 'timeline-head.json'] as const;
const WEEK_MS = 7 * 86_400_000;

export const LIVES: readonly Life[] = [
  {
    name: 'an old run: started again after a week',
    async play(place) {
      await (await holdRun(place, ALL_STOPPED)).kill();
      age(place);
      const back = await say(place, 'here', 'bob');
      return [...expected(back, 'paused', 1), ...(await approveAgain(place))];
    },
  },
  {
    name: 'a restored copy: the data of before the members were stopped',
    async play(place) {
      const held = await holdRun(place, FIRST_STEP);
      copy(place);
      // The copy knows none of the steps in between: only their traces on the members tell.
      await held.continueTo(ALL_STOPPED);
      await held.kill();
      for (const name of FILES.slice(1, 3))
        renameIfThere(join(place.dir, 'here', name), join(place.dir, `late-${name}`));
      for (const name of ['lockstep.db', 'timeline-head.json'])
        copyFileSync(join(place.dir, 'copy', name), join(place.dir, 'here', name));
      const back = await say(place, 'here', 'bob');
      return [...expected(back, 'paused', 1), ...(await planAgain(place))];
    },
  },
  {
    name: 'a moved volume: the same data on another host',
    async play(place) {
      await (await holdRun(place, ALL_STOPPED)).kill();
      renameSync(join(place.dir, 'here'), join(place.dir, 'moved'));
      return [...expected(await say(place, 'moved', 'bob'), 'succeeded', 0), ...(await wrongAtEnd(place, 'moved'))];
    },
  },
  {
    name: 'a dead host: another takes over, and the first comes back afterwards',
    async play(place) {
      await (await holdRun(place, ALL_STOPPED)).kill();
      const taken = await runConsole(await draftTakeOver(place));
      const back = await say(place, 'here', 'bob');
      return [
        ...expected(taken, 'succeeded', 0),
        ...expected(back, 'paused', 1),
        ...(await expectRefusedResume(place, 'not-admitted')),
        ...(await wrongAtEnd(place, 'there')),
      ];
    },
  },
  {
    name: 'a dead host that comes back in the middle of the take-over',
    async play(place) {
      const first = await holdRun(place, ALL_STOPPED);
      first.child.kill('SIGSTOP');
      const taking = await holdConsole(await draftTakeOver(place), FIRST_STEP);
      first.child.kill('SIGCONT');
      const back = await first.release();
      const taken = await taking.release();
      return [
        ...expected(taken, 'succeeded', 0),
        ...expected(back, 'paused', 1),
        ...(await wrongAtEnd(place, 'there')),
      ];
    },
  },
];

function optionsOf({ config, dir }: Place, home: string, as: string, ...commands: readonly string[]): ConsoleOptions {
  return { config, data: join(dir, home), as, commands };
}

function say(place: Place, home: string, person: string, ...lines: readonly string[]): Promise<ConsoleEnd> {
  return runConsole(optionsOf(place, home, person, ...lines));
}

/** Throws if it is refused. */
async function draft(place: Place, home: string, words: string): Promise<void> {
  lastOf(await say(place, home, 'alice', `recover ${place.cluster} ${words}`), 'plan');
}

async function holdRun(place: Place, point: HoldPoint): Promise<HeldConsole> {
  await draft(place, 'here', '--strategy stop-patch-start');
  return holdConsole(optionsOf(place, 'here', 'bob', 'approve'), point);
}

/** Returns the console that approves it. */
async function draftTakeOver(place: Place): Promise<ConsoleOptions> {
  await draft(place, 'there', '--take-over');
  return optionsOf(place, 'there', 'carol', 'approve --break-glass "its host is gone"');
}

/** As if the members' markers had run out a week ago, as far as the installation knows. */
function age({ dir }: Place): void {
  const database = openDatabase(join(dir, 'here', 'lockstep.db'));
  database
    .prepare(`UPDATE meta SET value = CAST(value - ${WEEK_MS} AS INTEGER) WHERE key LIKE 'run-held-until:%'`)
    .run();
  database.close();
}

/** As a backup does, while the process works on. */
function copy({ dir }: Place): void {
  mkdirSync(join(dir, 'copy'));
  const database = openDatabase(join(dir, 'here', 'lockstep.db'), { timeout: 5000 });
  database.prepare('VACUUM INTO ?').run(join(dir, 'copy', 'lockstep.db'));
  database.close();
  copyFileSync(join(dir, 'here', 'timeline-head.json'), join(dir, 'copy', 'timeline-head.json'));
}

function renameIfThere(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch {
    // SQLite removes them itself at a clean end.
  }
}

function expected(ended: ConsoleEnd, state: string, code: number): readonly string[] {
  const found = dataOf(ended, 'run').at(-1)?.state ?? 'nothing said';
  if (found === state && ended.code === code) return [];
  return [`${found} with exit code ${ended.code}, not ${state} with ${code}: ${describeEnd(ended)}`];
}

/** The lease has expired, so the requester alone cannot continue. */
async function approveAgain(place: Place): Promise<readonly string[]> {
  const refused = await expectRefusedResume(place, 'approval-required');
  const approved = await say(place, 'here', 'bob', 'approve');
  return [...refused, ...expected(approved, 'succeeded', 0), ...(await wrongAtEnd(place, 'here'))];
}

/** The run's record is incomplete, so only a new plan can finish the recovery. */
async function planAgain(place: Place): Promise<readonly string[]> {
  const refused = await expectRefusedResume(place, 'not-admitted');
  await say(place, 'here', 'alice', 'abort');
  await draft(place, 'here', '');
  const approved = await say(place, 'here', 'bob', 'approve');
  return [...refused, ...expected(approved, 'succeeded', 0), ...(await wrongAtEnd(place, 'here'))];
}

async function expectRefusedResume(place: Place, code: string): Promise<readonly string[]> {
  const resumed = await say(place, 'here', 'alice', 'resume retry');
  const found = dataOf(resumed, 'refusal').at(-1)?.reasons[0]?.code;
  return found === code && resumed.code === 1 ? [] : [`resume was not refused as ${code}: ${describeEnd(resumed)}`];
}

/** By a fresh look: every member serves, and nothing critical is left. */
async function wrongAtEnd(place: Place, home: string): Promise<readonly string[]> {
  const status = lastOf(await say(place, home, 'alice', `status ${place.cluster}`), 'status');
  const down = status.members.filter(({ daemon }) => daemon !== 'serving').map(({ name }) => `${name} does not serve`);
  const found = status.findings.filter(({ severity }) => severity === 'critical').map(({ title }) => title);
  return [...down, ...found];
}
