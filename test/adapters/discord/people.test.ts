import { DiscordAPIError } from 'discord.js';
import { expect, test } from 'vitest';
import { fetchCurrentRoles } from '../../../src/adapters/discord/people.ts';

function createFailingApi(status: number): { member: () => Promise<never> } {
  const body = { code: 0, message: 'no' };
  return { member: () => Promise.reject(new DiscordAPIError(body, 0, status, 'GET', '/members', {})) };
}

test("returns a user's roles as groups, no groups if the user left the server, and null if Discord fails", async () => {
  const api = { member: async () => ({ roles: ['42', '7'] }) as never };
  expect(await fetchCurrentRoles(api, ['G'], 'U')).toEqual(['discord:role:42', 'discord:role:7']);
  expect(await fetchCurrentRoles(createFailingApi(404), ['G'], 'U')).toEqual([]);
  expect(await fetchCurrentRoles(createFailingApi(500), ['G'], 'U')).toBeNull();
});
