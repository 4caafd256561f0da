/**
 * Measures the API downtime of an upgrade: how long no member responds, and how long at least one does not. It compares
 * `upgrade` with the manual methods in one lab, for the snap and for Incus with apt. Requires root, because it uses the lab.
 */
import { performance } from 'node:perf_hooks';
import { fetchPair, type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import type { Revision } from '../lab/machines.ts';
import { allDaemonsReady, changesDone, isDaemonWaiting } from '../lab/state.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { newDirectory, removeDirectories } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { formatRatio, formatSeries, median, type Series } from './stats.ts';
import { type ApiDowntime, monitorDowntime } from './upgrade/downtime.ts';

const TARGET_REVISION: Revision = '503';
/** Seconds that snapd needs between stopping and starting LXD, as measured on a single real member. */
const COPY_S = 4;

type UpgradeMethod = (lab: Lab, names: readonly string[]) => Promise<void>;

interface Comparison {
  readonly title: string;
  readonly maxRatio: number;
  /** Lockstep comes first. */
  readonly methods: Readonly<Record<string, UpgradeMethod>>;
  start(): Promise<Lab>;
  readonly prepare: UpgradeMethod;
  readonly awaitEnd: UpgradeMethod;
}

const SNAP_METHODS: Comparison['methods'] = {
  upgrade: upgradeWithLockstep,
  'all at once': (lab, names) => lab.refresh(names, TARGET_REVISION),
  'one by one': async (lab, names) => {
    for (const name of names) {
      await lab.refresh(name, TARGET_REVISION);
      const isUpgraded = async () => (await isDaemonWaiting(lab, name)) || (await allDaemonsReady(lab, names));
      await lab.waitUntil(`${name} is upgraded`, isUpgraded, 120);
    }
  },
};

const SNAP: Comparison = {
  title: `LXD snap on 3 members; snapd needs ${COPY_S} s between stop and start`,
  maxRatio: 1,
  methods: SNAP_METHODS,
  start: () => fetchPair().then(() => startLab()),
  async prepare(lab, names) {
    await Promise.all(names.map((name) => lab.offer(name, TARGET_REVISION)));
    await Promise.all(names.map((name) => lab.must(name, `echo ${COPY_S} > /lab/state/copy-seconds`)));
  },
  async awaitEnd(lab, names) {
    await lab.waitUntil('all snapd changes have finished', () => changesDone(lab, names), 180);
    await lab.waitUntil('all members are online', () => allDaemonsReady(lab, names), 180);
  },
};

const APT: Comparison = {
  title: 'Incus 6.0 to 7.0 with apt on 3 real members',
  maxRatio: 0.5,
  methods: {
    upgrade: upgradeWithLockstep,
    async 'all at once'(lab, names) {
      // A daemon that exits during its start would keep apt waiting for ten minutes.
      const install = `DEBIAN_FRONTEND=noninteractive apt-get install -qy incus-base incus-client &
        while kill -0 $! 2>/dev/null && sleep 2; do
          [ "$(systemctl show -p MainPID -p SubState incus | xargs)" != 'MainPID=0 SubState=start-post' ] || systemctl restart --no-block incus
        done; wait $!`;
      await Promise.all(names.map((name) => lab.must(name, install)));
    },
  },
  start: () => preparePackaging('incus').then(() => startLab({ kind: 'real', packaging: 'incus' })),
  prepare: offerIncus7,
  async awaitEnd(lab, names) {
    await Promise.all(
      names.map((name) =>
        lab.must(name, 'incus admin waitready --timeout 180 && incus version | grep -q "Server version: 7"'),
      ),
    );
  },
};

/** Resolves to true if the downtime is within its limit for both packagings. */
export async function benchUpgrade(rounds: number): Promise<boolean> {
  ensureBuilt();
  return [await compare(SNAP, rounds), await compare(APT, rounds)].every(Boolean);
}

async function compare(comparison: Comparison, rounds: number): Promise<boolean> {
  const lab = await comparison.start();
  const results = new Map<string, ApiDowntime[]>();
  try {
    for (let round = 1; round <= rounds; round += 1) {
      for (const [name, method] of Object.entries(comparison.methods)) {
        const downtime = await measure(lab, comparison, method);
        results.set(name, [...(results.get(name) ?? []), downtime]);
        logProgress(
          `round ${round} of ${rounds}, ${name}: full downtime ${downtime.nobodyMs} ms, partial downtime ${downtime.notAllMs} ms`,
        );
      }
    }
  } finally {
    await lab.down();
    removeDirectories();
  }
  return report(comparison, rounds, results);
}

async function measure(lab: Lab, { prepare, awaitEnd }: Comparison, method: UpgradeMethod): Promise<ApiDowntime> {
  const names = lab.members.map(({ name }) => name);
  await lab.reset();
  await prepare(lab, names);
  const watch = monitorDowntime(lab.members);
  await method(lab, names);
  await awaitEnd(lab, names);
  return watch.stop();
}

async function upgradeWithLockstep(lab: Lab): Promise<void> {
  const commands = ['upgrade lab', '/as bob', 'approve'];
  const end = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
}

function report(
  { title, maxRatio }: Comparison,
  rounds: number,
  results: ReadonlyMap<string, readonly ApiDowntime[]>,
): boolean {
  const series = (name: string, of: keyof ApiDowntime): Series => ({
    name: `${name}: ${of === 'nobodyMs' ? 'full downtime' : 'partial downtime'}`,
    ms: (results.get(name) ?? []).map((one) => one[of]),
  });
  const names = [...results.keys()];
  const fullDowntime = names.map((name) => series(name, 'nobodyMs'));
  const [ours, ...manual] = fullDowntime;
  const [best] = manual.toSorted((a, b) => median(a.ms) - median(b.ms));
  if (ours === undefined || best === undefined) throw new Error('at least two methods are required');
  const ratio = formatRatio('downtime: upgrade / best manual method', ours, best, maxRatio);
  const lines = [
    `${title}, ${rounds} rounds`,
    ...fullDowntime.map(formatSeries),
    ratio.text,
    'informational (no limit)',
    ...names.map((name) => formatSeries(series(name, 'notAllMs'))),
  ];
  process.stdout.write(`\n${lines.join('\n  ')}\n`);
  return ratio.met;
}

function logProgress(text: string): void {
  process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`);
}
