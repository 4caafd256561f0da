/** Reads from the members, in parallel, what the stop gate or a removal needs beyond the probe. */
import type { MemberName } from '../domain/common/ids.ts';
import { err, ok } from '../domain/common/result.ts';
import type { ProcedureRequest } from '../domain/message-params/operations.ts';
import { type ClusterConfig, extendTimeout, type Member } from '../domain/observation/cluster-config.ts';
import type { MaintenanceObservation, Reading } from '../domain/observation/maintenance-facts.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall, extendCall } from '../lxd/call.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import { parseMaintenanceFacts } from '../lxd/parse/maintenance.ts';
import type { ProbeParts } from '../lxd/parse/part.ts';
import { parseRemovalFacts } from '../lxd/parse/removal.ts';
import { MAINTENANCE_READ_ERRORS } from '../text/stop-gate.ts';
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
    request?: ProcedureRequest,
  ): Promise<MaintenanceObservation>;
}

/** Two consecutive Ceph commands of 15 s each, plus time for connecting. */
const TIMEOUT_MS = 45_000;
/** Enough for the 20,000 records that a removal may list. */
const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

export function createMaintenanceReader(deps: MaintenanceReaderDeps): MaintenanceReader {
  return {
    read(cluster, names, request) {
      const asked = cluster.members.filter(({ name }) => names?.includes(name) ?? true);
      const dead = request?.name === 'remove' ? request.members[0] : undefined;
      return Promise.all(asked.map((member) => readMember(deps, cluster, member, dead)));
    },
  };
}

async function readMember(
  deps: MaintenanceReaderDeps,
  cluster: ClusterConfig,
  member: Member,
  dead: MemberName | undefined,
): Promise<MaintenanceObservation[number]> {
  if (dead === undefined) {
    const parts = await readParts(deps, cluster, member, buildCall('maintenance-facts'));
    return { member: member.name, facts: parts.ok ? ok(parseMaintenanceFacts(parts.value)) : parts };
  }
  const call = buildCall('removal-facts', { 'name-hex': Buffer.from(dead).toString('hex').toUpperCase() });
  const parts = await readParts(deps, cluster, member, call);
  return { member: member.name, removal: parts.ok ? parseRemovalFacts(parts.value) : parts };
}

async function readParts(
  { transport, ids }: MaintenanceReaderDeps,
  cluster: ClusterConfig,
  member: Member,
  call: MemberCall,
): Promise<Reading<ProbeParts>> {
  const nonce = ids
    .token()
    .replace(/[^A-Za-z0-9_-]/g, '')
    .slice(0, 64);
  const timeoutMs = extendTimeout(TIMEOUT_MS, cluster.ssh);
  const outcome = await transport.exec(
    { cluster: cluster.name, member, ssh: cluster.ssh },
    { call: extendCall(call, { nonce }), timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES },
  );
  if (outcome.kind === 'exited' && Buffer.from(outcome.stdout.subarray(0, 200)).includes('reason=unknown-command')) {
    return err(MAINTENANCE_READ_ERRORS.outdatedProgram(cluster.name));
  }
  const reach = classifyExecFailure(outcome);
  if (reach !== null || outcome.kind !== 'exited') {
    return err(reach === null || !('text' in reach) ? outcome.kind : reach.text);
  }
  const frame = parseFrame(outcome.stdout, nonce);
  return frame.ok ? ok(frame.value.parts) : err(frame.error.text);
}
