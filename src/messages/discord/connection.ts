/** Errors for failed Discord connections and API calls. */
import { formatSeconds } from '../../text/time.ts';

export const DISCORD_CONNECTION = {
  badShard: () => 'Discord rejected the shard of this connection. This is a bug in Lockstep.',
  tooManyServers: () => 'This bot is in too many servers for a single connection. Lockstep is designed for one server.',
  oldGateway: () => 'Discord no longer supports this gateway version. Update Lockstep.',
  badIntents: () => 'Discord rejected the gateway intents as invalid. This is a bug in Lockstep.',
  intentsForbidden: () =>
    'Discord did not allow the gateway intents. Lockstep needs only the Guilds intent, so this is a bug in Lockstep.',
  noResponseYet: () => 'Discord has not responded yet.',
  libraryError: () => 'The Discord client library hit an internal error.',
  closed: (code: number) => `Discord closed the connection permanently (close code ${code}).`,
  loginStatus: (status: number, code: number | null) =>
    `Discord returned HTTP ${status} (error code ${code ?? 'none'}).`,
  loginUnreachable: (cause: string) => `Cannot reach Discord: ${cause}`,
  rateLimit: (seconds: number) => `Rate limited by Discord for ${formatSeconds(seconds)}.`,
  status: (status: number) => `Discord returned HTTP ${status}. Lockstep will retry.`,
  proxyStatus: (status: number) =>
    `A proxy or another intermediary returned HTTP ${status} instead of Discord. Allow this host to reach discord.com. Lockstep will retry.`,
  unreachable: (cause: string) => `Cannot reach Discord: ${cause}.`,
  unknownError: (status: number, code: number | null, response: string) =>
    `Discord rejected the request (HTTP ${status}, error code ${code}): ${response}. Lockstep will retry.`,
} as const;
