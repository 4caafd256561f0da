/**
 * Property: no problem hides another. With one standing, people hear of a second at least as loudly as without it.
 *
 * @covers src/app/watch src/domain/problems src/domain/watch
 */
import { expect, test } from 'vitest';
import { FAULTS, play, startSimulated } from './simulated.ts';

const CUT = "Lockstep's link is cut";

/** Each first fault includes the second, or makes it impossible to see. */
const EXEMPT: Readonly<Record<string, RegExp>> = {
  'm3 crashes': /m3 is stopped/,
  'm3 is stopped': /m3 crashes/,
  'm3 loses power': /m3 crashes|m3 is stopped|web3|one OVN/,
  'more OSDs are down': /OSD is down/,
  'a disk is full': /disk is low/,
  'Ceph is silent': /Ceph|OSD|data/,
  'two OVN servers are killed': /one OVN/,
  'all OVN servers are stopped': /OVN/,
};

const STANDINGS = {
  firing: () => undefined,
  acknowledged: ({ monitor }) => monitor.type('incident ack prod'),
  'resolved by hand': ({ monitor }) => monitor.type('incident resolve prod'),
  async accepted({ monitor }, name) {
    const [reply] = await monitor.type(`watch accept prod ${FAULTS[name].warning} --reason known`);
    expect(reply.text).toMatch(/accepted/);
  },
  async flapping(world, name) {
    for (let round = 0; round < 3; round += 1) {
      await play(world, 'end', name);
      await play(world, 'start', name);
    }
  },
};

const NAMES = Object.keys(FAULTS);
const CASES = NAMES.flatMap((first) => {
  const { isAlert, warning } = FAULTS[first];
  const standings = [
    'firing',
    'flapping',
    ...(isAlert ? ['acknowledged', 'resolved by hand'] : []),
    ...(warning === undefined ? [] : ['accepted']),
  ];
  const seconds = NAMES.filter((second) => second !== first && EXEMPT[first]?.test(second) !== true);
  return standings.flatMap((standing) => seconds.map((second) => [first, standing, second]));
});

async function expectHeard(
  world,
  name: string,
  { mentions = FAULTS[name].isAlert, laterProbes = 0 } = {},
): Promise<void> {
  const { posts } = world.monitor;
  posts.length = 0;
  await play(world, 'start', name);
  await world.monitor.watch(laterProbes);
  expect(posts.map(({ text }) => text).join('\n')).toMatch(FAULTS[name].named);
  if (mentions) expect(posts).toContainEqual(expect.objectContaining({ mentions }));
}

test.for(NAMES)('people hear that %s, and are mentioned only for an alert', async (name) => {
  const world = await startSimulated();
  await expectHeard(world, name);
  expect(world.monitor.posts.some(({ mentions }) => mentions)).toBe(FAULTS[name].isAlert);
});

test.for(NAMES)('on overloaded hosts, people hear within seven minutes that %s', async (name) => {
  const world = await startSimulated();
  world.sight.isLoaded = true;
  await expectHeard(world, name, { laterProbes: 10 });
});

test.for(CASES)('while %s (%s), people hear that %s', async ([first, standing, second]) => {
  const world = await startSimulated();
  await play(world, 'start', first);
  await STANDINGS[standing](world, first);
  // Nothing can be seen until the link returns.
  if (first === CUT) FAULTS[CUT].end(world);
  // A critical finding on a member that is down joins its outage without a mention.
  const isSymptom = first === 'm2 hangs' && second === 'a disk is full';
  await expectHeard(world, second, isSymptom ? { mentions: false } : {});
});
