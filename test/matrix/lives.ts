/**
 * What can become of an installation while one of its runs has stopped every LXD: it is started again days later, from an earlier copy of its
 * data, on another host with its volume, or never, and somebody else takes over. Played with the built program on any cluster; each
 * gives sentences about what went wrong, none when nobody is stranded and the cluster ends in step.
 */
import { copyFileSync, mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { dataOf } from '../app/world.ts';
import { launch, linesOf, type Ended, type Running } from '../e2e/cli.ts';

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

const STOPPED = /stop-not-ready","member":"m1","state":"done"/;
/** What only the members know then is found by the traces of steps that the copy never sent. */
const BACKED_UP = /back-up","member":"m1","state":"done"/;
const FILES = ['lockstep.db', 'lockstep.db-wal', 'lockstep.db-shm', 'timeline-head.json'] as const;
const MOST_ASKED = 5;
const WEEK_MS = 7 * 86_400_000;

export const LIVES: readonly Life[] = [
  {
    name: 'an old run: started again after a week',
    async play(place) {
      await underWay(place, 'SIGKILL');
      age(place);
      const back = await say(place, 'here', 'bob');
      return [...expected(back, 'paused', 1), ...(await goOn(place))];
    },
  },
  {
    name: 'a restored copy: the data of before the members were stopped',
    async play(place) {
      await underWay(place, 'SIGKILL', () => copy(place));
      for (const name of FILES.slice(1, 3))
        renameIfThere(join(place.dir, 'here', name), join(place.dir, `late-${name}`));
      for (const name of ['lockstep.db', 'timeline-head.json'])
        copyFileSync(join(place.dir, 'copy', name), join(place.dir, 'here', name));
      const back = await say(place, 'here', 'bob');
      return [...expected(back, 'paused', 1), ...(await goOn(place))];
    },
  },
  {
    name: 'a moved volume: the same data on another host',
    async play(place) {
      await underWay(place, 'SIGKILL');
      renameSync(join(place.dir, 'here'), join(place.dir, 'moved'));
      return [...expected(await say(place, 'moved', 'bob'), 'succeeded', 0), ...(await wrongAtEnd(place, 'moved'))];
    },
  },
  {
    name: 'a dead host: another takes over, and the first comes back afterwards',
    async play(place) {
      await underWay(place, 'SIGKILL');
      const taken = await (await takeOver(place)).ended;
      const back = await say(place, 'here', 'bob');
      return [
        ...expected(taken, 'succeeded', 0),
        ...expected(back, 'paused', 1),
        ...(await wrongAtEnd(place, 'there')),
      ];
    },
  },
  {
    name: 'a dead host that comes back in the middle of the take-over',
    async play(place) {
      const first = await underWay(place, 'SIGSTOP');
      const taking = await takeOver(place);
      await taking.printed(/"state":"started"/);
      first.child.kill('SIGCONT');
      const [taken, back] = await Promise.all([taking.ended, first.ended]);
      return [
        ...expected(taken, 'succeeded', 0),
        ...expected(back, 'paused', 1),
        ...(await wrongAtEnd(place, 'there')),
      ];
    },
  },
];

function start({ config, dir }: Place, home: string, person: string, lines: readonly string[]): Running {
  const input = lines.map((line) => `${line}\n`).join('');
  return launch(['console', '--json', '--config', config, '--data', join(dir, home), '--as', person], input);
}

function say(place: Place, home: string, person: string, ...lines: readonly string[]): Promise<Ended> {
  return start(place, home, person, lines).ended;
}

/** On a busy host a first answer may be to look again. */
async function draft(place: Place, home: string, words: string): Promise<void> {
  for (let tries = 0; tries < MOST_ASKED; tries += 1) {
    const said = dataOf(linesOf(await say(place, home, 'alice', `recover ${place.cluster} ${words}`)));
    if (said.some(({ kind }) => kind === 'plan')) return;
  }
}

/** A run that has stopped LXD on a member when its process is killed, or stands still. */
async function underWay(place: Place, signal: 'SIGKILL' | 'SIGSTOP', before?: () => void): Promise<Running> {
  await draft(place, 'here', '--strategy stop-patch-start');
  const running = start(place, 'here', 'bob', ['approve']);
  if (before !== undefined) {
    await running.printed(/"state":"started"/);
    before();
  }
  await running.printed(before === undefined ? STOPPED : BACKED_UP);
  running.child.kill(signal);
  if (signal === 'SIGKILL') await running.ended;
  return running;
}

async function takeOver(place: Place): Promise<Running> {
  await draft(place, 'there', '--take-over');
  return start(place, 'there', 'carol', ['approve --break-glass "its host is gone"']);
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

function expected(ended: Ended, state: string, code: number): readonly string[] {
  const run = dataOf(linesOf(ended)).findLast((data) => data.kind === 'run');
  const found = run?.kind === 'run' ? run.state : 'nothing said';
  if (found === state && ended.code === code) return [];
  return [`${found} with exit code ${ended.code}, not ${state} with ${code}: ${ended.stdout.slice(-1500)}`];
}

async function goOn(place: Place): Promise<readonly string[]> {
  const resumed = await say(place, 'here', 'alice', 'resume retry');
  return [...expected(resumed, 'succeeded', 0), ...(await wrongAtEnd(place, 'here'))];
}

/** By a fresh look: every member serves, and nothing critical is left. */
async function wrongAtEnd(place: Place, home: string): Promise<readonly string[]> {
  const status = dataOf(linesOf(await say(place, home, 'alice', `status ${place.cluster}`))).find(
    (data) => data.kind === 'status',
  );
  if (status?.kind !== 'status') return ['no status'];
  const down = status.members.filter(({ daemon }) => daemon !== 'serving').map(({ name }) => `${name} does not serve`);
  const found = status.findings.filter(({ severity }) => severity === 'critical').map(({ title }) => title);
  return [...down, ...found];
}
