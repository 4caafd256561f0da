/**
 * Decides where public cards are posted. They go to the cluster's channel on every platform, wherever the request was
 * made, so that every change to a cluster is visible in its channel. Also detects a standalone console, which has no
 * such channels.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { CHATS, type Platform } from '../../domain/common/person.ts';
import type { Address } from '../../ports/chat.ts';
import type { CommandContext } from '../context/command-context.ts';

/**
 * Returns the addresses for a cluster's public card, starting with the requester's platform. If the cluster has no
 * channel on that platform, the address of the request is used.
 */
export function listCardAddresses(
  { deps, address }: Pick<CommandContext, 'deps' | 'address'>,
  { channels }: ClusterConfig,
): readonly [Address, ...Address[]] {
  const channelOn = (platform: Address['platform']): string | null =>
    platform === 'console' ? null : channels[platform];
  const clusterAddress = (platform: Address['platform']): readonly Address[] => {
    const channel = channelOn(platform);
    return channel === null || !deps.chats.has(platform) ? [] : [{ platform, channel, user: null, thread: null }];
  };
  const others = CHATS.filter((platform) => platform !== address.platform).flatMap(clusterAddress);
  return [clusterAddress(address.platform)[0] ?? address, ...others];
}

/** A service without a chat platform also has only the console adapter, but it is not standalone. */
export function isStandaloneConsole(chats: ReadonlyMap<Platform, unknown>): boolean {
  const adapter = chats.get('console');
  const isService = typeof adapter === 'object' && adapter !== null && 'acceptsConsoles' in adapter;
  return chats.size === 1 && chats.has('console') && !isService;
}
