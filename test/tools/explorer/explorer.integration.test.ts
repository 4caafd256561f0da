/** A few fixed stories. `npm run explore` plays any range of seeds. */
import { expect, test } from 'vitest';
import { explainViolation, explore } from './explore.ts';
import { REGRESSIONS } from './regressions.ts';
import { createIdleStory, createStory, type Story } from './story.ts';

const FIRST_STORIES = Array.from({ length: 20 }, (_, index) => createStory(index + 1));

async function expectNoViolation(story: Story): Promise<readonly string[]> {
  const { violation, reached } = await explore(story);
  expect(violation === null ? null : await explainViolation(story, violation)).toBeNull();
  return reached;
}

test.for(FIRST_STORIES)('story $seed violates no invariant', { timeout: 120_000 }, async (story) => {
  await expectNoViolation(story);
});

test.for(REGRESSIONS.map((one) => [one.name, one]))('%s', { timeout: 120_000 }, async ([, { story, reaches }]) => {
  expect(await expectNoViolation(story)).toEqual(expect.arrayContaining(reaches));
});

test.for([
  'reboot prod',
  'reboot prod m2',
  'restart prod',
  'evacuate prod m2 --stop-local',
  'evacuate prod m2 --move-instances',
  'renew-certificate prod',
])('%s raises no alarm', async (line) => {
  const story = {
    ...createIdleStory(1),
    size: 3,
    watchEveryS: 1,
    actions: [
      { kind: 'request', line, steps: Infinity },
      { kind: 'wait', waitS: 20 },
    ],
  };
  expect(await explore(story)).toMatchObject({
    violation: null,
    reached: expect.arrayContaining([`${line.split(' ')[0]} succeeded`]),
  });
});

test.for<[Story['series'], string, string]>([
  ['5.21', 'restart prod', 'users: refused by a daemon that waits'],
  ['5.21.5', 'restart prod', 'users: a request is cut off'],
  ['incus', 'reboot prod', 'work: reboot stops a member with a task'],
])(
  'on %s, %s gets its turn on a cluster that is never idle',
  { timeout: 120_000 },
  async ([series, line, situation]) => {
    const users = { load: 'never idle', shutdownTimeoutMin: 5 };
    const actions = [{ kind: 'planned work', line, approvalS: 20 }];
    const reached = await expectNoViolation({ ...createIdleStory(2), size: 3, series, users, actions });
    const prefix = `work: ${line.split(' ')[0]}`;
    expect(reached).toEqual(
      expect.arrayContaining([`${prefix} is requested during a task`, `${prefix} succeeds`, situation]),
    );
  },
);

test('an outage during a paused run opens an incident', async () => {
  const fault = (kind, members, waitS) => ({ kind: 'fault', fault: kind, members, waitS });
  const actions = [
    { kind: 'request', line: 'reboot prod m2 --move-instances', steps: 1 },
    fault('ssh lost', ['m3'], 900),
    fault('crash', ['m1'], 300),
  ];
  expect(await explore({ ...createIdleStory(1), size: 3, neverReturning: [], actions })).toMatchObject({
    violation: null,
    reached: expect.arrayContaining(['reboot paused']),
  });
});

test('a container that healing starts a second time is reported', async () => {
  const actions = [
    { kind: 'fault', fault: 'firewall', members: ['m3'], waitS: 180 },
    { kind: 'follow status', usesShell: true, steps: Infinity },
  ];
  const { violation, transcript } = await explore({
    ...createIdleStory(1),
    size: 3,
    series: '5.21',
    hasHealing: true,
    actions,
  });
  expect(violation).toBeNull();
  expect(transcript.join('\n')).toMatch(/LXD heals m3.*status: instance-duplicated m3.*m3\$ sudo grep .* kill -9/s);
});

test('a seed always gives the same transcript', async () => {
  const first = await explore(createStory(7));
  expect(first.reached).toContain('recover-quorum running');
  expect(await explore(createStory(7))).toEqual(first);
});
