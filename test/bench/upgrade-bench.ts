/**
 * What an upgrade costs whoever uses the cluster: how long no member answers, and how long not all of them do. Three ways in one lab: by
 * `upgrade`, by `snap refresh` on all members at once, and by `snap refresh` on one after the other. Needs root, as the lab does.
 */
import { performance } from 'node:perf_hooks';
import { fetchPair, type Lab, startLab } from '../lab/lab.ts';
import type { Revision } from '../lab/machines.ts';
import { allServing, changesDone, waiting } from '../lab/state.ts';
import { ensureBuilt } from '../support/build.ts';
import { newDirectory, removeDirectories } from '../lab/support/cluster.ts';
import { describeEnd, lastOf, runConsole } from '../lab/support/console.ts';
import { describeRatio, describeSeries, median, type Series } from './stats.ts';
import { type Silence, watchSilence } from './upgrade/silence.ts';

const TO: Revision = '503';
/** snapd's own share between stop and start, as one real member alone needs it. */
const COPY_S = 4;
const RATIO = 1;

type Way = (lab: Lab, names: readonly string[]) => Promise<void>;

const WAYS: Readonly<Record<string, Way>> = {
  upgrade: byLockstep,
  'all at once': (lab, names) => lab.refresh(names, TO),
  'one by one': async (lab, names) => {
    for (const name of names) {
      await lab.refresh(name, TO);
      const isThere = async () => (await waiting(lab, name)) || (await allServing(lab, names));
      await lab.waitUntil(`${name} has it`, isThere, 120);
    }
  },
};

/** Resolves with whether the downtime was at most that of the better way by hand. */
export async function benchUpgrade(rounds: number): Promise<boolean> {
  ensureBuilt();
  await fetchPair();
  const lab = await startLab();
  const figures = new Map<string, Silence[]>();
  try {
    for (let round = 1; round <= rounds; round += 1) {
      for (const [name, way] of Object.entries(WAYS)) {
        const silence = await measure(lab, way);
        figures.set(name, [...(figures.get(name) ?? []), silence]);
        note(
          `round ${round} of ${rounds}, ${name}: nobody served for ${silence.nobodyMs} ms, not all for ${silence.notAllMs} ms`,
        );
      }
    }
  } finally {
    await lab.down();
    removeDirectories();
  }
  return report(rounds, figures);
}

async function measure(lab: Lab, way: Way): Promise<Silence> {
  const names = lab.members.map(({ name }) => name);
  await lab.reset();
  await Promise.all(names.map((name) => lab.offer(name, TO)));
  await Promise.all(names.map((name) => lab.must(name, `echo ${COPY_S} > /lab/state/copy-seconds`)));
  const watch = watchSilence(lab.members);
  await way(lab, names);
  await lab.waitUntil('every change has ended', () => changesDone(lab, names), 180);
  await lab.waitUntil('all serve', () => allServing(lab, names), 180);
  return watch.stop();
}

async function byLockstep(lab: Lab): Promise<void> {
  const commands = ['upgrade lab', '/as bob', 'approve'];
  const end = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  if (lastOf(end, 'run').state !== 'succeeded') throw new Error(describeEnd(end).slice(-3000));
}

function report(rounds: number, figures: ReadonlyMap<string, readonly Silence[]>): boolean {
  const series = (name: string, of: keyof Silence): Series => ({
    name: `${name}: ${of === 'nobodyMs' ? 'nobody serves' : 'not all serve'}`,
    ms: (figures.get(name) ?? []).map((one) => one[of]),
  });
  const names = Object.keys(WAYS);
  const nobody = names.map((name) => series(name, 'nobodyMs'));
  const [ours, ...byHand] = nobody;
  const [best] = byHand.toSorted((a, b) => median(a.ms) - median(b.ms));
  if (ours === undefined || best === undefined) throw new Error('two ways are compared');
  const ratio = describeRatio('upgrade / the better way by hand, downtime', ours, best, RATIO);
  const lines = [
    `another LXD on 3 members, ${rounds} rounds; snapd needs ${COPY_S} s between stop and start`,
    ...nobody.map(describeSeries),
    ratio.text,
    'not judged',
    ...names.map((name) => describeSeries(series(name, 'notAllMs'))),
  ];
  process.stdout.write(`\n${lines.join('\n  ')}\n`);
  return ratio.met;
}

function note(text: string): void {
  process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`);
}
