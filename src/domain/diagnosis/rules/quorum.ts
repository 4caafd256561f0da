/**
 * The rules for the database's quorum, and the leader's heartbeats. A live read of the nodes table proves that there
 * is quorum, but a failed read proves nothing. Loss of quorum is therefore reported only if too many voters are
 * stopped, a daemon reports that it cannot find a leader, or queries fail while too few voters are known to run.
 */
import { getMemberTime, isLive } from '../../cluster/freshness.ts';
import { isReady, isRunning, lacksDatabase } from '../../cluster/liveness.ts';
import { findLeaderName } from '../../cluster/raft.ts';
import { memberNames } from '../../common/ids.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { QuorumParams } from '../../finding/kinds/quorum.ts';
import { type BrokenLink, getClusterView, listConnected } from '../shared/cluster-view.ts';
import {
  type DiagnosisContext,
  findCurrentFatal,
  hasJustStarted,
  isErased,
  isStandalone,
  type MemberContext,
  type ReachableMember,
} from '../diagnosis-context.ts';
import { selectTellingLink } from '../shared/dial-errors.ts';
import {
  findNewestLine,
  getWaitReason,
  isRecentLine,
  RAFT_ERROR_PATTERNS,
  WAITING_FOR_LEADER,
} from '../facts/log-analysis.ts';
import { apiEvidence, heartbeatEvidence, logEvidence, reportIfAny, snapEvidence } from '../shared/rule-helpers.ts';
import { onAnyMember, onMember, proves, type SourceTable } from '../shared/sources.ts';
import { hasLasted, hasRecentOutage } from '../shared/symptom-age.ts';
import { listVoters, NO_LEADER_TEXT, type Voters } from '../shared/voters.ts';

/** How long a "no leader" log line from an online daemon counts as evidence. */
const NO_LEADER_MAX_AGE_MS = 120_000;

export function quorumRules(context: DiagnosisContext): readonly Finding[] {
  if (isLive(context.rows)) return [];
  const alive = context.reached.filter((node) => isRunning(node) && !isStandalone(node));
  if (alive.length === 0) return [];
  const voters = listVoters(context);
  const { needed } = voters;
  const reachedVoters = context.reached.filter(
    (node) => memberNames(voters.members).includes(node.member) && !isErased(node),
  );
  const running = reachedVoters.filter(isRunning);
  const stopped = reachedVoters.filter(({ phase }) => phase === 'stopped');
  const noLeaderEvidence = alive.flatMap(findNoLeaderEvidence);
  const state = { context, alive, voters, running, stopped, noLeaderEvidence };
  if (running.length >= needed) return checkRunningMajority(state);
  if (voters.isKnown && voters.total - stopped.length < needed) return [reportMissingVoters(state)];
  // Crash-looping members are up intermittently and can elect a leader if there are enough of them. The root cause is
  // then whatever makes them crash. A ready daemon that depends on them has no database most of the time.
  const looping = reachedVoters.filter(
    (node) => node.phase === 'crash-looping' && !FAILS_BEFORE_VOTING.has(findCurrentFatal(node)?.pattern ?? ''),
  );
  if (running.length + looping.length >= needed) return alive.some(lacksDatabase) ? [reportMissingVoters(state)] : [];
  const doQueriesFail = alive.every(({ facts }) => facts.failedParts.some(({ part }) => part === 'global'));
  return noLeaderEvidence.length > 0 || (voters.isKnown && doQueriesFail) ? [reportMissingVoters(state)] : [];
}

/** Startup errors that occur before the database engine can take part in an election. */
const FAILS_BEFORE_VOTING: ReadonlySet<string> = new Set([
  'dqlite_start_failed',
  'closed_segment',
  'bind_failed',
  'lookup_failed',
  'local_db_damaged',
  'key_pair_invalid',
]);

interface QuorumState {
  readonly context: DiagnosisContext;
  /** Members whose daemon is online or waiting. */
  readonly alive: readonly ReachableMember[];
  readonly voters: Voters;
  /** Voters whose daemon is online or waiting. */
  readonly running: readonly ReachableMember[];
  readonly stopped: readonly ReachableMember[];
  readonly noLeaderEvidence: readonly Evidence[];
}

