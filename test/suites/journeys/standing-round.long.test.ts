/**
 * Nobody types anything in a round of the update schedule. Only a service makes the request, so the console has no turn.
 *
 * @covers src/app/schedule src/config/update-schedule.ts src/messages/update-schedule.ts
 */
import { expect, test } from 'vitest';
import { type Journey, runJourney } from './team.ts';

/** The request and its approval must fit into this time, less up to a minute. */
const LEAD_MS = 120_000;

const STANDING_ROUND: Journey = {
  name: 'a standing round',
  scenario: 'updates-pending',
  runs: ['update-hosts'],
  configure() {
    const start = new Date(Date.now() + LEAD_MS);
    const day = start.toLocaleDateString('en', { weekday: 'long', timeZone: 'UTC' });
    return `    updateSchedule: {when: "every ${day} ${start.toISOString().slice(11, 16)}", security: true}\n`;
  },
  async play(team) {
    await team.awaitCard('ben', /approval needed.*Requested by Lockstep's schedule.*Starts.*Duration/s);
    await team.approve();
    await team.awaitCard('ada', /3\s+hosts\s+updated,\s+2\s+rebooted/);
    await team.press('ada', /^Report$/);
    expect((await team.status()).map(({ text }) => text).join()).toMatch(/Next host update: .*Lockstep requests it on/);
  },
};

test.for(['Slack', 'Discord'] as const)('a standing round in %s', { timeout: 600_000 }, (frontEnd) =>
  runJourney(frontEnd, STANDING_ROUND),
);
