/**
 * Recoveries between two unmodified builds of one LXD series, from Debian 12 and Debian 13. They report the same
 * version but have 318 and 334 API extensions. Each test covers one kind of version skew, from `status` to the verified
 * result, and starts from the state that the previous test left.
 *
 * @covers commands/recover.ts src/lxd/data/releases.json src/procedures/recover
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Strategy } from '../../../src/domain/common/strategy-names.ts';
import { fetchPair, type Lab, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import {
  changesDone,
  areCrashLooping,
  readNodeRows,
  isDaemonReady,
  isDaemonWaiting,
  waitUntilSettled,
  withShortStops,
} from '../../tools/lab/state.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';
import { cleanUpTest, readImpact, readWorkloadPids, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';

const [OLDER, NEWER] = ['502', '503'] as const satisfies readonly Revision[];
const ALL = ['m1', 'm2', 'm3'];
const BEHIND = 'version is behind';

let lab: Lab;

beforeAll(async () => {
  await fetchPair();
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

interface ExpectedRecovery {
  readonly finding: string;
  readonly line?: string;
  readonly strategy: Strategy;
  /** The revision that all members must run at the end. */
  readonly to: Revision;
}

/** Requests and approves a recovery, then verifies the reported result on the members. */
async function recover({ finding, line = '', strategy, to }: ExpectedRecovery): Promise<void> {
  const pids = await readWorkloadPids(lab);
  const commands = ['status lab', `recover lab ${line}`, '/as bob', 'approve', 'status lab'];
  const ended = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  const [first] = ended.lines.flatMap(({ data }) => (data?.kind === 'status' ? [data.findings[0]?.kind] : []));
  expect(first, formatConsoleResult(ended)).toBe(finding);
  expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({ strategy, state: 'succeeded' });
  const { extensions } = REVISIONS[to];
  if (strategy !== 'sql-live') {
    expectHealthyStatus(ended, extensions);
    await expectClusterRecovered(lab, extensions);
  }
  expect(await readWorkloadPids(lab)).toEqual(pids);
  expect(await readImpact(lab)).toEqual([]);
}

/** Upgrades all members in parallel without Lockstep, as an administrator would. */
async function upgradeAll(): Promise<void> {
  await lab.refresh(ALL, NEWER);
  await waitUntilSettled(lab);
}

async function downgradeAll(): Promise<void> {
  await withShortStops(lab, ALL, () => lab.refresh(ALL, OLDER));
  await lab.waitUntil('all members are crash-looping', () => areCrashLooping(lab, ALL, BEHIND));
  await lab.clearImpact();
}

async function downgradeLast(): Promise<void> {
  await lab.refresh('m3', OLDER);
  await lab.waitUntil('m3 crash-loops', () => areCrashLooping(lab, ['m3'], BEHIND));
  await lab.waitUntil('the refresh has finished', () => changesDone(lab, ['m3']));
}

test('completes an upgrade in which one member is waiting for the others', async () => {
  await lab.refresh('m1', NEWER);
  await lab.waitUntil('m1 is waiting for the other members', () => isDaemonWaiting(lab, 'm1'));
  await recover({ finding: 'upgrade-waiting', strategy: 'align-revision', to: NEWER });
});

test('patches the count in place after all members were downgraded, although a release of another track has the same count', async () => {
  await downgradeAll();
  await recover({ finding: 'stale-counter', strategy: 'patch-in-place', to: OLDER });
});

test('upgrades a single downgraded member again', async () => {
  await upgradeAll();
  await downgradeLast();
  await recover({ finding: 'mixed-binaries', strategy: 'align-revision', to: NEWER });
});

test('fixes the latent skew of a downgraded and manually patched member in two runs', async () => {
  await downgradeLast();
  await lab.putPatch('m3', `UPDATE nodes SET api_extensions=${REVISIONS[OLDER].extensions};`);
  await lab.waitUntil('m3 is online', () => isDaemonReady(lab, 'm3'));
  await recover({ finding: 'latent-skew', strategy: 'sql-live', to: NEWER });
  expect((await readNodeRows(lab, 'm1')).map(({ extensions }) => extensions)).toEqual([334, 334, 318]);
  await recover({ finding: 'mixed-binaries', strategy: 'align-revision', to: NEWER });
});

test('downgrades all members on request in one approved run', async () => {
  const line = `--strategy planned-downgrade --to ${OLDER}`;
  await recover({ finding: 'in-step', line, strategy: 'planned-downgrade', to: OLDER });
});

test('recovers with stop-patch-start after all members were downgraded', async () => {
  await upgradeAll();
  await downgradeAll();
  const line = '--strategy stop-patch-start --instances keep';
  await recover({ finding: 'stale-counter', line, strategy: 'stop-patch-start', to: OLDER });
});
