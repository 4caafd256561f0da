/**
 * `doctor` checks for Discord: the token, the server, the bot's permissions in each channel and the registered
 * commands. Each failed check explains how to fix the problem. Never rejects.
 */
import { ChannelType, type APIChannel, type APIGuildMember, type APIRole } from 'discord.js';
import type { DoctorCheck } from '../../app/context/deps.ts';
import { checkChannels } from '../chat-common/check-channels.ts';
import type { DiscordApi } from './api.ts';
import { getErrorCode, toDeliveryFailure, getHttpStatus } from './errors.ts';
import { DISCORD_DOCTOR, formatDuplicateCommandsHint, NO_SERVER, TOKEN_REFUSED } from './messages.ts';
import { buildInviteUrl, canMentionAllRoles, listMissingPermissions } from './permissions.ts';
import { ERROR_CODES } from './error-codes.ts';
import type { CommandJson } from './registration.ts';
import { listOutdatedCommands, fetchOwnCommands } from './command-sync.ts';

export interface CheckDeps {
  readonly api: DiscordApi;
  readonly guildId: string | null;
  readonly channels: readonly ConfiguredChannel[];
  readonly commands: readonly CommandJson[];
}

export interface ConfiguredChannel {
  readonly cluster: string;
  readonly channel: string;
  /** Users and roles that cards mention in this channel, as written in the configuration. */
  readonly mentioned?: readonly string[];
}

type CheckState = DoctorCheck['state'];

/** Channel types that support cards and their threads: text and announcement channels. */
const SUPPORTED_CHANNEL_TYPES: readonly ChannelType[] = [ChannelType.GuildText, ChannelType.GuildAnnouncement];

interface BotIdentity {
  readonly userId: string;
  readonly applicationId: string;
}

export async function checkDiscord(deps: CheckDeps): Promise<readonly DoctorCheck[]> {
  try {
    const [me, application] = await Promise.all([deps.api.me(), deps.api.application()]);
    const bot = { userId: me.id, applicationId: application.id };
    const guilds: GuildCache = new Map();
    const [guild, channels, commands] = await Promise.all([
      checkGuild(deps, bot),
      checkChannels(deps.channels, async (each) => ({
        ...(await checkChannel(deps, bot, guilds, each)),
        clusters: [each.cluster],
      })),
      checkCommands(deps, bot),
    ]);
    return [
      buildCheck('discord-token', me.username, 'ok', null),
      buildCheck('discord-intents', 'Guilds', 'ok', null),
      ...guild,
      ...channels,
      commands,
      ...(await checkDuplicateCommands(deps, bot, [...guilds.keys()])),
    ];
  } catch (error) {
    if (getHttpStatus(error) === 401) return [buildCheck('discord-token', 'DISCORD_BOT_TOKEN', 'fail', TOKEN_REFUSED)];
    return [buildCheck('discord-reachable', 'discord.com', 'fail', formatErrorReason(error, '-'))];
  }
}

async function checkGuild({ api, guildId, channels }: CheckDeps, bot: BotIdentity): Promise<readonly DoctorCheck[]> {
  if (guildId === null && channels.length === 0) return [buildCheck('discord-server', 'none', 'fail', NO_SERVER)];
  if (guildId === null) return [];
  try {
    const guild = await api.guild(guildId);
    return [buildCheck('discord-server', guild.name, 'ok', null)];
  } catch (error) {
    const next =
      getHttpStatus(error) === 404 || getErrorCode(error) === ERROR_CODES.missingAccess
        ? `The bot is not in server ${guildId}. Open ${buildInviteUrl(bot.applicationId)} and select that server, or correct DISCORD_GUILD_ID.`
        : formatErrorReason(error, guildId);
    return [buildCheck('discord-server', guildId, 'fail', next)];
  }
}

