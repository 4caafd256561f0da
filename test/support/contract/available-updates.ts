/**
 * Asks each cluster member which LXD update the snap store has for it, the same way that monitoring does: over SSH,
 * with the real script.
 */
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import type { UpdateCheckResult } from '../../../src/domain/observation/snap-updates.ts';
import { createUpdateReader } from '../../../src/probe/update-reader.ts';
import { SILENT_LOG } from '../system/silent-log.ts';

/** Returns one result per member, in configuration order. */
export function fetchMemberUpdates(cluster: ClusterConfig): Promise<readonly UpdateCheckResult[]> {
  const deps = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
  const checker = createUpdateReader({ connect: () => createSshTransport(deps), ids: createIds() });
  const { signal } = new AbortController();
  return Promise.all(cluster.members.map((member) => checker.read(cluster, member, signal)));
}
