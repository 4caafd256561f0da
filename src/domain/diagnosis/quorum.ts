/**
 * Rules for database quorum (`quorum-lost`) and heartbeats (`heartbeat-stale`). A live read of the nodes table proves
 * that there is quorum, but a failed read proves nothing. Loss of quorum is therefore reported only if too many voters
 * are stopped or a daemon reports that it cannot find a leader.
 */
import { type Evidence, type Finding, createFinding } from '../finding/finding.ts';
import type { RaftNode } from '../observation/observation.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import { isRecentLine, findNewestLine, WAITING_FOR_LEADER, getWaitReason } from './log-analysis.ts';
import { getHeartbeatAgeMs, getOfflineThresholdMs } from './connectivity.ts';
import { listFailedDials, classifyDialErrors } from './dial-errors.ts';
import { getMemberTime, type ReachableMember, type DiagnosisContext } from './diagnosis-context.ts';
import { isStandalone } from './membership.ts';
import { isMemberOnline } from './version-skew.ts';
import { logEvidence, memberNames, snapEvidence } from './rule-helpers.ts';

export function quorumRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkQuorum(context), ...checkHeartbeats(context)];
}

/** Returns whether quorum is lost, which already explains why the nodes table cannot be read live. */
export function lacksQuorum(context: DiagnosisContext): boolean {
  return checkQuorum(context).length > 0;
}

interface Voters {
  readonly total: number;
  readonly nodes: readonly RaftNode[];
  /** Voters that are reachable but whose LXD is stopped. */
  readonly stopped: readonly ReachableMember[];
}

/** How long a "no leader" log line from an online daemon counts as evidence. */
const NO_LEADER_MAX_AGE_MS = 120_000;

const NO_LEADER_TEXT = /no available dqlite leader|no known leader|Failed to begin transaction/i;

function checkQuorum(context: DiagnosisContext): readonly Finding[] {
  if (context.rows?.source === 'live') return [];
  const alive = context.reached.filter(
    (memberContext) => memberContext.phase === 'serving' || memberContext.phase === 'waiting',
  );
  if (alive.length === 0) return [];
  const voters = findVoters(context);
  const needed = Math.floor((voters?.total ?? context.members.length) / 2) + 1;
  const stopped = voters?.stopped ?? [];
  const noLeaderEvidence = alive.flatMap(findNoLeaderEvidence);
  const isMinority = voters !== null && voters.total - stopped.length < needed;
  if (!isMinority && noLeaderEvidence.length === 0) return [];
  const running = alive.filter(
    (memberContext) => voters === null || voters.nodes.some((raftNode) => isRaftNodeOf(raftNode, memberContext)),
  );
  // Crash-looping members are up intermittently and can elect a leader if there are enough of them. The root cause is
  // then whatever makes them crash.
  const looping = context.reached.filter(({ phase }) => phase === 'crash-looping');
  if (!isMinority && running.length < needed && running.length + looping.length >= needed) return [];
  const quorumState = {
    context,
    alive,
    stopped,
    running,
    noLeaderEvidence,
    needed,
    total: voters?.total ?? context.members.length,
  };
  if (stopped.length === 0 && running.length >= needed) return [reportPartitioned(quorumState)];
  return [reportMissingVoters(quorumState)];
}

interface QuorumState {
  readonly context: DiagnosisContext;
  readonly alive: readonly ReachableMember[];
  readonly stopped: readonly ReachableMember[];
  /** Voters whose daemon is online or waiting. */
  readonly running: readonly ReachableMember[];
  readonly noLeaderEvidence: readonly Evidence[];
  readonly needed: number;
  readonly total: number;
}

/** Reports that enough voters are running but they cannot connect to each other. */
function reportPartitioned({ context, alive, running, noLeaderEvidence }: QuorumState): Finding {
  const dials = running.flatMap((memberContext) =>
    listFailedDials(memberContext).map((dial) => ({ ...dial, member: memberContext.member })),
  );
  const dialError = classifyDialErrors(dials);
  return createFinding(
    {
      kind: 'quorum-lost',
      members: memberNames(alive),
      says: {
        of: 'apart',
        running: memberNames(running),
        trouble: dialError?.trouble ?? null,
        said: dialError?.said ?? null,
      },
    },
    {
      severity: 'critical',
      evidence: [...dials.map(({ member, line }) => logEvidence(member, line)), ...noLeaderEvidence],
      command: buildNextCommand('status', context.cluster),
    },
  );
}

/**
 * Reports that too few voters are running. Stopped voters can be started, but only an operator knows whether
 * unreachable voters will return.
 */
function reportMissingVoters({
  context,
  alive,
  stopped,
  running,
  noLeaderEvidence,
  needed,
  total,
}: QuorumState): Finding {
  const unreachable = context.members.filter((memberContext) => !memberContext.reachable);
  const startable = stopped.length > 0 && running.length + stopped.length >= needed;
  const [survivor] = running.length > 0 ? running : alive;
  return createFinding(
    {
      kind: 'quorum-lost',
      members: memberNames(alive),
      says: {
        of: 'missing',
        stopped: memberNames(stopped),
        unseen: memberNames(unreachable),
        running: running.length,
        needed,
        voters: total,
        survivor: startable ? null : (survivor?.member ?? null),
      },
    },
    {
      severity: 'critical',
      evidence: [
        ...stopped.map((memberContext) =>
          snapEvidence(memberContext, {
            shows: 'stopped-voter',
            active: memberContext.facts.unit?.activeState ?? null,
          }),
        ),
        ...noLeaderEvidence,
      ],
      command: buildNextCommand('status', context.cluster),
    },
  );
}