async function checkChannel(
  { api, guildId }: CheckDeps,
  bot: BotIdentity,
  guilds: GuildCache,
  { cluster, channel: id, mentioned = [] }: ConfiguredChannel,
): Promise<DoctorCheck> {
  const target = `${cluster} ${id}`;
  const failed = (next: string): DoctorCheck => buildCheck('discord-channel', target, 'fail', next);
  try {
    const channel = await api.getChannel(id);
    const channelGuildId = getGuildId(channel);
    if (channelGuildId === null)
      return failed(`${id} is not a server channel. Set channels.discord to the ID of a text channel.`);
    if (guildId !== null && channelGuildId !== guildId)
      return failed(`Channel ${id} is not in the server set in DISCORD_GUILD_ID.`);
    if (!SUPPORTED_CHANNEL_TYPES.includes(channel.type)) {
      return failed(
        `${id} is not a text channel, so cards cannot be posted there. Set channels.discord to the ID of a text channel.`,
      );
    }
    const details = guilds.get(channelGuildId) ?? fetchGuildDetails(api, channelGuildId, bot);
    guilds.set(channelGuildId, details);
    const { member, roles, ownerId } = await details;
    const overwrites = 'permission_overwrites' in channel ? (channel.permission_overwrites ?? []) : [];
    const permissionContext = {
      guildId: channelGuildId,
      userId: bot.userId,
      isOwner: ownerId === bot.userId,
      roleIds: member.roles,
      roles,
      overwrites,
    };
    const missing = listMissingPermissions(permissionContext);
    if (missing.length === 0) {
      const unmentionable = roles.filter((role) => !role.mentionable && mentioned.includes(`discord:role:${role.id}`));
      if (unmentionable.length === 0 || canMentionAllRoles(permissionContext))
        return buildCheck('discord-channel', target, 'ok', null);
      return buildCheck(
        'discord-channel',
        target,
        'warn',
        DISCORD_DOCTOR.notMentionable(unmentionable.map(({ name }) => name).join(', ')),
      );
    }
    const name = 'name' in channel && channel.name !== null && channel.name !== undefined ? `#${channel.name}` : id;
    return failed(
      `In ${name}, open "Edit Channel" > "Permissions", select the bot's role and allow ${missing.join(', ')}.`,
    );
  } catch (error) {
    if (getErrorCode(error) === ERROR_CODES.unknownChannel) {
      return failed(
        `Channel ${id} was not found. Right-click the channel, select "Copy Channel ID" and correct channels.discord.`,
      );
    }
    if (getErrorCode(error) === ERROR_CODES.missingAccess) {
      return failed(
        `The bot cannot view channel ${id}. Under "Edit Channel" > "Permissions", add the bot's role and allow View Channel, or invite the bot: ${buildInviteUrl(bot.applicationId)}`,
      );
    }
    return failed(formatErrorReason(error, id));
  }
}

async function checkCommands({ api, guildId, commands }: CheckDeps, bot: BotIdentity): Promise<DoctorCheck> {
  const target = guildId === null ? 'every server' : `server ${guildId}`;
  try {
    const differing = listOutdatedCommands(await api.commands(bot.applicationId, guildId), commands);
    if (differing.length === 0) return buildCheck('discord-commands', target, 'ok', null);
    return buildCheck(
      'discord-commands',
      target,
      'warn',
      DISCORD_DOCTOR.outdatedCommands(differing.map(({ name }) => name).join(', ')),
    );
  } catch (error) {
    const next =
      getErrorCode(error) === ERROR_CODES.missingAccess
        ? `Registering commands requires the scope applications.commands. To grant it, open ${buildInviteUrl(bot.applicationId)}`
        : formatErrorReason(error, guildId ?? '-');
    return buildCheck('discord-commands', target, 'fail', next);
  }
}

/**
 * Warns about commands that are registered both globally and in a server, where users see them twice. Reports nothing
 * if there are no duplicates or the commands cannot be listed.
 */
async function checkDuplicateCommands(
  { api, guildId, commands }: CheckDeps,
  bot: BotIdentity,
  channelGuildIds: readonly string[],
): Promise<readonly DoctorCheck[]> {
  const listOwnNames = async (scope: string | null): Promise<readonly string[]> => {
    const found = await fetchOwnCommands(api, bot.applicationId, scope, commands).catch(() => []);
    return found.map(({ name }) => name);
  };
  const globalNames = await listOwnNames(null);
  if (globalNames.length === 0) return [];
  const servers = guildId === null ? channelGuildIds : [guildId];
  const checks = await Promise.all(
    servers.map(async (server) => {
      const names = (await listOwnNames(server)).filter((name) => globalNames.includes(name));
      if (names.length === 0) return [];
      return [
        buildCheck(
          'discord-commands-twice',
          `server ${server}`,
          'warn',
          formatDuplicateCommandsHint(names, server, guildId),
        ),
      ];
    }),
  );
  return checks.flat();
}

interface GuildDetails {
  readonly ownerId: string;
  readonly member: APIGuildMember;
  readonly roles: readonly APIRole[];
}

/** The details of each server are fetched once, regardless of how many of its channels are checked. */
type GuildCache = Map<string, Promise<GuildDetails>>;

async function fetchGuildDetails(api: DiscordApi, id: string, bot: BotIdentity): Promise<GuildDetails> {
  const [guild, member, roles] = await Promise.all([api.guild(id), api.member(id, bot.userId), api.roles(id)]);
  return { ownerId: guild.owner_id, member, roles };
}

function getGuildId(channel: APIChannel): string | null {
  return 'guild_id' in channel ? (channel.guild_id ?? null) : null;
}

function formatErrorReason(error: unknown, channel: string): string {
  return toDeliveryFailure(error, { what: 'post', channel, thread: null }).reason;
}

function buildCheck(id: string, target: string, state: CheckState, next: string | null): DoctorCheck {
  return { id, target, state, next };
}
