import { expect } from 'vitest';
import type { Lab } from '../../tools/lab/lab.ts';
import { formatViolation } from '../../tools/lab/users-judge.ts';
import { formatRequest, startUsers, type UsersOptions } from '../../tools/lab/users.ts';

const SEED = Number(process.env['LOCKSTEP_USERS_SEED'] ?? 1);
/** By then, each user has launched an instance. */
const WARM_UP_REQUESTS = 16;

/**
 * Runs `work` while users work, and then judges their instances. `work` may return the result of its run, whose advice is
 * followed first. A failure shows all of the users' requests.
 */
export async function withUsers(
  lab: Lab,
  work: () => Promise<string | void>,
  options: Partial<UsersOptions> = {},
): Promise<void> {
  const users = await startUsers(lab, { seed: SEED, ...options });
  try {
    await lab.waitUntil('the users are at work', async () => users.requests.length >= WARM_UP_REQUESTS);
    const result = await work();
    if (typeof result === 'string') await users.settleMoveCopies(result);
    const meanwhile = users.requests.slice(WARM_UP_REQUESTS).filter(({ error }) => error === null);
    expect(meanwhile.map(({ action }) => action)).toEqual(expect.arrayContaining(['start', 'stop']));
    expect((await users.judge()).map(formatViolation)).toEqual([]);
  } catch (error) {
    await users.stop();
    console.error(users.requests.map(formatRequest).join('\n'));
    throw error;
  }
}
