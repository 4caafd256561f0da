/**
 * Stand-ins for what an upgrade needs before its plan: the store's offer, and the snap that is staged on each member.
 * Host updates are staged by the real stager.
 */
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { ProbePart } from '../../src/lxd/parse/part.ts';
import type { Timers } from '../../src/ports/system.ts';
import type { Transport } from '../../src/ports/transport.ts';
import { createStager } from '../../src/probe/stager.ts';
import { requireBuild, requireMember, type World } from '../../src/simulator/model/world.ts';
import { SNAP_HASH } from '../support/engine/staging.ts';
import type { Simulation } from './simulation.ts';

const staged = new WeakSet<World>();

export function addStagedPart({ world, builds }: Simulation, parts: Map<string, ProbePart>): void {
  if (!staged.has(world)) return;
  const { revision, version } = builds.higher;
  const text = `revision=${revision}\nversion=${version}\nsha256=${SNAP_HASH}\nbytes=1\nhas-base=yes`;
  parts.set('staged', { code: 0, bytes: Buffer.from(text) });
}

export function createStagingPorts(
  findSimulation: (cluster: ClusterConfig) => Simulation,
  { exec }: Pick<Transport, 'exec'>,
  timers: Timers,
) {
  const stager = createStager({ connect: () => ({ exec, close: async () => undefined }), timers });
  return {
    offers: {
      channels: async () => [],
      async read(cluster, { name }) {
        const { state } = findSimulation(cluster).world;
        const installed = requireMember(state, name).revision;
        const { revision, version } = requireBuild(state, state.channelHead);
        return installed === revision ? { kind: 'up-to-date' } : { kind: 'offered', revision, version };
      },
    },
    stager: {
      sessions: async () => [],
      stageUpdates: (request) => stager.stageUpdates(request),
      unstage: async (cluster, type, keep) => (type === 'upgrade' ? [] : stager.unstage(cluster, type, keep)),
      async stage({ cluster, revisions }) {
        const { world, builds } = findSimulation(cluster);
        staged.add(world);
        for (const [name, revision] of revisions) requireMember(world.state, name).installed.push(revision);
        const ready = { kind: 'ready', version: builds.higher.version, sha256: SNAP_HASH };
        return new Map([...revisions.keys()].map((name) => [name, ready]));
      },
    },
  };
}
