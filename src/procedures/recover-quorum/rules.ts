/**
 * The operation `recover-quorum` brings a cluster back after a majority of its voters has died for good. The survivor
 * with the newest raft log becomes the only voter, and the other survivors get a copy of that log. LXD then adds them to
 * the raft configuration again. The dead members are locked out in both directions: see `lib/lockout.sh` of the member
 * program. The procedure is the same for every LXD release and any number of survivors.
 */
import { memberNames } from '../../domain/common/ids.ts';
import type { Suggestion, ProcedureRules } from '../procedure.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { RecoverQuorumDetails } from '../../domain/plan/operations/recover-quorum.ts';
import type { MemberObservation } from '../../domain/observation/observation.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import type { Reason } from '../shared/reasons.ts';
import {
  buildAwaitReadyStage,
  buildBackupStage,
  getPlanRunId,
  READY_AFTER_START_TIMEOUT_S,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import type { UnmetCondition, VerificationInput } from '../../domain/verification/index.ts';
import { checkQuorumGate, findQuorumBlockers, guardSilence } from './guards.ts';
import { findPosition, findSource, selectSurvivors } from './survivors.ts';
import { isLockedOut, findRaftEntry } from '../../domain/cluster/raft.ts';
import type { Lockout } from '../../domain/plan/step-kinds.ts';
import { buildStartTargets, verifyDaemons } from '../shared/start.ts';

/** Long enough to repeat a probe that timed out on a busy survivor. Nothing else that closes a gate passes by itself. */
const GATE_WAIT_S = 15;

export const recoverQuorum: ProcedureRules<'recover-quorum'> = {
  needsRaftLogs: true,
  findBlockers: findQuorumBlockers,
  suggest: suggestNextStep,
  stages: (context, { members }) => buildStages(selectSurvivors(context, members)),
  details: (context, { members }) => buildDetails(selectSurvivors(context, members)),
  targets(context, { members }) {
    const survivors = selectSurvivors(context, members);
    // A dump of the database can date from before the last upgrade.
    const databaseSchema = survivors.reached[0]?.installed?.schema ?? 0;
    return { ...buildStartTargets(survivors, survivors.reached), databaseSchema };
  },
  startedMembers: (context, { members }) => selectSurvivors(context, members).reached,
  skippedMembers: (_context, { members }) => members,
  effects: () => ({ warnings: [{ code: 'starts' }] }),
  checkGate: checkQuorumGate,
  verify,
};

function suggestNextStep(
  { input }: PlannerContext,
  { members: dead }: OperationRequest,
  reasons: readonly Reason[],
): Suggestion | null {
  const cluster = input.cluster.name;
  const says = reasons[0]?.says;
  if (says?.of === 'quorum-restart-suffices') {
    return { hint: 'none', command: { ...buildNextCommand('restart', cluster), members: says.restart } };
  }
  if (says?.of === 'quorum-host-answers' || says?.of === 'quorum-address-answers') {
    return { hint: 'none', command: buildNextCommand('recover', cluster, { dead: dead.join(',') }) };
  }
  return null;
}

function requireSource(survivors: PlannerContext): ReachedMember {
  const source = findSource(survivors);
  if (source === null) throw new Error('no survivor has a raft log');
  return source;
}

function buildStages(survivors: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(survivors);
  const all = survivors.reached;
  const source = requireSource(survivors);
  const others = all.filter((member) => member !== source);
  const lockout: Lockout = {
    rowIds: [source, ...others].flatMap((member) => findRaftEntry(member)?.id ?? []),
    certificates: all.flatMap(({ facts }) => facts.certificates?.serverFingerprint ?? []),
    schema: source.installed?.schema ?? 0,
  };
  const gate = (check: string): StageGate => ({ check, member: source.member, waitS: GATE_WAIT_S });
  return [
    { members: all, paramsFor: () => ({ kind: 'stop-not-ready', isLeaderless: true }), gate: gate('no-leader') },
    buildBackupStage(survivors, run, true),
    { members: [source], paramsFor: () => ({ kind: 'rewrite-raft', run, lockout }), gate: gate('source-is-newest') },
    { members: others.length === 0 ? [] : [source], paramsFor: () => ({ kind: 'publish-raft-log', run }) },
    { members: others, paramsFor: () => ({ kind: 'receive-file', run, file: 'database', from: source.member }) },
    { members: others, paramsFor: () => ({ kind: 'replace-raft-log', run, lockout }), gate: gate('still-dead') },
    // The source applies the lockout when it starts. A survivor that started sooner would load the old trust store.
    ...[[source], others].flatMap((members): readonly StageDraft[] => [
      { members, paramsFor: () => ({ kind: 'start' }), gate: gate('still-dead') },
      buildAwaitReadyStage(members, READY_AFTER_START_TIMEOUT_S),
    ]),
  ];
}

function buildDetails(survivors: PlannerContext): RecoverQuorumDetails {
  const { reached } = survivors;
  return {
    source: requireSource(survivors).member,
    survivors: reached.map((member) => ({ member: member.member, position: findPosition(survivors, member) })),
    isHealingEnabled: reached.every(({ facts }) => facts.settings === null)
      ? null
      : findHealingThreshold(survivors) !== null,
  };
}

function verify(
  input: VerificationInput,
  { members: dead, details }: PlannedOperation<'recover-quorum'>,
): readonly UnmetCondition[] {
  const returned = guardSilence(input.observation.members, dead).map(
    ({ says }): UnmetCondition => ({ code: 'operation', member: null, says, lasting: true }),
  );
  if (returned.length > 0) return returned;
  const unmet = verifyDaemons(input);
  const survivors = input.observation.members.filter(({ member }) => memberNames(details.survivors).includes(member));
  return unmet.length > 0 ? unmet : [...checkRaftNodes(survivors), ...checkLeader(survivors)];
}

/**
 * Every survivor must list every survivor as a raft member, and all others only as spares that are locked out. The
 * nodes table shows that the lockout was committed, including the change to the trust store.
 */
function checkRaftNodes(survivors: readonly MemberObservation[]): readonly UnmetCondition[] {
  const addresses = survivors.map(({ facts }) => facts?.clusterAddress ?? null);
  return survivors.flatMap(({ member, facts }): readonly UnmetCondition[] => {
    const nodes = facts?.raft ?? [];
    const isMet =
      addresses.every((address) => nodes.some((node) => node.address === address)) &&
      nodes.every(({ address, role }) => role === 'spare' || addresses.includes(address)) &&
      [...nodes, ...(facts?.nodes?.rows ?? [])].every((one) => isLockedOut(one) || addresses.includes(one.address));
    return isMet ? [] : [{ code: 'operation', member, says: { of: 'quorum-not-rejoined', member }, lasting: false }];
  });
}

function checkLeader(survivors: readonly MemberObservation[]): readonly UnmetCondition[] {
  const leaders = new Set(survivors.map(({ facts }) => facts?.clusterList?.find(({ isLeader }) => isLeader)?.name));
  const isMet = leaders.size === 1 && survivors.some(({ member }) => leaders.has(member));
  return isMet ? [] : [{ code: 'operation', member: null, says: { of: 'quorum-leader-unclear' }, lasting: false }];
}
