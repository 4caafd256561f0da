/** Reads from the members, in parallel, what the stop gate needs beyond the probe. */
import type { MemberName } from '../domain/common/ids.ts';
import { err, ok } from '../domain/common/result.ts';
import type { OperationRequest } from '../domain/message-params/operations.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { MaintenanceFacts, MaintenanceObservation, Reading } from '../domain/observation/maintenance-facts.ts';
import { buildCall } from '../lxd/call.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import { parseMaintenanceFacts } from '../lxd/parse/maintenance.ts';
import { MAINTENANCE_READ_ERRORS } from '../messages/stop-gate.ts';
import type { Ids } from '../ports/system.ts';
import type { Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface MaintenanceReaderDeps {
  readonly transport: Pick<Transport, 'exec'>;
  readonly ids: Pick<Ids, 'token'>;
}

export interface MaintenanceReader {
  /** Asks the given members, by default all. Never rejects because of a member. */
  read(
    cluster: ClusterConfig,
    members?: readonly MemberName[],
    request?: OperationRequest,
  ): Promise<MaintenanceObservation>;
}

/** Two consecutive Ceph commands of 15 s each, plus time for connecting. */
const TIMEOUT_MS = 45_000;
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;

export function createMaintenanceReader(deps: MaintenanceReaderDeps): MaintenanceReader {
  return {
    read: (cluster, names) =>
      Promise.all(
        cluster.members
          .filter(({ name }) => names?.includes(name) ?? true)
          .map(async (member) => ({ member: member.name, facts: await readMember(deps, cluster, member) })),
      ),
  };
}

async function readMember(
  { transport, ids }: MaintenanceReaderDeps,
  cluster: ClusterConfig,
  member: Member,
): Promise<Reading<MaintenanceFacts>> {
  const nonce = ids
    .token()
    .replace(/[^A-Za-z0-9_-]/g, '')
    .slice(0, 64);
  const outcome = await transport.exec(
    { cluster: cluster.name, member, ssh: cluster.ssh },
    { call: buildCall('maintenance-facts', { nonce }), timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES },
  );
  if (outcome.kind === 'exited' && Buffer.from(outcome.stdout.subarray(0, 200)).includes('reason=unknown-command')) {
    return err(MAINTENANCE_READ_ERRORS.outdatedProgram(cluster.name));
  }
  const reach = classifyExecFailure(outcome);
  if (reach !== null || outcome.kind !== 'exited') {
    return err(reach === null || !('text' in reach) ? outcome.kind : reach.text);
  }
  const frame = parseFrame(outcome.stdout, nonce);
  return frame.ok ? ok(parseMaintenanceFacts(frame.value.parts)) : err(frame.error.text);
}
