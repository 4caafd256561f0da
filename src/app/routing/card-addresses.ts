/**
 * Decides where public cards are posted. They go to the cluster's channel on every platform, wherever the request was
 * made, so that every change to a cluster is visible in its channel. Also detects a standalone console, which has no
 * such channels.
 */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { CHATS, type Platform } from '../../domain/common/person.ts';
import type { Address } from '../../ports/chat.ts';
import type { CommandContext } from '../context/command-context.ts';

/** Takes the cards of a cluster that has no channel. */
export const CONSOLE_ADDRESS: Address = { platform: 'console', channel: 'console', user: null, thread: null };

/**
 * Returns the addresses for a cluster's public card, starting with the requester's platform. If the cluster has no
 * channel on that platform, only a console gets the card where it asked.
 */
export function listCardAddresses(
  { deps, address }: Pick<CommandContext, 'deps' | 'address'>,
  cluster: ClusterConfig,
): readonly [Address, ...Address[]] {
  const channels = listChannelAddresses(deps.chats, cluster);
  const own = channels.find(({ platform }) => platform === address.platform);
  const first = own ?? (address.platform === 'console' ? address : (channels[0] ?? CONSOLE_ADDRESS));
  return [first, ...channels.filter((channel) => channel !== first)];
}

/** Returns the cluster's channel on each chat platform that is in use. */
export function listChannelAddresses(
  chats: ReadonlyMap<Platform, unknown>,
  { channels }: ClusterConfig,
): readonly Address[] {
  return CHATS.flatMap((platform) => {
    const channel = channels[platform];
    return channel === null || !chats.has(platform) ? [] : [{ platform, channel, user: null, thread: null }];
  });
}

/** A service without a chat platform also has only the console adapter, but it is not standalone. */
export function isStandaloneConsole(chats: ReadonlyMap<Platform, unknown>): boolean {
  const adapter = chats.get('console');
  const isService = typeof adapter === 'object' && adapter !== null && 'acceptsConsoles' in adapter;
  return chats.size === 1 && chats.has('console') && !isService;
}
