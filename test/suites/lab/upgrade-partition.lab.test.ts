/**
 * An upgrade of real Incus members to a release with a newer schema, during which a member is cut off from the others.
 *
 * @covers src/engine/execution/gate.ts src/procedures/shared/next-stop.ts src/procedures/shared/plan-stops.ts src/procedures/upgrade
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { expectSucceeded, readPlan } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { getRunCardJson, holdConsole, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { setCuts } from '../../tools/partitions/lab-testbed.ts';
import { listCutLinks } from '../../tools/partitions/story.ts';

const pkg = LAB_PACKAGINGS.incus;
const [OLD, NEW] = [expect.stringMatching(/^6\.0/), expect.stringMatching(/^7\.0/)];

let lab: Lab;

beforeAll(() => preparePackaging('incus'), COLD_BUILD_MS);
beforeAll(async () => {
  lab = await startLab({ kind: 'real', packaging: 'incus' });
});
afterEach(cleanUpTest);
afterAll(() => lab?.down());

const readVersions = (members: readonly string[]) =>
  Promise.all(members.map((member) => lab.must(member, `dpkg-query -W -f '\${Version}' ${pkg.package}`)));

/** Changing a project's description notifies no other member. */
async function canWrite(member: string): Promise<boolean> {
  const write = `timeout 10 ${pkg.client} query -X PATCH -d '{"description":"${Date.now()}"}' /1.0/projects/default`;
  return (await lab.sh(member, write)).code === 0;
}

/** Writes through the member without a break until `work` has ended. */
async function writeDuring(member: string, work: Promise<unknown>): Promise<readonly boolean[]> {
  const state = { hasEnded: false };
  const ended = Promise.allSettled([work]).then(() => (state.hasEnded = true));
  const results: boolean[] = [];
  while (!state.hasEnded) results.push(await canWrite(member));
  await ended;
  return results;
}

test('an upgrade pauses while its last member is cut off, and finishes once the link is repaired', async () => {
  await offerIncus7(lab);
  const options = { config: await setUpAccess(lab, 'restricted'), data: newDirectory(), as: 'alice' };
  const type = (...commands: readonly string[]) => runConsole({ ...options, commands });
  const { run } = requireLastData(await type('upgrade lab'), 'plan');
  const order = readPlan(options.data).outage.order.flat();
  const [canary, second, last] = order;

  const afterCanary = { failpoint: 'after-outcome', step: 'check-upgraded' } as const;
  const held = await holdConsole({ ...options, as: 'bob', commands: [`approve ${run}`] }, afterCanary);
  await setCuts(lab, listCutLinks({ kind: 'drop', from: [last], to: [canary, second], isMutual: true }));
  await lab.waitUntil('the connected members have a leader', () => canWrite(second));
  const running = held.release();
  const writes = await writeDuring(second, running);
  const paused = await running;
  expect(requireLastData(paused, 'run').state, getRunCardJson(paused)).toBe('paused');
  expect(getRunCardJson(paused)).toContain(`${last} is cut off`);
  expect(new Set(writes)).toEqual(new Set([true]));
  expect(await readVersions(order)).toEqual([NEW, OLD, OLD]);

  const status = await type('status lab');
  expect(requireLastData(status, 'status').findings).toContainEqual(
    expect.objectContaining({ kind: 'peer-unreachable', members: [last] }),
  );
  expect(JSON.stringify(status.lines.at(-1).message)).toContain(`${last} is cut off`);
  expect(await canWrite(second)).toBe(true);

  await setCuts(lab, []);
  expectSucceeded(await type('resume retry'));
  expect(await readVersions(order)).toEqual([NEW, NEW, NEW]);
  expect(await Promise.all(order.map(canWrite))).toEqual([true, true, true]);
});
