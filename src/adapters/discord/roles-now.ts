/** The roles of somebody who is not acting at this moment: whether an approval that they gave still counts. */
import type { Api } from './api.ts';
import { statusOf } from './errors.ts';

/** Null when Discord can't say, or there is no one server to ask; who left the server has none. Never rejects. */
export async function rolesNow(
  api: Pick<Api, 'member'>,
  guildId: string | null,
  id: string,
): Promise<readonly string[] | null> {
  if (guildId === null) return null;
  try {
    const { roles } = await api.member(guildId, id);
    return roles.map((role) => `discord:role:${role}`);
  } catch (error) {
    return statusOf(error) === 404 ? [] : null;
  }
}
