/** What each member of a cluster says that the store has for it, asked as the watch asks: over SSH, with the real text. */
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster.ts';
import type { UpdateCheckResult } from '../../src/domain/observation/offer.ts';
import { createUpdateReader } from '../../src/probe/offers.ts';
import { SILENT } from '../support/silent-log.ts';

/** In configuration order. */
export function offersOf(cluster: ClusterConfig): Promise<readonly UpdateCheckResult[]> {
  const parts = { clock: createClock(), timers: createTimers(), log: SILENT };
  const reader = createUpdateReader({ connect: () => createSshTransport(parts), ids: createIds() });
  const { signal } = new AbortController();
  return Promise.all(cluster.members.map((member) => reader.read(cluster, member, signal)));
}
