/**
 * Counts what a month with five clusters costs the people in the channel.
 *
 * @covers src/app/watch src/domain/watch
 */
import { beforeAll, describe, expect, test } from 'vitest';
import { PLATFORMS } from './conversation-team.ts';
import { formatTranscript } from './conversation-screens.ts';
import { playMonth } from './month.ts';

let month;
beforeAll(async () => void (month = await playMonth()), 900_000);

test('every run succeeds, every incident is resolved, and the platforms reject nothing', () => {
  expect(month.runs).toEqual([
    'upgrade succeeded',
    'upgrade stale',
    'reboot stale',
    'restart succeeded',
    'upgrade succeeded',
    'reboot succeeded',
    'restart succeeded',
  ]);
  // The cut of the link is an incident on each of the five clusters.
  expect(month.incidents).toEqual(Array(9).fill('resolved'));
  expect(month.violations).toEqual([]);
});

describe.for(PLATFORMS)('on %s', (platform) => {
  const listDays = (matches) => month.posted[platform].filter(matches).map(({ day }) => day);
  const mentions =
    (name) =>
    ({ html }) =>
      html.includes(`class="mention">@${name}`);

  test('each outage calls the person on call until someone reacts, each plan its approver, and a stopped rollout its requester', () => {
    expect(listDays(mentions('Cleo'))).toEqual([12, 15, 17, 22, 27, 27, 27]);
    expect(listDays(mentions('Ben'))).toEqual([12, 12, 12, 12, 13, 13, 27]);
    // Ada requests in Slack, and is mentioned only there.
    expect(listDays(mentions('Ada'))).toEqual(platform === 'slack' ? [12] : []);
  });

  test('a day without news has no message', () => {
    expect([...new Set(listDays(() => true))]).toEqual([2, 4, 8, 12, 13, 15, 17, 22, 27]);
    expect(listDays(({ thread }) => thread === null).length).toBeLessThanOrEqual(26);
  });

  test('shows nobody as an ID', () => {
    const text = formatTranscript(month.end[platform]);
    expect(text).toMatch(/Cleo says that PDU 4/);
    expect(text).not.toMatch(/U02[A-Z]|\d{17}/);
  });
});
