/**
 * Decides which Discord servers may send commands, and resolves a thread to its parent channel using the gateway cache
 * or the REST API. Commands from an unrelated server that has added the bot are rejected.
 */
import type { Client } from 'discord.js';
import type { DiscordApi } from './api.ts';
import type { ConfiguredChannel } from './doctor.ts';
import type { ChannelLocation } from './people.ts';

interface ChannelResolverDeps {
  readonly api: Pick<DiscordApi, 'getChannel'>;
  readonly guildId: string | null;
  readonly channels: readonly ConfiguredChannel[];
}

export interface ChannelResolver {
  readonly attach: (client: Pick<Client, 'channels'>) => void;
  readonly acceptsGuild: (guildId: string) => boolean;
  /** Looks up the parent of a channel. If the lookup fails, the channel is marked as unknown. */
  readonly resolveChannel: (channelId: string) => Promise<ChannelLocation>;
}

/**
 * Channel types of announcement, public and private threads:
 * https://discord.com/developers/docs/resources/channel#channel-object-channel-types
 */
const THREAD_TYPES: readonly number[] = [10, 11, 12];

export function createChannelResolver(deps: ChannelResolverDeps): ChannelResolver {
  const { api, guildId } = deps;
  let gatewayClient: Pick<Client, 'channels'> | null = null;
  return {
    attach(client) {
      gatewayClient = client;
    },
    acceptsGuild(id) {
      if (guildId !== null) return id === guildId;
      const guildIds = deps.channels.map(({ channel }) => {
        const cached = gatewayClient?.channels.cache.get(channel);
        return cached !== undefined && 'guildId' in cached ? cached.guildId : null;
      });
      return guildIds.includes(id);
    },
    async resolveChannel(id) {
      const cached = gatewayClient?.channels.cache.get(id);
      if (cached !== undefined) return { id, parentId: cached.isThread() ? cached.parentId : null };
      try {
        const channel = await api.getChannel(id);
        const parent = THREAD_TYPES.includes(channel.type) && 'parent_id' in channel ? channel.parent_id : null;
        return { id, parentId: parent ?? null };
      } catch {
        return { id, parentId: null, isUnknown: true };
      }
    },
  };
}
