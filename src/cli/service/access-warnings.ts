/** What a service with a chat says at its start about clusters that have no channel. */
import { CHATS } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatNoChannelWarning } from '../../messages/cli/service.ts';

export function listAccessWarnings(clusters: readonly ClusterConfig[]): readonly string[] {
  const unposted = clusters.filter(({ channels }) => CHATS.every((chat) => channels[chat] === null));
  return unposted.length === 0 ? [] : [formatNoChannelWarning(unposted.map(({ name }) => name))];
}
