/**
 * What can be asked of Discord before anybody types: token, server, each channel's permissions, the registered commands. Each check
 * that fails says what to click. Owns the order; resolves, never rejects.
 */
import { ChannelType, type APIChannel, type APIGuildMember, type APIRole } from 'discord.js';
import type { DoctorCheck } from '../../app/context/deps.ts';
import type { Api } from './api.ts';
import { codeOf, failureOf, statusOf } from './errors.ts';
import { inviteUrl, mayMentionAll, missingPermissions } from './permissions.ts';
import { CODES } from './refusals.ts';
import { NO_SERVER, TOKEN_REFUSED } from '../../messages/discord/refusals.ts';
import type { CommandJson } from './registration.ts';
import { differingCommands } from './sync.ts';
import { findOurs } from './duplicate-commands.ts';
import { twinsNext, DISCORD_DOCTOR } from '../../messages/discord/doctor.ts';

export interface CheckDeps {
  readonly api: Api;
  readonly guildId: string | null;
  readonly channels: readonly ConfiguredChannel[];
  readonly commands: readonly CommandJson[];
}

export interface ConfiguredChannel {
  readonly cluster: string;
  readonly channel: string;
  /** Principals that cards mention there, as the configuration names them. */
  readonly mentioned?: readonly string[];
}

type State = DoctorCheck['state'];

/** Where cards and their threads can stand: those of messages, and of announcements. */
const CARD_TYPES: readonly ChannelType[] = [ChannelType.GuildText, ChannelType.GuildAnnouncement];

interface Bot {
  readonly userId: string;
  readonly applicationId: string;
}

export async function checkDiscord(deps: CheckDeps): Promise<readonly DoctorCheck[]> {
  try {
    const [me, application] = await Promise.all([deps.api.me(), deps.api.application()]);
    const bot = { userId: me.id, applicationId: application.id };
    const guilds = new Guilds(deps.api, bot);
    const [guild, channels, commands] = await Promise.all([
      checkGuild(deps, bot),
      Promise.all(deps.channels.map((each) => checkChannel(deps, bot, guilds, each))),
      checkCommands(deps, bot),
    ]);
    return [
      check('discord-token', me.username, 'ok', null),
      check('discord-intents', 'Guilds', 'ok', null),
      ...guild,
      ...channels,
      commands,
      ...(await checkTwins(deps, bot, guilds.ids())),
    ];
  } catch (error) {
    if (statusOf(error) === 401) return [check('discord-token', 'DISCORD_BOT_TOKEN', 'fail', TOKEN_REFUSED)];
    return [check('discord-reachable', 'discord.com', 'fail', sayWhy(error, '-'))];
  }
}

async function checkGuild({ api, guildId, channels }: CheckDeps, bot: Bot): Promise<readonly DoctorCheck[]> {
  if (guildId === null && channels.length === 0) return [check('discord-server', 'none', 'fail', NO_SERVER)];
  if (guildId === null) return [];
  try {
    const guild = await api.guild(guildId);
    return [check('discord-server', guild.name, 'ok', null)];
  } catch (error) {
    const next =
      statusOf(error) === 404 || codeOf(error) === CODES.missingAccess
        ? DISCORD_DOCTOR.notInServer(guildId, inviteUrl(bot.applicationId))
        : sayWhy(error, guildId);
    return [check('discord-server', guildId, 'fail', next)];
  }
}