/** Enough voters are running, but the database does not answer. */
function checkRunningMajority(state: QuorumState): readonly Finding[] {
  const { context, voters, running, noLeaderEvidence } = state;
  const view = getClusterView(context);
  const links = view.brokenLinks.filter(({ from, to }) => running.includes(from) && running.includes(to));
  const majority = findTestedMajority(state);
  if (majority !== null) {
    const lost = voters.members.filter(
      (node) => !node.reachable || (isRunning(node) && !memberNames(majority).includes(node.member)),
    );
    if (lost.length > 0 && (noLeaderEvidence.length > 0 || majority.some(lacksDatabase)))
      return [reportElection(state, majority, lost)];
  }
  const isMeasuredApart = links.some(({ from, to }) => from !== to && from.facts.connectivity !== undefined);
  if (noLeaderEvidence.length === 0 && !isMeasuredApart) return [];
  // These links do not prevent an election, so they are a finding of their own.
  return [reportPartitioned(state, majority === null ? links : [])];
}

/** Returns the largest majority of the running voters in which one has working links with all others, in both directions. */
function findTestedMajority({ context, voters, running }: QuorumState): readonly ReachableMember[] | null {
  const view = getClusterView(context);
  const groups = running.map((center) =>
    listConnected(view, center, running).filter(
      ({ member }) => member === center.member || view.getLinkState(member, center.member) === 'working',
    ),
  );
  const [largest = []] = groups.toSorted((a, b) => b.length - a.length);
  return largest.length >= Math.max(2, voters.needed) ? largest : null;
}

/** Reports that a connected majority has lost its leader. The findings about the lost voters have the cause. */
function reportElection(
  { context, alive, noLeaderEvidence }: QuorumState,
  majority: readonly ReachableMember[],
  lost: readonly MemberContext[],
): Finding {
  const says = { running: memberNames(majority), isReady: majority.every(isReady), lost: memberNames(lost) };
  const isOverdue = hasLasted(context, { kind: 'quorum-lost', member: null, subject: null });
  return createFinding(
    {
      kind: 'quorum-lost',
      members: memberNames(alive).filter((member) => !says.lost.includes(member)),
      says: { of: 'apart', ...says, trouble: null, said: null, ...(isOverdue && { isOverdue }) },
    },
    { severity: 'critical', evidence: noLeaderEvidence },
  );
}

/** Reports that enough voters are running but they cannot elect a leader. */
function reportPartitioned({ alive, running, noLeaderEvidence }: QuorumState, links: readonly BrokenLink[]): Finding {
  const telling = selectTellingLink(links);
  return createFinding(
    {
      kind: 'quorum-lost',
      members: memberNames(alive),
      says: {
        of: 'apart',
        running: memberNames(running),
        isReady: running.every(isReady),
        trouble: telling?.trouble ?? null,
        said: telling?.said ?? null,
      },
    },
    {
      severity: 'critical',
      evidence: [...links.map(({ evidence }) => evidence), ...noLeaderEvidence],
    },
  );
}

/**
 * Reports that too few voters are running. Voters on reachable hosts can be started or repaired, but only an operator
 * knows whether unreachable voters will return. A spare has no current copy of the database, so it cannot be the survivor.
 */
function reportMissingVoters({ context, alive, voters, running, stopped, noLeaderEvidence }: QuorumState): Finding {
  const { needed } = voters;
  const erased = memberNames(context.reached.filter(isErased)).filter((name) =>
    memberNames(voters.members).includes(name),
  );
  const reachable = voters.members.filter((node) => node.reachable && !erased.includes(node.member));
  const dead = memberNames(voters.members).filter((member) => context.declaredDead.includes(member));
  const damaged = context.reached.filter((node) => RAFT_ERROR_PATTERNS.has(findCurrentFatal(node)?.pattern ?? ''));
  const intact = reachable.filter(({ member }) => !memberNames(damaged).includes(member));
  const isMissingOne = voters.members.some((node) => !node.reachable && !dead.includes(node.member));
  const needsDamaged = isMissingOne && reachable.length >= needed && intact.length < needed;
  // A package's unit stays down after a failed start, but starting it again would fail in the same way.
  const startable = stopped.filter((node) => !damaged.includes(node));
  const holders = [...voters.members, ...voters.standBys];
  const hasNoCopy =
    voters.isKnown &&
    voters.members.length === voters.total &&
    holders.every(({ member }) => memberNames(context.reached.filter(isErased)).includes(member));
  const [survivor] = [
    ...running,
    ...voters.standBys.filter((node) => isRunning(node) && memberNames(alive).includes(node.member)),
    ...startable,
  ];
  return createFinding(
    {
      kind: 'quorum-lost',
      members: memberNames(alive),
      says: {
        of: 'missing',
        stopped: memberNames(startable),
        unseen: memberNames(voters.members.filter((node) => !node.reachable)),
        ...(dead.length === 0 ? {} : { dead }),
        erased,
        failing: memberNames(
          reachable.filter((node) => !isRunning(node) && !memberNames(startable).includes(node.member)),
        ),
        running: running.length,
        needed,
        voters: voters.total,
        survivor: reachable.length >= needed ? null : (survivor?.member ?? null),
        ...(needsDamaged && { needsDamaged }),
        ...(hasNoCopy && { hasNoCopy }),
      },
    },
    {
      severity: 'critical',
      evidence: [
        ...stopped.map((node) =>
          snapEvidence(node, { shows: 'stopped-voter', active: node.facts.unit?.activeState ?? null }),
        ),
        ...noLeaderEvidence,
      ],
    },
  );
}

