/**
 * Members with the habits of real hosts, on real daemons: an LXD that brings a new LXCFS at each start, as from 5.21 on, and a root whose
 * `.curlrc` is fit for the internet alone. Neither is a reason to call a recovery anything but done, nor to make LXD panic.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from './lab.ts';
import { journalSays } from './state.ts';
import { cleanUpTest, impactOf, livesOf, newDirectory } from './support/cluster.ts';
import { describeEnd, lastOf, runConsole } from './support/console.ts';
import { expectHealed, expectInStep } from './support/healed.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

test('a crash loop with a new LXCFS at each start is healed, looked at without a panic, and ends as succeeded', async () => {
  await lab.scenario('downgraded-all');
  const before = await livesOf(lab);
  for (const member of MEMBERS) await lab.must(member, 'echo ipv4 > /root/.curlrc; echo yes > /lab/state/new-lxcfs');
  const data = newDirectory();
  const commands = ['status lab', 'status lab', 'recover lab', '/as bob', 'approve', 'status lab'];
  const ended = await runConsole({ config: lab.configPath, data, as: 'alice', commands });
  for (const member of MEMBERS) await lab.must(member, 'rm /root/.curlrc');

  expect(lastOf(ended, 'run'), describeEnd(ended)).toMatchObject({ strategy: 'patch-in-place', state: 'succeeded' });
  expectInStep(ended);
  await expectHealed(lab, 313);
  const after = await livesOf(lab);
  expect(after.map(({ instances }) => instances)).toEqual(before.map(({ instances }) => instances));
  expect(after.map(({ lxcfs }) => lxcfs)).not.toEqual(before.map(({ lxcfs }) => lxcfs));
  expect(await impactOf(lab)).toEqual([]);
  for (const member of MEMBERS) expect(await journalSays(lab, member, 'panic serving')).toBe(false);
});
