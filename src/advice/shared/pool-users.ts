/** Names storage pools and the instances that use them. */
import type { PoolUsers } from '../../domain/finding/shared-params.ts';
import { formatReported, inflect, listAll, listTruncated } from '../../text/grammar.ts';
import { formatProjectName } from '../../text/storage-names.ts';

export function formatPools(names: readonly string[]): string {
  return `${inflect(names.length, 'pool', 'pools')} ${listTruncated(names.map(formatReported))}`;
}

const MAX_NAMED_INSTANCES = 3;

export function formatPoolUsers({ instances, instanceCount }: PoolUsers): string {
  const shown = instances.slice(0, MAX_NAMED_INSTANCES).map(formatProjectName);
  return listAll(instanceCount > shown.length ? [...shown, `${instanceCount - shown.length} more`] : shown);
}