/** Returns current evidence, from a running daemon's API errors and log, that it cannot find a leader. */
function findNoLeaderEvidence(memberContext: ReachableMember): readonly Evidence[] {
  const parts = memberContext.facts.failedParts.filter((part) => NO_LEADER_TEXT.test(part.text));
  const fromParts = parts.map((part) => ({
    member: memberContext.member,
    source: 'api' as const,
    at: memberContext.observation.at,
    says: { shows: 'quote' as const, text: part.text },
  }));
  const line = findNewestLine(memberContext.facts, WAITING_FOR_LEADER);
  if (line === null || !isRecentLine(line, getMemberTime(memberContext.observation))) return fromParts;
  // If the daemon is not ready, its newest log line shows what it is waiting for. If it is online, only a fresh line
  // counts, because older lines date from its startup.
  const fresh = line.at !== null && getMemberTime(memberContext.observation) - line.at < NO_LEADER_MAX_AGE_MS;
  if (isMemberOnline(memberContext) ? !fresh : getWaitReason(memberContext.facts) !== 'leader') return fromParts;
  return [...fromParts, logEvidence(memberContext.member, line)];
}

/** Returns the voters as listed in a member's local database, or null if no such list could be read. */
function findVoters(context: DiagnosisContext): Voters | null {
  const lists = context.reached.flatMap((memberContext) =>
    memberContext.facts.raft === null ? [] : [{ view: memberContext, raft: memberContext.facts.raft }],
  );
  const best = lists.find(({ view }) => isMemberOnline(view)) ?? lists[0];
  const voters = best?.raft.filter((raftNode) => raftNode.role === 'voter') ?? [];
  if (voters.length === 0) return null;
  const stopped = context.reached.filter(
    (memberContext) =>
      memberContext.phase === 'stopped' && voters.some((raftNode) => isRaftNodeOf(raftNode, memberContext)),
  );
  return { total: voters.length, nodes: voters, stopped };
}

function isRaftNodeOf(raftNode: RaftNode, memberContext: ReachableMember): boolean {
  const address = memberContext.facts.clusterAddress ?? memberContext.row?.address ?? null;
  return address === null ? raftNode.name === memberContext.member : raftNode.address === address;
}

/**
 * Reports online members whose last heartbeat is older than `cluster.offline_threshold`. Offline members are covered by
 * other rules. LXD shows members as OFFLINE just after a start, so the finding is only informational after a recent
 * start, or while all heartbeats are stale.
 */
function checkHeartbeats(context: DiagnosisContext): readonly Finding[] {
  const threshold = getOfflineThresholdMs(context);
  const withHeartbeat = context.reached.flatMap((memberContext) => {
    const ageMs = getHeartbeatAgeMs(context, memberContext);
    return isMemberOnline(memberContext) && !isStandalone(memberContext) && ageMs !== null
      ? [{ ...memberContext, ageMs }]
      : [];
  });
  const stale = withHeartbeat.filter((memberContext) => memberContext.ageMs > threshold);
  if (stale.length === 0) return [];
  const fresh = stale.length < withHeartbeat.length;
  // A recent LXD start explains missing heartbeats, but only for a limited time.
  const isExplainedByStart = stale.every(
    (memberContext) => hasStartedRecently(memberContext) || (!fresh && memberContext.ageMs < HEARTBEAT_STARTUP_MS),
  );
  return [
    createFinding(
      {
        kind: 'heartbeat-stale',
        members: memberNames(stale),
        says: {
          ages: stale.map(({ member, ageMs }) => ({ member, ageMs })),
          thresholdS: threshold / 1000,
          areOthersFresh: fresh,
          isStart: isExplainedByStart,
        },
      },
      {
        severity: isExplainedByStart ? 'info' : 'warning',
        evidence: stale.flatMap((memberContext) => {
          const rows = context.rows;
          if (rows === null) return [];
          const params = {
            shows: 'heartbeat',
            of: memberContext.member,
            agoS: Math.round(memberContext.ageMs / 1000),
            reader: rows.member,
            thresholdS: threshold / 1000,
          } as const;
          return [{ member: memberContext.member, source: 'row' as const, at: rows.at, says: params }];
        }),
        command: buildNextCommand('status', context.cluster),
      },
    ),
  ];
}

/** After a restart of the whole cluster, heartbeats resume within this time. */
const HEARTBEAT_STARTUP_MS = 5 * 60_000;

/**
 * Returns whether the log shows a failed or blocked start within the last minute, or systemd's restart counter changed
 * during the probe.
 */
function hasStartedRecently(memberContext: ReachableMember): boolean {
  const now = getMemberTime(memberContext.observation);
  const unit = memberContext.facts.unit;
  if (unit !== null && unit.restartsLater !== null && unit.restarts !== unit.restartsLater) return true;
  return memberContext.facts.log.some(
    (line) =>
      line.at !== null && now - line.at < 60_000 && ['fatal', 'blocked', 'fatal_refuse'].includes(line.severity),
  );
}
