/** Why Discord is not reached, or a call did not go through. */

export const DISCORD_CONNECTION = {
  badShard: () => 'Discord refused the shard of this connection: this is an error of Lockstep.',
  tooManyServers: () => 'This bot is in too many servers for one connection: Lockstep is meant for one.',
  oldGateway: () => 'Discord no longer speaks this version of the gateway: update Lockstep.',
  badIntents: () => 'Discord refused the intents: this is an error of Lockstep.',
  intentsForbidden: () =>
    'Discord refused the intents: Lockstep asks for Guilds alone, so this is an error of Lockstep.',
  noResponseYet: () => 'Discord has not answered yet.',
  libraryError: () => 'Its library met an error of its own.',
  closed: (code: number) => `Discord closed the connection for good (${code}).`,
  loginStatus: (status: number, code: number | null) => `Discord answered ${status} (code ${code ?? 'none'}).`,
  loginUnreachable: (cause: string) => `Discord can't be reached: ${cause}`,
  rateLimit: (seconds: number) => `Discord asks to wait ${seconds} s (rate limit).`,
  status: (status: number) => `Discord answered ${status}; it is tried again.`,
  proxyStatus: (status: number) =>
    `Something between Lockstep and Discord answered ${status}, a proxy perhaps: let this host reach discord.com. It is tried again.`,
  unreachable: (cause: string) => `Discord can't be reached: ${cause}.`,
  unknownError: (status: number, code: number | null, response: string) =>
    `Discord refused it (${status}, code ${code}): ${response}. It is tried again.`,
} as const;
