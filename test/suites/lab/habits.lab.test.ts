/**
 * Recovery on real daemons with two quirks of real hosts: LXD starts a new LXCFS on every start (as it does since
 * 5.21), and root's `.curlrc` only works for internet requests. Neither may keep the recovery from succeeding or make
 * LXD panic.
 *
 * @covers src/domain/verification src/lxd/member/probe
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { journalContains } from '../../tools/lab/state.ts';
import { cleanUpTest, readImpact, readWorkloadPids, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

test('recovers a crash loop that restarts LXCFS on every start, and probing does not make LXD panic', async () => {
  await lab.scenario('downgraded-all');
  const before = await readWorkloadPids(lab);
  for (const member of MEMBERS) await lab.must(member, 'echo ipv4 > /root/.curlrc; echo yes > /lab/state/new-lxcfs');
  const data = newDirectory();
  const commands = ['status lab', 'status lab', 'recover lab', '/as bob', 'approve', 'status lab'];
  const ended = await runConsole({ config: lab.configPath, data, as: 'alice', commands });
  for (const member of MEMBERS) await lab.must(member, 'rm /root/.curlrc');

  expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({
    strategy: 'patch-in-place',
    state: 'succeeded',
  });
  expectHealthyStatus(ended);
  await expectClusterRecovered(lab, 313);
  const after = await readWorkloadPids(lab);
  expect(after.map(({ instances }) => instances)).toEqual(before.map(({ instances }) => instances));
  expect(after.map(({ lxcfs }) => lxcfs)).not.toEqual(before.map(({ lxcfs }) => lxcfs));
  expect(await readImpact(lab)).toEqual([]);
  for (const member of MEMBERS) expect(await journalContains(lab, member, 'panic serving')).toBe(false);
});
