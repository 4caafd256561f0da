/** Probes real members in this process, for tests that need more than a command shows. */
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { createProber } from '../../../src/probe/prober.ts';
import type { Lab } from '../../tools/lab/lab.ts';
import { requireCluster } from '../contract/cluster.ts';
import { SILENT_LOG } from '../system/silent-log.ts';

export async function probeLab(lab: Lab): Promise<ClusterObservation> {
  const deps = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
  const transport = createSshTransport(deps);
  const prober = createProber({ ...deps, transport, ids: createIds(), releases: releaseTable, patterns: logPatterns });
  const observation = await prober.probe(requireCluster(lab.configPath));
  await transport.close();
  return observation;
}
