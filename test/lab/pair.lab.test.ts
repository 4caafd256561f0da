/**
 * Two real, unmodified builds of one series, Debian 12's and Debian 13's LXD: they call themselves by one version and count 318 and 334 API
 * extensions. Each way out of step, from `status` to the proven end; each test goes on where the one before has left the cluster.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import type { Strategy } from '../../src/domain/strategies/index.ts';
import { fetchPair, type Lab, startLab } from './lab.ts';
import { REVISIONS, type Revision } from './machines.ts';
import { changesDone, crashLooping, rows, serving, waiting, waitUntilSettled, withShortStops } from './state.ts';
import { cleanUpTest, impactOf, livesOf, newDirectory } from './support/cluster.ts';
import { describeEnd, lastOf, runConsole } from './support/console.ts';
import { expectHealed, expectInStep } from './support/healed.ts';

const [LOWER, HIGHER] = ['502', '503'] as const satisfies readonly Revision[];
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

interface Wanted {
  readonly finding: string;
  readonly line?: string;
  readonly strategy: Strategy;
  /** What all members have in the end. */
  readonly to: Revision;
}

/** Two people; the word of the run is held against the members themselves. */
async function recover({ finding, line = '', strategy, to }: Wanted): Promise<void> {
  const lives = await livesOf(lab);
  const commands = ['status lab', `recover lab ${line}`, '/as bob', 'approve', 'status lab'];
  const ended = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  const [first] = ended.lines.flatMap(({ data }) => (data?.kind === 'status' ? [data.findings[0]?.kind] : []));
  expect(first, describeEnd(ended)).toBe(finding);
  expect(lastOf(ended, 'run'), describeEnd(ended)).toMatchObject({ strategy, state: 'succeeded' });
  const { extensions } = REVISIONS[to];
  if (strategy !== 'sql-live') {
    expectInStep(ended, extensions);
    await expectHealed(lab, extensions);
  }
  expect(await livesOf(lab)).toEqual(lives);
  expect(await impactOf(lab)).toEqual([]);
}

/** Forward by hand, as whoever upgrades all members side by side. */
async function upgradeAll(): Promise<void> {
  await lab.refresh(ALL, HIGHER);
  await waitUntilSettled(lab);
}

async function downgradeAll(): Promise<void> {
  await withShortStops(lab, ALL, () => lab.refresh(ALL, LOWER));
  await lab.waitUntil('all crash-loop', () => crashLooping(lab, ALL, BEHIND));
  await lab.clearImpact();
}

async function downgradeLast(): Promise<void> {
  await lab.refresh('m3', LOWER);
  await lab.waitUntil('m3 crash-loops', () => crashLooping(lab, ['m3'], BEHIND));
  await lab.waitUntil('the refresh has ended', () => changesDone(lab, ['m3']));
}

test('an upgrade of one member that waits for the others is finished', async () => {
  await lab.refresh('m1', HIGHER);
  await lab.waitUntil('m1 waits', () => waiting(lab, 'm1'));
  await recover({ finding: 'upgrade-waiting', strategy: 'align-revision', to: HIGHER });
});

test('all downgraded: the counter is corrected in place, though a release of another track has that number', async () => {
  await downgradeAll();
  await recover({ finding: 'stale-counter', strategy: 'patch-in-place', to: LOWER });
});

test('one downgraded: it goes forward again', async () => {
  await upgradeAll();
  await downgradeLast();
  await recover({ finding: 'mixed-binaries', strategy: 'align-revision', to: HIGHER });
});

test('one downgraded and patched by hand: green, and healed by two runs', async () => {
  await downgradeLast();
  await lab.putPatch('m3', `UPDATE nodes SET api_extensions=${REVISIONS[LOWER].extensions};`);
  await lab.waitUntil('m3 serves', () => serving(lab, 'm3'));
  await recover({ finding: 'latent-skew', strategy: 'sql-live', to: HIGHER });
  expect((await rows(lab, 'm1')).map(({ extensions }) => extensions)).toEqual([334, 334, 318]);
  await recover({ finding: 'mixed-binaries', strategy: 'align-revision', to: HIGHER });
});

test('all go lower because a person wants it, in one approved run', async () => {
  const line = `--strategy planned-downgrade --to ${LOWER}`;
  await recover({ finding: 'in-step', line, strategy: 'planned-downgrade', to: LOWER });
});

test('all downgraded, by the classical runbook', async () => {
  await upgradeAll();
  await downgradeAll();
  const line = '--strategy stop-patch-start --instances keep';
  await recover({ finding: 'stale-counter', line, strategy: 'stop-patch-start', to: LOWER });
});
