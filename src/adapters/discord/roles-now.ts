/** The roles of somebody who is not acting at this moment: whether an approval that they gave still counts. */
import type { Api } from './api.ts';
import { statusOf } from './errors.ts';

/** Null when Discord can't say; who left the server has none. Never rejects. */
export async function rolesNow(
  api: Pick<Api, 'member'>,
  guildId: string,
  id: string,
): Promise<readonly string[] | null> {
  try {
    const { roles } = await api.member(guildId, id);
    return roles.map((role) => `discord:role:${role}`);
  } catch (error) {
    return statusOf(error) === 404 ? [] : null;
  }
}
