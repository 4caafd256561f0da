/** Reads a host's pending updates over a transport of its own, so that apt delays neither a probe nor a run. */
import type { ReadingExtent } from '../domain/cluster/update-readings.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { HostUpdatesAnswer } from '../domain/observation/host-updates.ts';
import { parseHostUpdates } from '../lxd/parse/pending-updates.ts';
import { buildPendingUpdatesCall, PENDING_UPDATES_TIMEOUT_S } from '../lxd/probe-calls.ts';
import { MAINTENANCE_READ_ERRORS } from '../text/stop-gate.ts';
import { type ConnectingDeps, readFrame, withNewTransport } from './read-frame.ts';

export interface HostUpdatesReader {
  /** Never rejects because of a member. Ends early, with a failure, when `stopping` aborts. */
  read(
    cluster: ClusterConfig,
    member: Member,
    extent: ReadingExtent,
    stopping: AbortSignal,
  ): Promise<HostUpdatesAnswer>;
}

/** The command's own timeout on the member, plus time for connecting. */
const LIMITS = { timeoutMs: (PENDING_UPDATES_TIMEOUT_S + 20) * 1000, maxOutputBytes: 1024 * 1024 };
const TIMEOUT_EXIT_CODE = 124;

export function createHostUpdatesReader(deps: ConnectingDeps): HostUpdatesReader {
  return {
    async read(cluster, member, extent, stopping) {
      const buildCall = (nonce: string) => buildPendingUpdatesCall(nonce, extent);
      const { outcome, frame } = await withNewTransport(deps, stopping, (own) =>
        readFrame(own, cluster, member, buildCall, LIMITS),
      );
      if (frame.ok) return parseHostUpdates(frame.value.parts);
      const hasTimedOut = outcome.kind === 'exited' && outcome.code === TIMEOUT_EXIT_CODE;
      const text = hasTimedOut ? MAINTENANCE_READ_ERRORS.timedOut() : frame.error.text;
      return { apt: extent === 'all' ? { kind: 'failed', text } : null, outdatedServices: null };
    },
  };
}
