/**
 * The `chat.*` methods of the Web API. Sources: docs.slack.dev/reference/methods/chat.postMessage, chat.update,
 * chat.postEphemeral, chat.delete and chat.getPermalink (arguments and error codes), and `Chat*Response` in
 * `@slack/web-api` (response shapes).
 */
import { asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { checkMessage } from './check-message.ts';
import { errorResponse } from './method.ts';
import type { Method, MethodContext } from './method.ts';
import { BOT, addMessage, updateMessage, serializeSlackMessage, findMessage, openDirectChannel } from './world.ts';
import type { World } from './world.ts';

function findChannelError(world: World, channelId: string): string | undefined {
  const channel = world.channels.get(channelId);
  if (channel === undefined) return 'channel_not_found';
  if (channel.archived) return 'is_archived';
  if (!channel.members.has(BOT.user) && !world.scopes.has('chat:write.public')) return 'not_in_channel';
  return undefined;
}

/** Records every issue with the message as a violation. Returns an error response if Slack would reject the message. */
function validateMessage(context: MethodContext): Json | undefined {
  const issues = checkMessage(context.args, context.world.policy);
  for (const { kind, detail } of issues) context.world.violate(kind, context.method, detail);
  const fatal = issues.filter((issue) => issue.error !== null);
  const error = fatal[0]?.error;
  if (error === undefined || error === null) return undefined;
  return errorResponse(
    error,
    fatal.map((issue) => issue.detail),
  );
}

function listBlocks(args: Json): readonly Json[] {
  return asList(args['blocks']).map(asJson);
}

function findThreadError(world: World, channel: string, thread: string): string | undefined {
  if (thread === '') return undefined;
  const root = findMessage(world, channel, thread);
  if (root === undefined) return 'thread_not_found';
  if (root.thread !== null) return 'invalid_thread_ts';
  return root.locked === true ? 'restricted_action_thread_locked' : undefined;
}

/**
 * If the thread's root message was deleted, Slack posts to the channel instead and returns `ok` without `thread_ts`
 * (slack-go/slack#1571).
 */
function resolveThread(world: World, channel: string, thread: string): string | null {
  return thread === '' || findMessage(world, channel, thread)?.deleted === true ? null : thread;
}

/** From Slack's documentation: "Ephemeral messages in threads are only shown if there is already an active thread." */
function isActiveThread(world: World, channel: string, thread: string): boolean {
  return world.messages.some((one) => one.channel === channel && one.thread === thread && one.ephemeralTo === null);
}

/**
 * A user id resolves to the direct message channel with that user: docs.slack.dev/reference/methods/chat.postMessage.
 */
function resolveChannel(world: World, target: string): string {
  return world.users.has(target) ? openDirectChannel(world, target).id : target;
}

/**
 * `client_msg_id` is undocumented. That a repeated id returns the existing message is inferred from the errors
 * `duplicate_message_not_found` and `duplicate_channel_not_found`.
 */
function postMessage(context: MethodContext): Json {
  const { world, args } = context;
  const channel = resolveChannel(world, asText(args['channel']));
  const thread = asText(args['thread_ts']);
  const refused = findChannelError(world, channel) ?? findThreadError(world, channel, thread);
  if (refused !== undefined) return errorResponse(refused);
  const rejection = validateMessage(context);
  if (rejection !== undefined) return rejection;
  const clientId = asText(args['client_msg_id']);
  const existing = clientId === '' ? undefined : world.messages.find((one) => one.clientId === clientId);
  if (existing?.deleted === true) return errorResponse('duplicate_message_not_found');
  if (existing !== undefined) return { ok: true, channel, ts: existing.ts, message: serializeSlackMessage(existing) };
  const rateLimited = context.rate('post', channel);
  if (rateLimited !== undefined) return rateLimited;
  const message = addMessage(world, {
    channel,
    user: BOT.user,
    text: asText(args['text']),
    blocks: listBlocks(args),
    thread: resolveThread(world, channel, thread),
    metadata: asJson(args['metadata']),
    ...(clientId === '' ? {} : { clientId }),
  });
  return { ok: true, channel, ts: message.ts, message: serializeSlackMessage(message) };
}

function postEphemeral(context: MethodContext): Json {
  const { world, args } = context;
  const channel = asText(args['channel']);
  const user = asText(args['user']);
  const refused = findChannelError(world, channel);
  if (refused !== undefined) return errorResponse(refused);
  if (world.channels.get(channel)?.members.has(user) !== true) return errorResponse('user_not_in_channel');
  const rejection = validateMessage(context);
  if (rejection !== undefined) return rejection;
  const thread = asText(args['thread_ts']);
  const isVisible = thread === '' || isActiveThread(world, channel, thread);
  if (!isVisible) world.violate('unseen', context.method, `nobody sees it: there is no thread ${thread}`);
  const message = addMessage(world, {
    channel,
    user: BOT.user,
    text: asText(args['text']),
    blocks: listBlocks(args),
    thread: thread === '' ? null : thread,
    ephemeralTo: isVisible ? user : 'nobody',
  });
  return { ok: true, message_ts: message.ts };
}

function update(context: MethodContext): Json {
  const { world, args } = context;
  const channel = asText(args['channel']);
  const message = findMessage(world, channel, asText(args['ts']));
  if (!world.channels.has(channel)) return errorResponse('channel_not_found');
  if (message === undefined || message.deleted || message.ephemeralTo !== null)
    return errorResponse('message_not_found');
  if (!message.own) return errorResponse('cant_update_message');
  const refused = findChannelError(world, channel);
  // chat.update uses a different error code for archived channels.
  if (refused !== undefined) return errorResponse(refused === 'is_archived' ? 'is_inactive' : refused);
  const rejection = validateMessage(context);
  if (rejection !== undefined) return rejection;
  // Slack removes the blocks if an edit has only text. The fake does too, but records it as a likely mistake.
  if (args['blocks'] === undefined && message.blocks.length > 0) {
    world.violate('blocks', context.method, 'an edit without blocks removes the blocks');
  }
  const rateLimited = context.rate('update', channel);
  if (rateLimited !== undefined) return rateLimited;
  updateMessage(world, message, asText(args['text']), listBlocks(args));
  return { ok: true, channel, ts: message.ts, text: message.text, message: serializeSlackMessage(message) };
}

function remove(context: MethodContext): Json {
  const message = findMessage(context.world, asText(context.args['channel']), asText(context.args['ts']));
  if (message === undefined || message.deleted) return errorResponse('message_not_found');
  if (!message.own) return errorResponse('cant_delete_message');
  message.deleted = true;
  context.world.signal.changed();
  return { ok: true, channel: message.channel, ts: message.ts };
}

function getPermalink({ world, args }: MethodContext): Json {
  const channel = asText(args['channel']);
  if (!world.channels.has(channel)) return errorResponse('channel_not_found');
  const message = findMessage(world, channel, asText(args['message_ts']));
  if (message === undefined || message.deleted) return errorResponse('message_not_found');
  const thread = message.thread === null ? '' : `?thread_ts=${message.thread}&cid=${channel}`;
  const permalink = `https://example.slack.com/archives/${channel}/p${message.ts.replace('.', '')}${thread}`;
  return { ok: true, channel, permalink };
}

export const CHAT_METHODS: Readonly<Record<string, Method>> = {
  'chat.postMessage': { scopes: ['chat:write'], run: postMessage },
  'chat.postEphemeral': { scopes: ['chat:write'], run: postEphemeral },
  'chat.update': { scopes: ['chat:write'], run: update },
  'chat.delete': { scopes: ['chat:write'], run: remove },
  'chat.getPermalink': { scopes: [], run: getPermalink },
};
