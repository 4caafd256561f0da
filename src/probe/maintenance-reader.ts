/** Reads from the members, in parallel, what the stop gate or a removal needs beyond the probe. */
import type { MemberName } from '../domain/common/ids.ts';
import { err, ok } from '../domain/common/result.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { MaintenanceObservation, Reading } from '../domain/observation/maintenance-facts.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall, extendCall } from '../lxd/call.ts';
import { parseMaintenanceFacts } from '../lxd/parse/maintenance.ts';
import type { ProbeParts } from '../lxd/parse/part.ts';
import { parseRemovalFacts } from '../lxd/parse/removal.ts';
import { MAINTENANCE_READ_ERRORS } from '../text/stop-gate.ts';
import { readFrame, type ReaderDeps } from './read-frame.ts';

export interface MaintenanceReader {
  /** Asks the given members, by default all. Never rejects because of a member. */
  read(
    cluster: ClusterConfig,
    members?: readonly MemberName[],
    request?: ProcedureRequest,
  ): Promise<MaintenanceObservation>;
}

/** Enough for connecting and two Ceph commands of 15 s each, and for the 20,000 records that a removal may list. */
const LIMITS = { timeoutMs: 45_000, maxOutputBytes: 16 * 1024 * 1024 };

export function createMaintenanceReader(deps: ReaderDeps): MaintenanceReader {
  return {
    read(cluster, names, request) {
      const asked = cluster.members.filter(({ name }) => names?.includes(name) ?? true);
      const dead = request?.name === 'remove' ? request.members[0] : undefined;
      return Promise.all(asked.map((member) => readMember(deps, cluster, member, dead)));
    },
  };
}

async function readMember(
  deps: ReaderDeps,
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
  deps: ReaderDeps,
  cluster: ClusterConfig,
  member: Member,
  call: MemberCall,
): Promise<Reading<ProbeParts>> {
  const { outcome, frame } = await readFrame(deps, cluster, member, (nonce) => extendCall(call, { nonce }), LIMITS);
  if (outcome.kind === 'exited' && Buffer.from(outcome.stdout.subarray(0, 200)).includes('reason=unknown-command')) {
    return err(MAINTENANCE_READ_ERRORS.outdatedProgram(cluster.name));
  }
  return frame.ok ? ok(frame.value.parts) : err(frame.error.text);
}
