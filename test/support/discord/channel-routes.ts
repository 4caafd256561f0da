/**
 * REST routes for channels, messages and threads. Sources: docs.discord.com/developers/resources/{channel,message}
 * (routes, permissions, `enforce_nonce`) and …/topics/threads (archiving and locking).
 *
 * Creating or updating a message in a locked thread requires MANAGE_THREADS, which the bot does not have. Unlike
 * Discord, the fake also rejects posts to an archived thread.
 */
import { asId, asText } from '../chat/chat-http.ts';
import type { Reply } from '../chat/chat-http.ts';
import { discordTextLength } from './check-message.ts';
import { LIMITS } from './limits.ts';
import { updateFromPayload, createFromPayload } from './message-body.ts';
import {
  ARCHIVED,
  FOREIGN_MESSAGE,
  HAS_THREAD,
  LOCKED,
  MISSING_ACCESS,
  MISSING_PERMISSIONS,
  NO_CONTENT,
  UNKNOWN_CHANNEL,
  UNKNOWN_MESSAGE,
  recordIssues,
  ok,
  discordErrorReply,
} from './route.ts';
import type { Route, RouteContext } from './route.ts';
import { toApiChannel, toApiMessage } from './shapes.ts';
import type { DiscordChannel, DiscordMessage } from './types.ts';
import { BOT_ID, findMessage, botHasPermission } from './world.ts';
import type { World } from './world.ts';

/**
 * The response to a post in a forum, media, stage or category channel. Voice channels are rejected too, although they
 * have a text chat.
 */
const WRONG_CHANNEL_TYPE = discordErrorReply(400, 50_024, 'Cannot execute action on this channel type');

type Lookup<T> = { readonly found: T } | { readonly refused: Reply };

function lookUpChannel(world: World, id: string | undefined): Lookup<DiscordChannel> {
  const channel = world.channels.get(id ?? '');
  if (channel === undefined) return { refused: UNKNOWN_CHANNEL };
  return botHasPermission(world, channel, 'viewChannel') ? { found: channel } : { refused: MISSING_ACCESS };
}

function lookUpMessage({ world, ids }: RouteContext): Lookup<{ channel: DiscordChannel; message: DiscordMessage }> {
  const channel = lookUpChannel(world, ids[0]);
  if ('refused' in channel) return channel;
  const message = findMessage(world, ids[0] ?? '', ids[1] ?? '');
  if (message === undefined || message.ephemeralTo !== null) return { refused: UNKNOWN_MESSAGE };
  return { found: { channel: channel.found, message } };
}

/** Returns error 50013 if the bot lacks a permission that the payload requires. */
function checkSendPermissions(context: RouteContext, channel: DiscordChannel): Reply | undefined {
  const { world, body, parts } = context;
  const send = channel.type === 11 ? 'sendMessagesInThreads' : 'sendMessages';
  if (!botHasPermission(world, channel, send)) return MISSING_PERMISSIONS;
  if (Array.isArray(body['embeds']) && body['embeds'].length > 0 && !botHasPermission(world, channel, 'embedLinks'))
    return MISSING_PERMISSIONS;
  if (parts.some((part) => part.field.startsWith('files[')) && !botHasPermission(world, channel, 'attachFiles'))
    return MISSING_PERMISSIONS;
  return undefined;
}

/**
 * Finds the bot's earlier message with the same nonce. With `enforce_nonce`, Discord returns that message instead of
 * creating a duplicate.
 */
function findDuplicate(context: RouteContext, channel: string): DiscordMessage | undefined {
  const { nonce } = context.body;
  if (context.body['enforce_nonce'] !== true || nonce === undefined || nonce === null) return undefined;
  return context.world.messages.find((one) => one.own && one.channel === channel && one.nonce === asId(nonce));
}

function createMessage(context: RouteContext): Reply {
  const { world } = context;
  const lookup = lookUpChannel(world, context.ids[0]);
  if ('refused' in lookup) return lookup.refused;
  const channel = lookup.found;
  if (![0, 1, 5, 11].includes(channel.type)) return WRONG_CHANNEL_TYPE;
  const missing = checkSendPermissions(context, channel);
  if (missing !== undefined) return missing;
  if (channel.locked) return LOCKED;
  if (channel.archived) return ARCHIVED;
  const duplicate = findDuplicate(context, channel.id);
  if (duplicate !== undefined) return ok(toApiMessage(world, duplicate));
  const created = createFromPayload(context, { channel: channel.id, ephemeralTo: null });
  if ('refused' in created) return created.refused;
  const shape = toApiMessage(world, created.message);
  world.dispatch('MESSAGE_CREATE', shape);
  return ok(shape);
}

function editMessage(context: RouteContext): Reply {
  const lookup = lookUpMessage(context);
  if ('refused' in lookup) return lookup.refused;
  const { channel, message } = lookup.found;
  if (!message.own) return FOREIGN_MESSAGE;
  if (channel.locked) return LOCKED;
  if (channel.archived) return ARCHIVED;
  const refused = updateFromPayload(context, message);
  if (refused !== undefined) return refused;
  const shape = toApiMessage(context.world, message);
  context.world.dispatch('MESSAGE_UPDATE', shape);
  return ok(shape);
}

function deleteMessage(context: RouteContext): Reply {
  const lookup = lookUpMessage(context);
  if ('refused' in lookup) return lookup.refused;
  lookup.found.message.deleted = true;
  context.world.signal.changed();
  return NO_CONTENT;
}

