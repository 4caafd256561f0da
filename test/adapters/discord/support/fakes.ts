/**
 * Fakes for the discord.js boundary: an API that records its calls, errors in the form that discord.js throws, and an
 * in-memory log.
 */
import { DiscordAPIError, HTTPError } from 'discord.js';
import type { DiscordApi } from '../../../../src/adapters/discord/api.ts';
import type { Log } from '../../../../src/ports/system.ts';

export interface RecordedLogLine {
  readonly level: string;
  readonly message: string;
  readonly fields: unknown;
}

export function createRecordingLog(): { readonly log: Log; readonly logs: RecordedLogLine[] } {
  const logs: RecordedLogLine[] = [];
  const write =
    (level: string) =>
    (message: string, fields?: unknown): void => {
      logs.push({ level, message, fields });
    };
  const log: Log = {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: () => log,
  };
  return { log, logs };
}

/** Builds the error that discord.js throws for a response with the given HTTP status and Discord error code. */
export function apiError(status: number, code: number, message = 'as Discord says'): DiscordAPIError {
  return new DiscordAPIError({ code, message }, code, status, 'POST', 'https://discord.com/api/v10/x', {
    body: undefined,
    files: undefined,
  });
}

export function httpError(status: number): HTTPError {
  return new HTTPError(status, 'Bad', 'POST', 'https://discord.com/api/v10/x', { body: undefined, files: undefined });
}

type Method = keyof DiscordApi;
export type RecordedApiCall = readonly [Method, ...unknown[]];

/**
 * Creates a fake Discord API. Each queued response is used once, in order, and an Error is returned as a rejection. A
 * method with an empty queue returns a minimal default response.
 */
export function createFakeApi(responses: Partial<Record<Method, unknown[]>> = {}): {
  readonly api: DiscordApi;
  readonly apiCalls: RecordedApiCall[];
} {
  const apiCalls: RecordedApiCall[] = [];
  let next = 1000;
  const respond = (method: Method, args: readonly unknown[], getDefault: () => unknown): Promise<never> => {
    apiCalls.push([method, ...args]);
    const queue = responses[method];
    const value = queue !== undefined && queue.length > 0 ? queue.shift() : getDefault();
    return value instanceof Error ? Promise.reject(value) : Promise.resolve(value as never);
  };
  const message = (channel: unknown, body: unknown = { content: 'what the root said', embeds: [] }): unknown => {
    next += 1;
    return { ...(body as object), id: String(next), channel_id: channel };
  };
  const api: DiscordApi = {
    createMessage: (...args) => respond('createMessage', args, () => message(args[0], args[1])),
    editMessage: (...args) => respond('editMessage', args, () => message(args[0], args[2])),
    getMessage: (...args) => respond('getMessage', args, () => message(args[0])),
    startThread: (...args) => respond('startThread', args, () => undefined),
    unarchive: (...args) => respond('unarchive', args, () => undefined),
    openDirect: (...args) => respond('openDirect', args, () => ({ id: `dm-${args[0]}`, type: 1 })),
    getChannel: (...args) => respond('getChannel', args, () => ({ id: args[0], type: 0, guild_id: '900' })),
    me: () => respond('me', [], () => ({ id: '1', username: 'lockstep' })),
    application: () => respond('application', [], () => ({ id: '1' })),
    guild: (...args) => respond('guild', args, () => ({ id: args[0], name: 'Ops', owner_id: '5' })),
    member: (...args) => respond('member', args, () => ({ roles: ['77'] })),
    roles: (...args) => respond('roles', args, () => []),
    commands: (...args) => respond('commands', args, () => []),
    deleteCommand: (...args) => respond('deleteCommand', args, () => undefined),
    putCommand: (...args) => respond('putCommand', args, () => undefined),
    close: () => undefined,
  };
  return { api, apiCalls };
}
