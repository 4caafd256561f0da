/** `resync` as steps for a person. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import type { ManualStep } from '../../domain/remediation/shell-command.ts';
import { change, expire, LIFETIME_MIN, listNames, on, part } from '../shared/by-hand.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { listRequestedMembers } from '../shared/start.ts';

export function resyncByHand(context: PlannerContext, request: OperationRequest): readonly ManualStep[] {
  const { product, resyncNeedsLeaderChange } = context.pkg;
  const members = listRequestedMembers(context, request);
  const online = context.reached.filter(isOnline);
  const leaderName = online.flatMap(({ facts }) => facts.clusterList ?? []).find(({ isLeader }) => isLeader)?.name;
  const leader = online.find(({ member }) => member === leaderName);
  if (members.length !== 1 || (resyncNeedsLeaderChange && leader === undefined)) return [];
  const [name, source] = [listNames(members), leader === undefined ? online.slice(0, 1) : [leader]];
  // Nothing else would fill the empty copy, so this command outlives the one that discards it.
  const reload = expire(context, [{ of: 'reload' }], (leader?.facts.clockOffsetMs ?? 0) + LIFETIME_MIN * 60_000);
  return [
    ...part(
      `Dump the database on ${listNames(source)}, and continue only if that works, because it shows that the others have a quorum`,
      change(context, source, { of: 'dump' }),
    ),
    ...part(`Stop ${product} on ${name}, which leaves its instances running`, change(context, members, { of: 'stop' })),
    ...part(
      `On ${name}, back up the database files and then discard them, except for the raft term, without which it could found an empty database`,
      change(context, members, { of: 'back-up-database' }, { of: 'discard-database' }),
    ),
    ...part(
      `Start ${product} on ${name} and wait until it is ready${resyncNeedsLeaderChange ? '' : ', while the leader sends it a new copy'}`,
      change(context, members, { of: 'start', isReset: true }),
      on(members, { of: 'await-ready' }),
    ),
    ...part(
      `Restart ${product} on the leader, ${leaderName}, because only a new leader sends ${name} a new copy`,
      on(resyncNeedsLeaderChange ? source : [], reload, { of: 'await-ready' }),
    ),
  ];
}
