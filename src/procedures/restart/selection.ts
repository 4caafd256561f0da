/** Decides which daemons a restart covers, and how each of them is restarted. */
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { listApprovedMembers, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { listLiving } from '../../domain/cluster/history.ts';
import { hasFinding, listRequestedMembers } from '../shared/start.ts';
import { isStarved, isUnasked } from '../../domain/cluster/host-state.ts';
import { hasDatabase, isOnline } from '../../domain/cluster/liveness.ts';
import { findLeaderName } from '../../domain/cluster/raft.ts';

/** The last four states cannot be restarted. */
type DaemonState = 'stopped' | 'online' | 'hung' | 'not-ready' | 'crash-looping' | 'starting' | 'stopping' | 'unclear';

/** The selected members by the state of their daemon. `online` is in the order of the reloads. */
export type RestartSelection = Readonly<Record<DaemonState, readonly ReachedMember[]>>;

/** A daemon that is not ready and is younger than this may still become ready. */
const STARTUP_MS = 60_000;

export function selectDaemons(context: PlannerContext, request: OperationRequest): RestartSelection {
  const all = listRequestedMembers(context, request).map((member) => ({ member, state: classify(context, member) }));
  const inState = (state: DaemonState): readonly ReachedMember[] =>
    all.filter((one) => one.state === state).map(({ member }) => member);
  // Without a quorum, the other daemons are waiting for the stopped and hung ones, and recover with them.
  const areWaiting =
    request.members.length === 0 && !hasDatabase(context) && inState('stopped').length + inState('hung').length > 0;
  return {
    stopped: inState('stopped'),
    online: orderReloads(context, inState('online')),
    hung: inState('hung'),
    'not-ready': areWaiting ? [] : inState('not-ready'),
    'crash-looping': areWaiting ? [] : inState('crash-looping'),
    starting: areWaiting ? [] : inState('starting'),
    stopping: inState('stopping'),
    unclear: inState('unclear'),
  };
}

/** Lists the members that are down now and online once the plan has restarted them. */
export function listRevived(selection: RestartSelection): readonly ReachedMember[] {
  return [...selection.stopped, ...selection.hung, ...selection['not-ready']];
}

/** Whether every daemon is ready although the database responds on none. Only restarting them together helps. */
export function isDeadlocked(context: PlannerContext): boolean {
  return !hasDatabase(context) && listLiving(context.reached).every(({ phase }) => phase === 'serving');
}

function classify(context: PlannerContext, member: ReachedMember): DaemonState {
  const { phase, facts } = member;
  if (phase === 'stopped') return 'stopped';
  if (phase === 'serving') return isDatabaseHung(context, member) ? 'hung' : 'online';
  if (facts.unit?.activeState === 'deactivating') return 'stopping';
  const isRunning = facts.unit?.activeState === 'active' && facts.process !== null;
  if (isRunning && facts.process.state === 'suspended') return 'hung';
  if (phase === 'crash-looping') return 'crash-looping';
  if (!isRunning || isStarved(member) || isUnasked(member)) return 'unclear';
  if ((facts.process.ageMs ?? Infinity) < STARTUP_MS) return 'starting';
  return canStopWhileNotReady(member) ? 'not-ready' : 'hung';
}

function isDatabaseHung(context: PlannerContext, member: ReachedMember): boolean {
  if (!hasDatabase(context)) return isDeadlocked(context);
  return (
    !isOnline(member) &&
    hasFinding(context, member.member, 'database-silent', 'member-unresponsive', 'certificate-mismatch')
  );
}

/** The conditions under which the step `stop-not-ready` acts: the daemon says that it is starting, or has no socket. */
function canStopWhileNotReady({ facts }: ReachedMember): boolean {
  const reason = facts.notReadyReason ?? (facts.ready === 'not-ready' ? 'starting' : 'timed-out');
  const isEnding = (facts.stateFile ?? '') !== '';
  return (reason === 'starting' || reason === 'refused') && !isEnding && facts.stopKnowsCrashed === true;
}

/** The leader goes last, so that leadership moves only once. It may have moved since the approval, whose order is kept. */
function orderReloads(context: PlannerContext, members: readonly ReachedMember[]): readonly ReachedMember[] {
  const approved = listApprovedMembers(context, 'reload').flat();
  const leader = findLeaderName(...context.reached);
  const getRank = (member: ReachedMember): number =>
    approved.length > 0 ? approved.indexOf(member) : Number(member.member === leader);
  return members.toSorted((a, b) => getRank(a) - getRank(b));
}
