/**
 * REST routes for the application, the guild and its users. Sources:
 * docs.discord.com/developers/resources/{application,guild,user}, …/interactions/application-commands (bulk overwrite)
 * and …/events/gateway#get-gateway-bot.
 */
import { asId, asJson } from '../chat/chat-http.ts';
import type { Json, Reply } from '../chat/chat-http.ts';
import { checkCommands } from './check-forms.ts';
import { UNKNOWN_GUILD, UNKNOWN_MEMBER, recordIssues, ok, discordErrorReply } from './route.ts';
import type { Route, RouteContext } from './route.ts';
import { toApiApplication, toApiChannel, toApiGuild, toApiMember, toApiRole, toApiUser } from './shapes.ts';
import type { DiscordChannel } from './types.ts';
import { APP_ID, BOT_ID, GUILD_ID } from './world.ts';
import type { World } from './world.ts';

const ALL_PERMISSIONS = new Set([
  'viewChannel',
  'sendMessages',
  'embedLinks',
  'attachFiles',
  'readMessageHistory',
  'createPublicThreads',
  'sendMessagesInThreads',
] as const);

function listCommands({ world, ids }: RouteContext): Reply {
  if (ids[1] !== undefined && ids[1] !== GUILD_ID) return discordErrorReply(403, 50_001, 'Missing Access');
  return ok(world.commands.get(ids[1] ?? 'global') ?? []);
}

/** Builds an `APIApplicationCommand` from the submitted command by adding ids, a version and defaults. */
function toApiCommand(world: World, scope: string, command: Json): Json {
  const existing = (world.commands.get(scope) ?? []).find((one) => one['name'] === command['name']);
  const guild = scope === 'global' ? {} : { guild_id: scope };
  return {
    type: 1,
    description: '',
    default_member_permissions: null,
    nsfw: false,
    ...command,
    id: existing?.['id'] ?? world.nextId(),
    application_id: APP_ID,
    version: world.nextId(),
    ...guild,
  };
}

function putCommands(context: RouteContext): Reply {
  const { world, ids, route, list } = context;
  const scope = ids[1] ?? 'global';
  if (ids[0] !== APP_ID)
    return discordErrorReply(403, 20_012, 'You are not authorized to perform this action on this application');
  if (scope !== 'global' && scope !== GUILD_ID) return discordErrorReply(403, 50_001, 'Missing Access');
  const commands = list.map(asJson);
  // A bulk overwrite must not omit the Entry Point command of an Activity (serenity#2993).
  if ((world.commands.get(scope) ?? []).some((one) => one['type'] === 4) && !commands.some((one) => one['type'] === 4))
    return discordErrorReply(
      400,
      50_240,
      'You cannot remove this app’s Entry Point command in a bulk update operation',
    );
  const rejection = recordIssues(world, route, checkCommands(commands));
  if (rejection !== undefined) return rejection;
  world.commands.set(
    scope,
    commands.map((command) => toApiCommand(world, scope, command)),
  );
  world.signal.changed();
  return ok(world.commands.get(scope));
}

/**
 * Creates a command, replacing any with the same name and type:
 * docs.discord.com/developers/interactions/application-commands#create-global-application-command
 */
function putCommand({ world, ids, route, body }: RouteContext): Reply {
  const scope = ids[1] ?? 'global';
  if (ids[0] !== APP_ID || (scope !== 'global' && scope !== GUILD_ID))
    return discordErrorReply(403, 50_001, 'Missing Access');
  const rejection = recordIssues(world, route, checkCommands([body]));
  if (rejection !== undefined) return rejection;
  const created = toApiCommand(world, scope, body);
  const others = (world.commands.get(scope) ?? []).filter(
    (one) => one['name'] !== created['name'] || one['type'] !== created['type'],
  );
  world.commands.set(scope, [...others, created]);
  world.signal.changed();
  return ok(created);
}

/** docs.discord.com/developers/interactions/application-commands#delete-global-application-command */
function deleteCommand({ world, ids }: RouteContext): Reply {
  const [application, ...rest] = ids;
  const [command, guild] = rest.toReversed();
  const scope = guild ?? 'global';
  if (application !== APP_ID || (scope !== 'global' && scope !== GUILD_ID))
    return discordErrorReply(403, 50_001, 'Missing Access');
  const existing = world.commands.get(scope) ?? [];
  const remaining = existing.filter((one) => one['id'] !== command);
  if (remaining.length === existing.length) return discordErrorReply(404, 10_063, 'Unknown application command');
  world.commands.set(scope, remaining);
  world.signal.changed();
  return { status: 204 };
}

