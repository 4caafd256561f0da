/** Separates the survivors from the members that were named as dead, and selects the survivor with the newest log. */
import type { MemberName } from '../../domain/common/ids.ts';
import { runDiagnosisRules } from '../../domain/diagnosis/index.ts';
import type { MemberObservation } from '../../domain/observation/observation.ts';
import { compareRaftPositions, type RaftLog, type RaftPosition } from '../../domain/observation/raft-log.ts';
import {
  buildPlannerContext,
  type PlannerContext,
  type ReachedMember,
  selectApprovedOrFirst,
} from '../shared/planner-context.ts';
import { findRaftEntry } from '../../domain/cluster/raft.ts';
import { isRewritten } from '../../domain/cluster/history.ts';

/** Returns a context with only the survivors. What a fenced host still reports has no bearing on its findings. */
export function selectSurvivors(context: PlannerContext, dead: readonly MemberName[]): PlannerContext {
  const isSurvivor = ({ member }: { readonly member: MemberName }): boolean => !dead.includes(member);
  const silenced = context.reached.every(isSurvivor) ? context : silenceMembers(context, dead);
  return { ...silenced, members: silenced.members.filter(isSurvivor), reached: silenced.reached.filter(isSurvivor) };
}

function silenceMembers({ input }: PlannerContext, names: readonly MemberName[]): PlannerContext {
  const members = input.observation.members.map(
    (one): MemberObservation =>
      names.includes(one.member) ? { ...one, reach: { kind: 'unreachable', text: '' }, facts: null } : one,
  );
  const observation = { ...input.observation, members };
  return buildPlannerContext({ ...input, observation, diagnosis: runDiagnosisRules(observation, input.releases) });
}

/**
 * Lists the voters and stand-bys. A spare receives no entries, so its log is old or empty. Terms and indexes compare only
 * within one history, so once an earlier recovery's log has been in use, the logs from before it do not count.
 */
export function listLogHolders({ reached }: PlannerContext): readonly ReachedMember[] {
  const holders = reached.filter((member) => ['voter', 'stand-by'].includes(findRaftEntry(member)?.role ?? ''));
  const current = holders.filter(({ history }) => history === 'current');
  return current.length === 0 || current.some(isRewritten) ? holders : current;
}

export function findRaftLog({ input }: PlannerContext, member: MemberName): RaftLog | null {
  return input.raftLogs?.find((one) => one.member === member)?.log ?? null;
}

export function findPosition(survivors: PlannerContext, member: ReachedMember): RaftPosition | null {
  const log = listLogHolders(survivors).includes(member) ? findRaftLog(survivors, member.member) : null;
  return log?.kind === 'intact' ? { term: log.term, index: log.index } : null;
}

/** Lists the survivors whose log is at least as new as every other. */
export function listNewest(survivors: PlannerContext): readonly ReachedMember[] {
  const logs = survivors.reached.flatMap((member) => {
    const position = findPosition(survivors, member);
    return position === null ? [] : [{ member, position }];
  });
  return logs
    .filter(({ position }) => logs.every((other) => compareRaftPositions(position, other.position) >= 0))
    .map(({ member }) => member);
}

/** A member that was rewritten before has to stay the source of the next attempt. */
export function findSource(survivors: PlannerContext): ReachedMember | null {
  const newest = listNewest(survivors);
  return newest.find(isRewritten) ?? selectApprovedOrFirst(survivors, 'rewrite-raft', newest);
}
