import { DiscordAPIError } from 'discord.js';
import { expect, test } from 'vitest';
import { fetchCurrentRoles } from '../../../src/adapters/discord/roles-now.ts';

function refusing(status: number): { member: () => Promise<never> } {
  const body = { code: 0, message: 'no' };
  return { member: () => Promise.reject(new DiscordAPIError(body, 0, status, 'GET', '/members', {})) };
}

test('the roles of a member are groups; who left has none, and what Discord does not say is not known', async () => {
  const api = { member: async () => ({ roles: ['42', '7'] }) as never };
  expect(await fetchCurrentRoles(api, 'G', 'U')).toEqual(['discord:role:42', 'discord:role:7']);
  expect(await fetchCurrentRoles(refusing(404), 'G', 'U')).toEqual([]);
  expect(await fetchCurrentRoles(refusing(500), 'G', 'U')).toBeNull();
});
