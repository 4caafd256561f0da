/**
 * The channel permissions that Lockstep requires, and the calculation of the bot's effective permissions
 * (https://discord.com/developers/docs/topics/permissions#permission-overwrites). The bot's invite link and `lockstep
 * doctor` use the same list.
 */
import { PermissionFlagsBits } from 'discord.js';

/** Required permissions, with the names shown in Discord's settings. */
export const REQUIRED_PERMISSIONS = [
  { flag: PermissionFlagsBits.ViewChannel, name: 'View Channel' },
  { flag: PermissionFlagsBits.SendMessages, name: 'Send Messages' },
  { flag: PermissionFlagsBits.CreatePublicThreads, name: 'Create Public Threads' },
  { flag: PermissionFlagsBits.SendMessagesInThreads, name: 'Send Messages in Threads' },
  { flag: PermissionFlagsBits.EmbedLinks, name: 'Embed Links' },
  { flag: PermissionFlagsBits.AttachFiles, name: 'Attach Files' },
  { flag: PermissionFlagsBits.ReadMessageHistory, name: 'Read Message History' },
] as const;

/** Builds the URL that adds the bot to a server with exactly the required permissions. */
export function buildInviteUrl(applicationId: string): string {
  const permissions = REQUIRED_PERMISSIONS.reduce((sum, { flag }) => sum | flag, 0n);
  const query = new URLSearchParams({
    client_id: applicationId,
    permissions: permissions.toString(),
    scope: 'bot applications.commands',
  });
  return `https://discord.com/oauth2/authorize?${query.toString()}`;
}

interface Overwrite {
  readonly id: string;
  readonly allow: string;
  readonly deny: string;
}

export interface PermissionContext {
  readonly guildId: string;
  readonly userId: string;
  readonly isOwner: boolean;
  /** IDs of the roles assigned to the bot. */
  readonly roleIds: readonly string[];
  readonly roles: readonly { readonly id: string; readonly permissions: string }[];
  readonly overwrites: readonly Overwrite[];
}

/** Lists the names of the required permissions that the bot lacks in a channel. */
export function listMissingPermissions(context: PermissionContext): readonly string[] {
  const granted = computePermissions(context);
  return REQUIRED_PERMISSIONS.filter(({ flag }) => (granted & flag) !== flag).map(({ name }) => name);
}

/** Whether the bot can notify roles that are not marked as mentionable. */
export function canMentionAllRoles(context: PermissionContext): boolean {
  return (
    (computePermissions(context) & (PermissionFlagsBits.MentionEveryone | PermissionFlagsBits.Administrator)) !== 0n
  );
}

/**
 * Computes the bot's permissions in a channel: server roles first, then the channel overwrites for @everyone, for the
 * bot's roles and for the bot itself.
 */
function computePermissions({ guildId, userId, isOwner, roleIds, roles, overwrites }: PermissionContext): bigint {
  const all = REQUIRED_PERMISSIONS.reduce((sum, { flag }) => sum | flag, PermissionFlagsBits.Administrator);
  const botRoleIds = new Set([guildId, ...roleIds]);
  let granted = roles.filter(({ id }) => botRoleIds.has(id)).reduce((sum, role) => sum | BigInt(role.permissions), 0n);
  if (isOwner || (granted & PermissionFlagsBits.Administrator) !== 0n) return all;
  const apply = (rules: readonly Overwrite[]): void => {
    const deny = rules.reduce((sum, rule) => sum | BigInt(rule.deny), 0n);
    const allow = rules.reduce((sum, rule) => sum | BigInt(rule.allow), 0n);
    granted = (granted & ~deny) | allow;
  };
  apply(overwrites.filter(({ id }) => id === guildId));
  apply(overwrites.filter(({ id }) => id !== guildId && roleIds.includes(id)));
  apply(overwrites.filter(({ id }) => id === userId));
  // Without View Channel, no other permission applies.
  return (granted & PermissionFlagsBits.ViewChannel) === 0n ? 0n : granted;
}
