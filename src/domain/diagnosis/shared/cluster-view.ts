/**
 * The one view of a cluster's connections: which members serve, and each directed link as working, broken or untested.
 * A heartbeat is not evidence of either, because it proves only that the leader can connect to a member.
 */
import { findSilenceMs } from '../../cluster/freshness.ts';
import { isOnline, isReady, isRunning } from '../../cluster/liveness.ts';
import { findLeaderName } from '../../cluster/raft.ts';
import { type MemberName, memberNames } from '../../common/ids.ts';
import type { Evidence } from '../../finding/finding.ts';
import type { DialErrorKind } from '../../finding/shared-params.ts';
import type { ConnectionResult } from '../../observation/observation.ts';
import {
  type DiagnosisContext,
  hasJustStarted,
  type MemberContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { APPLICATION_ERRORS, findLoggedFailure, type LinkFailure } from './dial-errors.ts';
import { apiEvidence } from './rule-helpers.ts';
import type { LinkState } from '../types.ts';
import { hasReachedLeader } from './version-skew.ts';

/** The connections that `from` opens to the cluster address of `to` fail. */
export interface BrokenLink extends LinkFailure {
  readonly from: ReachableMember;
  readonly to: ReachableMember;
}

export interface ClusterView {
  /** The members that are ready and have read the cluster's database. */
  readonly serving: readonly ReachableMember[];
  /** Null unless a serving member names one. */
  readonly leader: string | null;
  /** Between members that responded to the probe. A member's link to its own address is included. */
  readonly brokenLinks: readonly BrokenLink[];
  /** The untested links between members that responded whose test got no answer, which a daemon or the load may explain. */
  readonly doubtfulLinks: readonly (readonly [from: ReachableMember, to: ReachableMember])[];
  readonly getLinkState: (from: MemberName, to: MemberName) => LinkState;
}

type Link = Exclude<LinkState, 'broken'> | LinkFailure;

const UNANSWERED: ReadonlySet<ConnectionResult> = new Set(['stalled', 'no-handshake', 'timed-out']);

const VIEWS = new WeakMap<readonly MemberContext[], ClusterView>();

export function getClusterView(context: DiagnosisContext): ClusterView {
  const view = VIEWS.get(context.reached) ?? buildClusterView(context);
  VIEWS.set(context.reached, view);
  return view;
}

function buildClusterView({ members, reached }: DiagnosisContext): ClusterView {
  const states = new Map<MemberName, ReadonlyMap<MemberName, LinkState>>();
  const reachedByName = new Map(reached.map((node) => [node.member, node]));
  const brokenLinks: BrokenLink[] = [];
  const doubtfulLinks: [ReachableMember, ReachableMember][] = [];
  for (const from of reached) {
    const outgoing = new Map<MemberName, LinkState>();
    states.set(from.member, outgoing);
    for (const peer of members) {
      const to = reachedByName.get(peer.member);
      const link = to === undefined ? measureLink(from, peer, reached) : assessLink(from, to, reached);
      outgoing.set(peer.member, typeof link === 'string' ? link : 'broken');
      if (to === undefined) continue;
      if (typeof link !== 'string') brokenLinks.push({ ...link, from, to });
      if (link === 'untested' && from !== to && UNANSWERED.has(findLinkTest(from, to).result))
        doubtfulLinks.push([from, to]);
    }
  }
  const serving = reached.filter(isOnline);
  return {
    serving,
    leader: findLeaderName(...serving),
    brokenLinks,
    doubtfulLinks,
    getLinkState: (from, to) => states.get(from)?.get(to) ?? 'untested',
  };
}

/** Lists `center` and those of `members` whose links with it are not broken, in either direction. */
export function listConnected<T extends MemberContext>(
  { getLinkState }: ClusterView,
  center: MemberContext,
  members: readonly T[],
): readonly T[] {
  return members.filter(
    ({ member }) =>
      member === center.member ||
      (getLinkState(member, center.member) !== 'broken' && getLinkState(center.member, member) !== 'broken'),
  );
}

/** Returns the states of all links, by source and then by target, if a link between two responding members is broken. */
export function findPartition(context: DiagnosisContext): readonly (readonly LinkState[])[] | null {
  const { brokenLinks, getLinkState } = getClusterView(context);
  const names = memberNames(context.members);
  if (brokenLinks.every(({ from, to }) => from === to)) return null;
  return names.map((from) => names.map((to) => getLinkState(from, to)));
}

/** Includes the links to members that did not respond to the probe. */
export function countBrokenLinks(context: DiagnosisContext): number {
  const { getLinkState } = getClusterView(context);
  const states = context.reached.flatMap((from) => context.members.map((to) => getLinkState(from.member, to.member)));
  return states.filter((state) => state === 'broken').length;
}

/** Whether a test in this probe has connected to the member's cluster address. Its own test counts too. */
export function hasAnsweredTest(to: MemberContext, reached: readonly ReachableMember[]): boolean {
  return reached.some((from) => findLinkTest(from, to).result === 'connected');
}

/** A measurement outranks a log line, except for errors in TLS verification and authorization, which it cannot see. */
function assessLink(from: ReachableMember, to: ReachableMember, reached: readonly ReachableMember[]): Link {
  const measured = measureLink(from, to, reached);
  if (measured === 'working' && hasReachedLeader(from) && findSilenceMs(to) === null) return measured;
  const logged = isRunning(from) && isRunning(to) ? findLoggedFailure(from, to) : null;
  if (typeof measured !== 'string')
    return logged?.trouble === measured.trouble ? { ...measured, said: logged.said } : measured;
  if (logged === null || !hasSymptom(from, to)) return measured;
  const isUnmeasurable = logged.trouble !== null && APPLICATION_ERRORS.has(logged.trouble);
  return measured === 'untested' || isUnmeasurable ? logged : measured;
}

/** A logged error may be about a problem that is over, unless one end still suffers from it. */
function hasSymptom(from: ReachableMember, to: ReachableMember): boolean {
  return !hasReachedLeader(from) || (findSilenceMs(to) !== null && isReady(to) && !hasJustStarted(to));
}

const MEASURED_ERRORS: Readonly<Record<Exclude<ConnectionResult, 'connected' | 'unknown'>, DialErrorKind>> = {
  stalled: 'large-packets',
  'no-handshake': 'network',
  'timed-out': 'network',
  'no-route': 'network',
  refused: 'nobody',
  unresolved: 'names',
};

function measureLink(from: ReachableMember, to: MemberContext, reached: readonly ReachableMember[]): Link {
  const { address, result } = findLinkTest(from, to);
  if (result === 'connected') return 'working';
  if (result === 'unknown' || mayBeDaemonFault(result, from, to, reached)) return 'untested';
  const evidence: Evidence = apiEvidence(from, { shows: 'connection', address, result });
  // A handshake can need full packets too. It is the link that loses them if the daemon answers on another one.
  const isHandshakeLost = result === 'no-handshake' && hasAnsweredTest(to, reached);
  return { trouble: isHandshakeLost ? 'large-packets' : MEASURED_ERRORS[result], said: null, evidence };
}

function findLinkTest(from: ReachableMember, to: MemberContext): { address: string; result: ConnectionResult } {
  const address = to.facts?.clusterAddress ?? to.row?.address ?? null;
  const { peers, self } = from.facts.connectivity ?? {};
  const peer = peers?.find((one) => (address === null ? one.name === to.member : one.address === address));
  const result = from.member === to.member ? self : peer?.result;
  return { address: peer?.address ?? address ?? '', result: result ?? 'unknown' };
}

/**
 * A host refuses connections for a daemon that is down, and accepts them for one that is frozen or starved. Neither says
 * anything about the link. Once the backlog of a frozen daemon is full, its connections time out too.
 */
function mayBeDaemonFault(
  result: ConnectionResult,
  from: ReachableMember,
  to: MemberContext,
  reached: readonly ReachableMember[],
): boolean {
  if (result === 'no-route' || result === 'unresolved') return false;
  const { facts } = to;
  if (result === 'timed-out') return facts?.connectivity?.self === 'timed-out' && to.phase === 'unknown';
  if (facts === null || !isReady(to)) return true;
  return result !== 'refused' && mayBeStarved(from, to, reached);
}

/** Load explains a failed test only at an end that took part in no successful test. */
function mayBeStarved(from: ReachableMember, to: MemberContext, reached: readonly ReachableMember[]): boolean {
  if (to.facts?.overload !== undefined && !hasAnsweredTest(to, reached)) return true;
  return from.facts.overload !== undefined && reached.every((peer) => findLinkTest(from, peer).result !== 'connected');
}
