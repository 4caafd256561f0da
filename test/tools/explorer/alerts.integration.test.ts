/** Fixed stories about monitoring. `npm run explore -- alerts FIRST LAST` plays any range of seeds. */
import { expect, test } from 'vitest';
import { type AlertStory, createAlertStory, exploreAlerts } from './alerts.ts';

async function expectNoViolation(story: AlertStory) {
  const { violation, transcript, reached } = await exploreAlerts(story);
  expect(violation === null ? null : transcript.join('\n')).toBeNull();
  return { reached, mentions: transcript.filter((line) => / mention: (?!.*not been acknowledged)/.test(line)) };
}

const crash = (member: string) => ({ kind: 'fault', fault: 'crash', member, intervals: 4 });
const repair = (member: string) => ({ kind: 'repair', member, intervals: 4 });

test('with one member out for repair, each loss of the quorum mentions people', { timeout: 120_000 }, async () => {
  const actions = [crash('m3'), crash('m2'), repair('m2'), { kind: 'days pass', days: 1, intervals: 1 }, crash('m2')];
  expect((await expectNoViolation({ seed: 1, size: 3, actions })).mentions).toHaveLength(3);
});

test('the return of one of two dead hosts mentions nobody', async () => {
  const losses = ['m2', 'm1'].map((member) => ({ ...crash(member), fault: 'power loss' }));
  const actions = [crash('m3'), ...losses, repair('m2')];
  expect((await expectNoViolation({ seed: 1, size: 3, actions })).mentions).toHaveLength(3);
});

test('a pause mentions people, and so do its reminder and each outage behind it', { timeout: 120_000 }, async () => {
  const pause = { kind: 'run', line: 'evacuate prod m2 --move-instances', pauses: true, intervals: 1 };
  const actions = [
    pause,
    crash('m3'),
    repair('m3'),
    { kind: 'type', line: 'incident resolve prod', intervals: 8 },
    crash('m3'),
  ];
  const { reached, mentions } = await expectNoViolation({ seed: 1, size: 3, actions });
  expect(reached).toEqual(expect.arrayContaining(['run paused', 'reminder']));
  expect(mentions).toHaveLength(4);
});

test.for([1, 2])('story %i violates no invariant', { timeout: 240_000 }, async (seed) => {
  expect((await expectNoViolation(createAlertStory(seed))).mentions.length).toBeGreaterThan(2);
});
