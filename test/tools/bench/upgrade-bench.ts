/**
 * Measures the API downtime of an upgrade: how long no member responds, and how long at least one does not. It compares
 * `upgrade` with the manual methods in one lab, for the snap and for Incus with apt. Requires root, because it uses the lab.
 */
import { performance } from 'node:perf_hooks';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import { REVISIONS, type Revision } from '../lab/machines.ts';
import {
  allDaemonsReady,
  changesDone,
  clearJournals,
  isDaemonWaiting,
  waitUntilSettled,
  withShortStops,
} from '../lab/state.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { newDirectory, removeDirectories } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { formatRatio, formatSeries, median, type Series } from './stats.ts';
import { type ApiDowntime, monitorDowntime } from './upgrade/downtime.ts';

const TARGET_REVISION: Revision = '502';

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
      // A member that sees a newer one may already be refreshing itself, and snapd then exits with 10.
      await lab.must(name, `snap refresh lxd --revision=${TARGET_REVISION} --no-wait || [ $? = 10 ]`);
      if (name !== names.at(-1)) await lab.waitUntil(`${name} waits for the others`, () => isDaemonWaiting(lab, name));
    }
  },
};

const SNAP: Comparison = {
  title: 'LXD snap on 3 real members, with the real snapd and a store',
  maxRatio: 1,
  methods: SNAP_METHODS,
  start: () => preparePackaging('signed').then(() => startLab({ kind: 'real', packaging: 'signed' })),
  /** Goes back to the older revision, and removes the newer one, so that every method has to download it. */
  async prepare(lab, names) {
    await lab.runSql('m1', `UPDATE nodes SET api_extensions=${REVISIONS['501'].extensions}`);
    await withShortStops(lab, names, () => lab.refresh(names, '501'));
    await Promise.all(names.map((name) => lab.must(name, `snap remove lxd --revision=${TARGET_REVISION}`)));
    await waitUntilSettled(lab);
    await clearJournals(lab);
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
  async prepare(lab) {
    await lab.reset();
    await offerIncus7(lab);
  },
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
