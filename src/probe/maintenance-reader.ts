/** Reads from the members, in parallel, what the stop gate or a removal needs beyond the probe. */
import { isHostMaintenance } from '../domain/common/operation-names.ts';
import type { MemberName } from '../domain/common/ids.ts';
import { err, ok } from '../domain/common/result.ts';
import { listTightPools, type PlannedMoves } from '../domain/maintenance/stop-checks/space.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { MaintenanceObservation, Reading } from '../domain/observation/maintenance-facts.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { buildCall, extendCall } from '../lxd/call.ts';
import { parseAutomaticReboot, parseInstalledPackages, parseMaintenanceFacts } from '../lxd/parse/maintenance.ts';
import type { ProbeParts } from '../lxd/parse/part.ts';
import { parseRemovalFacts } from '../lxd/parse/removal.ts';
import { parseVolumeSizes } from '../lxd/parse/volume-sizes.ts';
import { MAINTENANCE_READ_ERRORS } from '../text/stop-gate.ts';
import { readFrame, type ReaderDeps } from './read-frame.ts';
import type { InstalledPackages } from '../domain/observation/host-updates.ts';

interface Probed {
  readonly observation: ClusterObservation;
}

export interface MaintenanceReader {
  /**
   * Asks the given members, by default all. Never rejects because of a member. With the result of a `probe`, it also
   * measures the volumes that the request would copy, if they may not fit.
   */
  read(
    cluster: ClusterConfig,
    members?: readonly MemberName[],
    request?: ProcedureRequest,
    probe?: Probed | Promise<Probed>,
  ): Promise<MaintenanceObservation>;
  /** Never rejects because of the member. */
  readPackages(cluster: ClusterConfig, member: MemberName): Promise<Reading<InstalledPackages>>;
  /** Whether unattended-upgrades may reboot the host, or null if it is not installed. Never rejects because of the member. */
  readAutomaticReboot(cluster: ClusterConfig, member: Member): Promise<Reading<boolean | null>>;
}

/** Enough for connecting and two Ceph commands of 15 s each, and for the 20,000 records that a removal may list. */
const LIMITS = { timeoutMs: 45_000, maxOutputBytes: 16 * 1024 * 1024 };

export function createMaintenanceReader(deps: ReaderDeps): MaintenanceReader {
  return {
    async read(cluster, names, request, probe) {
      const asked = cluster.members.filter(({ name }) => names?.includes(name) ?? true);
      const dead = request?.name === 'remove' ? request.members[0] : undefined;
      const answers = await Promise.all(asked.map((member) => readMember(deps, cluster, member, dead)));
      if (request === undefined || probe === undefined) return answers;
      const tight = listTightPools((await probe).observation.members, answers, listPlannedMoves(cluster, request));
      return Promise.all(
        answers.map((answer) => {
          const pools = tight.filter(({ source }) => source === answer.member).map(({ pool }) => pool);
          return addVolumeSizes(deps, cluster, answer, pools);
        }),
      );
    },
    async readPackages(cluster, name) {
      const member = cluster.members.find((each) => each.name === name);
      if (member === undefined) throw new Error(`${name} is not a member of ${cluster.name}`);
      const parts = await readParts(deps, cluster, member, buildCall('installed-packages'));
      return parts.ok ? parseInstalledPackages(parts.value) : parts;
    },
    async readAutomaticReboot(cluster, member) {
      const parts = await readParts(deps, cluster, member, buildCall('automatic-reboot'));
      return parts.ok ? parseAutomaticReboot(parts.value) : parts;
    },
  };
}

/** Only these requests copy local volumes. A restore first completes an evacuation that has broken off. */
function listPlannedMoves(cluster: ClusterConfig, request: ProcedureRequest): PlannedMoves {
  if (request.name === 'restore') return { evacuated: request.members, restored: request.members };
  const isEvacuation = request.name === 'evacuate' || isHostMaintenance(request.name);
  if (!isEvacuation || !('move-instances' in request.options)) return { evacuated: [], restored: [] };
  const members = request.members.length > 0 ? request.members : cluster.members.map(({ name }) => name);
  return { evacuated: members, restored: isHostMaintenance(request.name) ? members : [] };
}

/** The pool names that the member accepts. */
const POOL_NAME = /^(?!\.)[A-Za-z0-9._+:@=-]+$/;

/** A pool that cannot be measured gets no sizes, which the stop gate reports. */
async function addVolumeSizes(
  deps: ReaderDeps,
  cluster: ClusterConfig,
  answer: MaintenanceObservation[number],
  candidates: readonly string[],
): Promise<MaintenanceObservation[number]> {
  const member = cluster.members.find(({ name }) => name === answer.member);
  const pools = [...new Set(candidates)].filter((name) => POOL_NAME.test(name));
  if (member === undefined || pools.length === 0 || answer.facts?.ok !== true) return answer;
  const parts = await readParts(deps, cluster, member, buildCall('measure-volumes', { pools }));
  return parts.ok
    ? { ...answer, facts: ok({ ...answer.facts.value, volumeSizes: parseVolumeSizes(parts.value) }) }
    : answer;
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
    return err(MAINTENANCE_READ_ERRORS.outdatedProgram());
  }
  return frame.ok ? ok(frame.value.parts) : err(frame.error.text);
}