/** Returns current evidence, from a running daemon's API errors and log, that it cannot find a leader. */
function findNoLeaderEvidence(memberContext: ReachableMember): readonly Evidence[] {
  const parts = memberContext.facts.failedParts.filter((part) => NO_LEADER_TEXT.test(part.text));
  const fromParts = parts.map(({ text }) => apiEvidence(memberContext, { shows: 'quote', text }));
  const line = findNewestLine(memberContext.facts, WAITING_FOR_LEADER);
  if (line === null || !isRecentLine(line, getMemberTime(memberContext.observation))) return fromParts;
  // If the daemon is not ready, its newest log line shows what it is waiting for. If it is online, only a fresh line
  // counts, because older lines date from its startup.
  const fresh = line.at !== null && getMemberTime(memberContext.observation) - line.at < NO_LEADER_MAX_AGE_MS;
  if (isReady(memberContext) ? !fresh : getWaitReason(memberContext.facts) !== 'leader') return fromParts;
  return [...fromParts, logEvidence(memberContext.member, line)];
}

/**
 * Reports online members whose last heartbeat is older than `cluster.offline_threshold`. Offline members are covered by
 * other rules, and so are those in `explained`. LXD shows members as OFFLINE just after a start, so the finding is only informational after a recent
 * start or change of leader.
 */
export function heartbeatRules(context: DiagnosisContext, explained: ReadonlySet<string>): readonly Finding[] {
  const thresholdS = context.offlineThresholdMs / 1000;
  const withHeartbeat = context.reached.flatMap((node) =>
    isReady(node) && !isStandalone(node) && node.heartbeat !== null ? [{ ...node, ...node.heartbeat }] : [],
  );
  const stale = withHeartbeat.filter(({ member, isLate }) => isLate && !explained.has(member));
  const fresh = withHeartbeat.some(({ isLate }) => !isLate);
  // Without any heartbeat, the start of any member may have brought a new leader.
  const isLeaderNew = withHeartbeat.some(
    (node) => hasStartedRecently(node) || node.ageMs <= context.offlineThresholdMs + NEW_LEADER_MS,
  );
  const isExplainedByStart = hasRecentOutage(context) || (fresh ? stale.every(hasStartedRecently) : isLeaderNew);
  const leader =
    fresh || isExplainedByStart ? undefined : withHeartbeat.find((node) => findLeaderName(node) === node.member);
  return reportIfAny(stale, {
    kind: 'heartbeat-stale',
    says: {
      ages: stale.map(({ member, ageMs }) => ({ member, ageMs })),
      thresholdS,
      areOthersFresh: fresh,
      isStart: isExplainedByStart,
      ...(leader !== undefined && { leader: leader.member }),
    },
    severity: isExplainedByStart ? 'info' : 'warning',
    evidence: stale.flatMap((node) => heartbeatEvidence(context, node, thresholdS)),
  });
}

/** A new leader has sent heartbeats within this time after the old ones became stale. */
const NEW_LEADER_MS = 40_000;

/**
 * Returns whether the daemon started or logged a failed or blocked start within the last minute, or systemd's restart counter changed
 * during the probe.
 */
function hasStartedRecently(memberContext: ReachableMember): boolean {
  const now = getMemberTime(memberContext.observation);
  const unit = memberContext.facts.unit;
  if (hasJustStarted(memberContext)) return true;
  if (unit !== null && unit.restartsLater !== null && unit.restarts !== unit.restartsLater) return true;
  return memberContext.facts.log.some(
    (line) =>
      line.at !== null && now - line.at < 60_000 && ['fatal', 'blocked', 'fatal_refuse'].includes(line.severity),
  );
}

export const QUORUM_SOURCES: SourceTable<QuorumParams> = {
  'quorum-lost': onAnyMember((node) => node.history === 'current', proves('quorum')),
  'heartbeat-stale': onMember(proves('heartbeat')),
};