function inGuild(run: (context: RouteContext) => Reply): (context: RouteContext) => Reply {
  return (context) => (context.ids[0] === GUILD_ID ? run(context) : UNKNOWN_GUILD);
}

function readMember({ world, ids }: RouteContext): Reply {
  const id = ids[1] === '@me' ? BOT_ID : (ids[1] ?? '');
  return world.users.has(id) ? ok(toApiMember(world, id)) : UNKNOWN_MEMBER;
}

function openDirectChannel({ world, body }: RouteContext): Reply {
  const user = asId(body['recipient_id']);
  if (!world.users.has(user)) return discordErrorReply(400, 50_033, 'Invalid Recipient(s)');
  const existing = [...world.channels.values()].find((channel) => channel.type === 1 && channel.members.has(user));
  const channel: DiscordChannel = existing ?? {
    id: world.nextId(),
    name: '',
    type: 1,
    parent: null,
    permissions: new Set(ALL_PERMISSIONS),
    members: new Set([user, BOT_ID]),
    archived: false,
    locked: false,
    archiveMinutes: 1440,
  };
  world.channels.set(channel.id, channel);
  return ok(toApiChannel(world, channel));
}

function readUser({ world, ids }: RouteContext): Reply {
  const id = ids[0] ?? '';
  return world.users.has(id) ? ok(toApiUser(world, id)) : discordErrorReply(404, 10_013, 'Unknown User');
}

export function createAppRoutes(gatewayUrl: () => string): readonly Route[] {
  const session = { total: 1000, remaining: 1000, reset_after: 86_400_000, max_concurrency: 1 };
  const guildChannels = ({ world }: RouteContext): Reply =>
    ok(
      [...world.channels.values()]
        .filter((channel) => channel.type === 0)
        .map((channel) => toApiChannel(world, channel)),
    );
  return [
    {
      method: 'GET',
      path: '/gateway/bot',
      run: () => ok({ url: gatewayUrl(), shards: 1, session_start_limit: session }),
    },
    { method: 'GET', path: '/gateway', open: true, run: () => ok({ url: gatewayUrl() }) },
    { method: 'GET', path: '/users/@me', run: ({ world }) => ok(toApiUser(world, BOT_ID)) },
    {
      method: 'GET',
      path: '/users/@me/guilds',
      run: () => ok([{ id: GUILD_ID, name: 'Operations', owner: false, features: [] }]),
    },
    { method: 'POST', path: '/users/@me/channels', run: openDirectChannel },
    { method: 'GET', path: '/users/:id', run: readUser },
    { method: 'GET', path: '/applications/@me', run: () => ok(toApiApplication()) },
    { method: 'GET', path: '/oauth2/applications/@me', run: () => ok(toApiApplication()) },
    { method: 'GET', path: '/guilds/:id', run: inGuild(({ world }) => ok(toApiGuild(world))) },
    { method: 'GET', path: '/guilds/:id/channels', run: inGuild(guildChannels) },
    {
      method: 'GET',
      path: '/guilds/:id/roles',
      run: inGuild(({ world }) => ok([...world.roles.values()].map(toApiRole))),
    },
    { method: 'GET', path: '/guilds/:id/members/:id', run: inGuild(readMember) },
    { method: 'GET', path: '/applications/:id/commands', run: listCommands },
    { method: 'POST', path: '/applications/:id/commands', run: putCommand },
    { method: 'POST', path: '/applications/:id/guilds/:id/commands', run: putCommand },
    { method: 'PUT', path: '/applications/:id/commands', run: putCommands },
    { method: 'GET', path: '/applications/:id/guilds/:id/commands', run: listCommands },
    { method: 'PUT', path: '/applications/:id/guilds/:id/commands', run: putCommands },
    { method: 'DELETE', path: '/applications/:id/commands/:id', run: deleteCommand },
    { method: 'DELETE', path: '/applications/:id/guilds/:id/commands/:id', run: deleteCommand },
  ];
}
