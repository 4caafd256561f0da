/**
 * Where a card stands that everybody has to see: in the cluster's own channel of every platform, wherever it was asked for, since
 * nothing that changes a cluster happens out of sight of its channel. Owns that rule alone; one decision counts, whichever card it was
 * made on.
 */
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { Address } from '../../ports/chat.ts';
import type { Call } from './command-context.ts';
import { CHATS } from '../../domain/policy/person.ts';

/** That of the platform on which it was asked for comes first. A cluster without a channel there is shown where one asked. */
export function placesOf(
  { deps, address }: Pick<Call, 'deps' | 'address'>,
  { channels }: ClusterConfig,
): readonly [Address, ...Address[]] {
  const channelOn = (platform: Address['platform']): string | null =>
    platform === 'console' ? null : channels[platform];
  const home = (platform: Address['platform']): readonly Address[] => {
    const channel = channelOn(platform);
    return channel === null || !deps.chats.has(platform) ? [] : [{ platform, channel, user: null, thread: null }];
  };
  const others = CHATS.filter((platform) => platform !== address.platform).flatMap(home);
  return [home(address.platform)[0] ?? address, ...others];
}
