/** What a service with a chat says at its start about clusters that everyone can read, or that have no channel. */
import { CHATS } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatNoChannelWarning, formatOpenViewersWarning } from '../../messages/cli/service.ts';

export function listAccessWarnings(clusters: readonly ClusterConfig[]): readonly string[] {
  const open = clusters.filter(({ roles }) => roles.viewers?.includes('*')).map(({ name }) => name);
  const unposted = clusters
    .filter(({ name, channels }) => !open.includes(name) && CHATS.every((chat) => channels[chat] === null))
    .map(({ name }) => name);
  return [
    ...(open.length === 0 ? [] : [formatOpenViewersWarning(open)]),
    ...(unposted.length === 0 ? [] : [formatNoChannelWarning(unposted)]),
  ];
}
