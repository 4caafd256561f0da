/**
 * Lets `lockstep status` probe through the running service, whose SSH connections are already open. A service that is
 * absent, slow to respond, of another version or configured differently is passed over, because `status` must also
 * work when the service does not.
 */
import { type AttachedService, connectToService } from '../../adapters/console/attach.ts';
import type { ProbeRequest } from '../../adapters/console/protocol.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import { PROBE_TIMEOUT_MS, type ProbeOptions } from '../../probe/prober.ts';

const HANDSHAKE_TIMEOUT_MS = 1_000;

export interface ServiceProber {
  /** Resolves to null if the service does not probe that cluster. */
  probe(cluster: ClusterConfig, options?: ProbeOptions): Promise<ClusterObservation | null>;
  close(): void;
}

/** Returns null if no service can be used. */
export async function connectServiceProber(
  dataDir: string,
  version: string,
  expected: readonly ClusterConfig[],
): Promise<ServiceProber | null> {
  const connection = await connectToService({ dataDir, version, handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS });
  return connection.kind === 'attached' ? createServiceProber(connection.service, expected) : null;
}

type Service = Pick<AttachedService, 'probe' | 'disconnect'>;

/**
 * Starts probing the `expected` clusters at once, so that the members work while the command loads its code and opens the
 * database. Only a cluster's first call gets that result: a retry probes again.
 */
export function createServiceProber(service: Service, expected: readonly ClusterConfig[]): ServiceProber {
  const started = new Map(expected.map((cluster) => [cluster.name, startProbe(service, cluster)]));
  return {
    probe(cluster, { timeoutMs = PROBE_TIMEOUT_MS, onMember = () => undefined } = {}) {
      const join = timeoutMs === PROBE_TIMEOUT_MS ? started.get(cluster.name) : undefined;
      started.delete(cluster.name);
      return join?.(onMember) ?? service.probe(cluster, { timeoutMs, onMember });
    },
    close: () => service.disconnect(),
  };
}

type MemberListener = NonNullable<ProbeRequest['onMember']>;

/** Returns a function that joins the probe. Its listener also gets the members that have already answered. */
function startProbe(
  service: Service,
  cluster: ClusterConfig,
): (onMember: MemberListener) => Promise<ClusterObservation | null> {
  const answered: MemberObservation[] = [];
  let listener: MemberListener = (member) => void answered.push(member);
  const result = service.probe(cluster, { timeoutMs: PROBE_TIMEOUT_MS, onMember: (member) => listener(member) });
  return (onMember) => {
    for (const member of answered) onMember(member);
    listener = onMember;
    return result;
  };
}
