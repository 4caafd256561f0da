/** The team of `fleet-team.ts` for one test, and what the tests ask about its messages. */
import { expect, onTestFinished } from 'vitest';
import { openTeam } from '../../simulator/fleet-team.ts';

export { ON_CALL } from '../../simulator/fleet-team.ts';

export async function startTeam(...specs) {
  const team = await openTeam(...specs);
  onTestFinished(() => team.close());
  return team;
}

export const listCalls = (messages) => messages.filter(({ mentions }) => mentions.length > 0);
export const listTopLevel = (messages) => messages.filter(({ thread, user }) => thread === null && user === null);

/** Matches a message or an event by its text. */
export const saying = (pattern: RegExp, more = {}) => ({ text: expect.stringMatching(pattern), ...more });
