/**
 * Lets `lockstep status` probe through the running service, whose SSH connections are already open. A service that is
 * absent, slow to respond, of another version or configured differently is passed over, because `status` must also
 * work when the service does not.
 */
import { connectToService } from '../../adapters/console/attach.ts';
import { PROBE_TIMEOUT_MS, type Prober } from '../../probe/prober.ts';

const HANDSHAKE_TIMEOUT_MS = 1_000;

export interface ServiceProber extends Prober {
  close(): void;
}

/** Returns null if no service can be used. `own` probes the clusters that the service does not. */
export async function connectServiceProber(
  dataDir: string,
  version: string,
  own: Prober,
): Promise<ServiceProber | null> {
  const connection = await connectToService({
    dataDir,
    version,
    handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
  });
  if (connection.kind !== 'attached') return null;
  const { service } = connection;
  return {
    probe: async (cluster, options = {}) =>
      (await service.probe(cluster, { timeoutMs: PROBE_TIMEOUT_MS, ...options })) ?? own.probe(cluster, options),
    close: () => service.disconnect(),
  };
}
