/**
 * Measures for how many seconds users' requests fail or hang during an upgrade. It compares `upgrade` with the manual
 * methods in one lab, for the snap and for Incus with apt. Requires root, because it uses the lab.
 */
import { performance } from 'node:perf_hooks';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import type { Revision } from '../lab/machines.ts';
import { allDaemonsReady, changesDone, clearJournals, downgradeCleanly, isDaemonWaiting } from '../lab/state.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { newDirectory, removeDirectories } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { formatRatio, median, printComparison, type Series } from './stats.ts';
import { type Disruption, startRequests } from './upgrade/requests.ts';

const TARGET_REVISION: Revision = '502';
const MAX_RATIO = 1;

type UpgradeMethod = (lab: Lab, names: readonly string[]) => Promise<void>;

interface Comparison {
  readonly title: string;
  readonly client: string;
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
  client: 'lxc',
  methods: SNAP_METHODS,
  start: () => preparePackaging('signed').then(() => startLab({ kind: 'real', packaging: 'signed' })),
  /** Goes back to the older revision, and removes the newer one, so that every method has to download it. */
  async prepare(lab, names) {
    await downgradeCleanly(lab, names, '501');
    await Promise.all(names.map((name) => lab.must(name, `snap remove lxd --revision=${TARGET_REVISION}`)));
    await clearJournals(lab);
  },
  async awaitEnd(lab, names) {
    await lab.waitUntil('all snapd changes have finished', () => changesDone(lab, names), 180);
    await lab.waitUntil('all members are online', () => allDaemonsReady(lab, names), 180);
  },
};

const APT: Comparison = {
  title: 'Incus 6.0 to 7.0 with apt on 3 real members',
  client: 'incus',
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

/** Resolves to true if the disruption is within its limit for both packagings. */
export async function benchUpgrade(rounds: number): Promise<boolean> {
  ensureBuilt();
  return [await compare(SNAP, rounds), await compare(APT, rounds)].every(Boolean);
}

async function compare(comparison: Comparison, rounds: number): Promise<boolean> {
  const lab = await comparison.start();
  const results = new Map<string, Disruption[]>();
  try {
    for (let round = 1; round <= rounds; round += 1) {
      for (const [name, method] of Object.entries(comparison.methods)) {
        const disruption = await measure(lab, comparison, method);
        results.set(name, [...(results.get(name) ?? []), disruption]);
        const { someS, allS } = disruption;
        logProgress(`round ${round} of ${rounds}, ${name}: a request fails for ${someS} s, and all for ${allS} s`);
      }
    }
  } finally {
    await lab.down();
    removeDirectories();
  }
  return report(comparison, rounds, results);
}

async function measure(lab: Lab, comparison: Comparison, method: UpgradeMethod): Promise<Disruption> {
  const names = lab.members.map(({ name }) => name);
  await comparison.prepare(lab, names);
  const requests = await startRequests(lab, comparison.client);
  await method(lab, names);
  await comparison.awaitEnd(lab, names);
  return requests.stop();
}

async function upgradeWithLockstep(lab: Lab): Promise<void> {
  const commands = ['upgrade lab', '/as bob', 'approve'];
  const end = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
}

function report({ title }: Comparison, rounds: number, results: ReadonlyMap<string, readonly Disruption[]>): boolean {
  const listSeries = (key: keyof Disruption, label: string): readonly Series[] =>
    [...results].map(([name, each]) => ({ name: `${name}: ${label}`, ms: each.map((one) => one[key] * 1000) }));
  const disrupted = listSeries('someS', 'a request fails or hangs');
  const [ours, ...manual] = disrupted;
  const [best] = manual.toSorted((a, b) => median(a.ms) - median(b.ms));
  const ratio = formatRatio('upgrade / best manual method', ours, best, MAX_RATIO);
  return printComparison(`${title}, ${rounds} rounds`, [...disrupted, ...listSeries('allS', 'all do')], [ratio]);
}

function logProgress(text: string): void {
  process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`);
}