async function checkChannel(
  { api, guildId }: CheckDeps,
  bot: Bot,
  guilds: Guilds,
  { cluster, channel: id, mentioned = [] }: ConfiguredChannel,
): Promise<DoctorCheck> {
  const target = `${cluster} ${id}`;
  const failed = (next: string): DoctorCheck => check('discord-channel', target, 'fail', next);
  try {
    const channel = await api.getChannel(id);
    const home = guildOf(channel);
    if (home === null) return failed(DISCORD_DOCTOR.noServerChannel(id));
    if (guildId !== null && home !== guildId) return failed(DISCORD_DOCTOR.otherServer(id));
    if (!CARD_TYPES.includes(channel.type)) {
      return failed(DISCORD_DOCTOR.noTextChannel(id));
    }
    const { member, roles, ownerId } = await guilds.find(home);
    const overwrites = 'permission_overwrites' in channel ? (channel.permission_overwrites ?? []) : [];
    const standing = {
      guildId: home,
      userId: bot.userId,
      isOwner: ownerId === bot.userId,
      roleIds: member.roles,
      roles,
      overwrites,
    };
    const missing = missingPermissions(standing);
    if (missing.length === 0) {
      const silent = roles.filter((role) => !role.mentionable && mentioned.includes(`discord:role:${role.id}`));
      if (silent.length === 0 || mayMentionAll(standing)) return check('discord-channel', target, 'ok', null);
      return check(
        'discord-channel',
        target,
        'warn',
        DISCORD_DOCTOR.notMentionable(silent.map(({ name }) => name).join(', ')),
      );
    }
    const name = 'name' in channel && channel.name !== null && channel.name !== undefined ? `#${channel.name}` : id;
    return failed(DISCORD_DOCTOR.allow(name, missing.join(', ')));
  } catch (error) {
    if (codeOf(error) === CODES.unknownChannel) {
      return failed(DISCORD_DOCTOR.noChannel(id));
    }
    if (codeOf(error) === CODES.missingAccess) {
      return failed(DISCORD_DOCTOR.hiddenChannel(id, inviteUrl(bot.applicationId)));
    }
    return failed(sayWhy(error, id));
  }
}

async function checkCommands({ api, guildId, commands }: CheckDeps, bot: Bot): Promise<DoctorCheck> {
  const target = guildId === null ? 'every server' : `server ${guildId}`;
  try {
    const differing = differingCommands(await api.commands(bot.applicationId, guildId), commands);
    if (differing.length === 0) return check('discord-commands', target, 'ok', null);
    return check(
      'discord-commands',
      target,
      'warn',
      DISCORD_DOCTOR.notCurrent(differing.map(({ name }) => name).join(', ')),
    );
  } catch (error) {
    const next =
      codeOf(error) === CODES.missingAccess
        ? DISCORD_DOCTOR.noCommandScope(inviteUrl(bot.applicationId))
        : sayWhy(error, guildId ?? '-');
    return check('discord-commands', target, 'fail', next);
  }
}

/** The same commands for every server and for one are shown twice there. Silent when all is well, or when it can't be seen. */
async function checkTwins(
  { api, guildId, commands }: CheckDeps,
  bot: Bot,
  homes: readonly string[],
): Promise<readonly DoctorCheck[]> {
  const ours = async (scope: string | null): Promise<readonly string[]> => {
    const found = await findOurs(api, bot.applicationId, scope, commands).catch(() => []);
    return found.map(({ name }) => name);
  };
  const everywhere = await ours(null);
  if (everywhere.length === 0) return [];
  const servers = guildId === null ? homes : [guildId];
  const checks = await Promise.all(
    servers.map(async (server) => {
      const names = (await ours(server)).filter((name) => everywhere.includes(name));
      if (names.length === 0) return [];
      return [check('discord-commands-twice', `server ${server}`, 'warn', twinsNext(names, server, guildId))];
    }),
  );
  return checks.flat();
}

interface GuildFacts {
  readonly ownerId: string;
  readonly member: APIGuildMember;
  readonly roles: readonly APIRole[];
}

/** Each server is asked once, however many channels it has. */
class Guilds {
  readonly #known = new Map<string, Promise<GuildFacts>>();
  readonly #api: Api;
  readonly #bot: Bot;

  constructor(api: Api, bot: Bot) {
    this.#api = api;
    this.#bot = bot;
  }

  find(id: string): Promise<GuildFacts> {
    const facts = this.#known.get(id) ?? this.#ask(id);
    this.#known.set(id, facts);
    return facts;
  }

  ids(): readonly string[] {
    return [...this.#known.keys()];
  }

  async #ask(id: string): Promise<GuildFacts> {
    const [guild, member, roles] = await Promise.all([
      this.#api.guild(id),
      this.#api.member(id, this.#bot.userId),
      this.#api.roles(id),
    ]);
    return { ownerId: guild.owner_id, member, roles };
  }
}

function guildOf(channel: APIChannel): string | null {
  return 'guild_id' in channel ? (channel.guild_id ?? null) : null;
}

function sayWhy(error: unknown, channel: string): string {
  return failureOf(error, { what: 'post', channel, thread: null }).reason;
}

function check(id: string, target: string, state: State, next: string | null): DoctorCheck {
  return { id, target, state, next };
}