function readMessage(context: RouteContext): Reply {
  const lookup = lookUpMessage(context);
  if ('refused' in lookup) return lookup.refused;
  if (!botHasPermission(context.world, lookup.found.channel, 'readMessageHistory')) return MISSING_ACCESS;
  return ok(toApiMessage(context.world, lookup.found.message));
}

function listMessages({ world, ids }: RouteContext): Reply {
  const lookup = lookUpChannel(world, ids[0]);
  if ('refused' in lookup) return lookup.refused;
  if (!botHasPermission(world, lookup.found, 'readMessageHistory')) return ok([]);
  const visible = world.messages.filter((one) => one.channel === ids[0] && !one.deleted && one.ephemeralTo === null);
  return ok(
    visible
      .toReversed()
      .slice(0, 50)
      .map((message) => toApiMessage(world, message)),
  );
}

function findThreadProblem(context: RouteContext): Reply | undefined {
  const { body, world, route } = context;
  const issues: { kind: 'message'; at: string; detail: string; fatal: boolean }[] = [];
  const report = (at: string, detail: string): number => issues.push({ kind: 'message', at, detail, fatal: true });
  const { name, auto_archive_duration: minutes } = body;
  const length = discordTextLength(name);
  if (name !== undefined && (length < 1 || length > LIMITS.threadName)) report('name', `${length} characters`);
  const allowedMinutes: readonly unknown[] = LIMITS.archiveMinutes;
  if (minutes !== undefined && minutes !== null && !allowedMinutes.includes(minutes))
    report('auto_archive_duration', asId(minutes));
  return recordIssues(world, route, issues);
}

function createThread(context: RouteContext): Reply {
  const { world, ids, body } = context;
  const lookup = lookUpChannel(world, ids[0]);
  if ('refused' in lookup) return lookup.refused;
  if (!botHasPermission(world, lookup.found, 'createPublicThreads')) return MISSING_PERMISSIONS;
  const root = ids[1] === undefined ? undefined : findMessage(world, lookup.found.id, ids[1]);
  if (ids[1] !== undefined && root === undefined) return UNKNOWN_MESSAGE;
  if (root?.thread !== undefined && root.thread !== null) return HAS_THREAD;
  const rejection = findThreadProblem(context);
  if (rejection !== undefined) return rejection;
  const thread: DiscordChannel = {
    id: root?.id ?? world.nextId(),
    name: asText(body['name']),
    type: 11,
    parent: lookup.found.id,
    permissions: lookup.found.permissions,
    members: new Set([BOT_ID]),
    archived: false,
    locked: false,
    archiveMinutes: Number(body['auto_archive_duration'] ?? 1440),
  };
  world.channels.set(thread.id, thread);
  if (root !== undefined) root.thread = thread.id;
  world.signal.changed();
  const shape = toApiChannel(world, thread);
  world.dispatch('THREAD_CREATE', { ...shape, newly_created: true });
  return { status: 201, body: shape };
}

function patchChannel(context: RouteContext): Reply {
  const { world, ids, body } = context;
  const lookup = lookUpChannel(world, ids[0]);
  if ('refused' in lookup) return lookup.refused;
  const channel = lookup.found;
  if (channel.type !== 11) return MISSING_PERMISSIONS;
  if (!botHasPermission(world, channel, 'sendMessagesInThreads')) return MISSING_PERMISSIONS;
  if (channel.archived && body['archived'] !== false) return ARCHIVED;
  // Unarchiving a locked thread requires MANAGE_THREADS, which the bot does not have.
  if (channel.locked) return MISSING_PERMISSIONS;
  const rejection = findThreadProblem(context);
  if (rejection !== undefined) return rejection;
  if (typeof body['archived'] === 'boolean') channel.archived = body['archived'];
  if (typeof body['auto_archive_duration'] === 'number') channel.archiveMinutes = body['auto_archive_duration'];
  world.signal.changed();
  const shape = toApiChannel(world, channel);
  world.dispatch('THREAD_UPDATE', shape);
  return ok(shape);
}

function addThreadMember({ world, ids }: RouteContext): Reply {
  const lookup = lookUpChannel(world, ids[0]);
  if ('refused' in lookup) return lookup.refused;
  if (lookup.found.archived) return ARCHIVED;
  lookup.found.members.add(ids[1] === undefined || ids[1] === '@me' ? BOT_ID : ids[1]);
  return NO_CONTENT;
}

function readChannel({ world, ids }: RouteContext): Reply {
  const lookup = lookUpChannel(world, ids[0]);
  return 'refused' in lookup ? lookup.refused : ok(toApiChannel(world, lookup.found));
}

export const CHANNEL_ROUTES: readonly Route[] = [
  { method: 'GET', path: '/channels/:id', run: readChannel },
  { method: 'PATCH', path: '/channels/:id', run: patchChannel },
  { method: 'GET', path: '/channels/:id/messages', run: listMessages },
  { method: 'POST', path: '/channels/:id/messages', run: createMessage },
  { method: 'GET', path: '/channels/:id/messages/:id', run: readMessage },
  { method: 'PATCH', path: '/channels/:id/messages/:id', run: editMessage },
  { method: 'DELETE', path: '/channels/:id/messages/:id', run: deleteMessage },
  { method: 'POST', path: '/channels/:id/messages/:id/threads', run: createThread },
  { method: 'POST', path: '/channels/:id/threads', run: createThread },
  { method: 'PUT', path: '/channels/:id/thread-members/:id', run: addThreadMember },
  { method: 'POST', path: '/channels/:id/typing', run: () => NO_CONTENT },
];
