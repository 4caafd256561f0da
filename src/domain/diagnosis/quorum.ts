/**
 * The database's majority (`quorum-lost`) and its pulse (`heartbeat-stale`). A live read of the table is proof of a quorum; its
 * absence is proof of nothing, so a loss is claimed only from stopped voters or from a daemon that says it finds no leader.
 */
import { type Evidence, type Finding, findingOf } from '../finding/finding.ts';
import type { RaftNode } from '../observation/observation.ts';
import { commandTo } from '../finding/remediation.ts';
import { isRecent, newestLine, WAITING_FOR_LEADER, waitsFor } from './log.ts';
import { heartbeatAgeMs, offlineThresholdMs } from './reach.ts';
import { failedDials, troubleOf } from './peers.ts';
import { memberNow, type ReachedView, type Situation } from './situation.ts';
import { standsAlone } from './membership.ts';
import { isServing } from './skew.ts';
import { logEvidence, namesOf, snapEvidence } from './text.ts';

export function quorumRules(situation: Situation): readonly Finding[] {
  return [...quorumLost(situation), ...heartbeatStale(situation)];
}

/** Whether the loss of the majority already says why the table can't be read live. */
export function lacksQuorum(situation: Situation): boolean {
  return quorumLost(situation).length > 0;
}

interface Voters {
  readonly total: number;
  readonly nodes: readonly RaftNode[];
  /** Reached, and nothing runs there. */
  readonly stopped: readonly ReachedView[];
}

/** A line of a serving daemon about a missing leader counts for so long, in ms. */
const FRESH_MS = 120_000;

const NO_LEADER_TEXT = /no available dqlite leader|no known leader|Failed to begin transaction/i;

function quorumLost(situation: Situation): readonly Finding[] {
  if (situation.rows?.source === 'live') return [];
  const alive = situation.reached.filter((view) => view.phase === 'serving' || view.phase === 'waiting');
  if (alive.length === 0) return [];
  const voters = votersOf(situation);
  const needed = Math.floor((voters?.total ?? situation.members.length) / 2) + 1;
  const stopped = voters?.stopped ?? [];
  const said = alive.flatMap(leaderless);
  const minority = voters !== null && voters.total - stopped.length < needed;
  if (!minority && said.length === 0) return [];
  const running = alive.filter((view) => voters === null || voters.nodes.some((node) => isNodeOf(node, view)));
  // Who crash-loops is up again and again: enough of them make a leader, and why they fail is the story.
  const looping = situation.reached.filter(({ phase }) => phase === 'crash-looping');
  if (!minority && running.length < needed && running.length + looping.length >= needed) return [];
  const story = { situation, alive, stopped, running, said, needed, total: voters?.total ?? situation.members.length };
  if (stopped.length === 0 && running.length >= needed) return [apart(story)];
  return [missing(story)];
}

interface Leaderless {
  readonly situation: Situation;
  readonly alive: readonly ReachedView[];
  readonly stopped: readonly ReachedView[];
  /** Voters whose daemon lives. */
  readonly running: readonly ReachedView[];
  readonly said: readonly Evidence[];
  readonly needed: number;
  readonly total: number;
}

/** Enough voters run: what is missing is not they, but the way between them. */
function apart({ situation, alive, running, said }: Leaderless): Finding {
  const dials = running.flatMap((view) => failedDials(view).map((dial) => ({ ...dial, member: view.member })));
  const told = troubleOf(dials);
  return findingOf(
    {
      kind: 'quorum-lost',
      members: namesOf(alive),
      says: { of: 'apart', running: namesOf(running), trouble: told?.trouble ?? null, said: told?.said ?? null },
    },
    {
      severity: 'critical',
      evidence: [...dials.map(({ member, line }) => logEvidence(member, line)), ...said],
      command: commandTo('status', situation.cluster),
    },
  );
}

/** Too few voters run. Some are stopped and can be started; of others only a person knows whether they ever come back. */
function missing({ situation, alive, stopped, running, said, needed, total }: Leaderless): Finding {
  const unseen = situation.members.filter((view) => !view.reachable);
  const startable = stopped.length > 0 && running.length + stopped.length >= needed;
  const [survivor] = running.length > 0 ? running : alive;
  return findingOf(
    {
      kind: 'quorum-lost',
      members: namesOf(alive),
      says: {
        of: 'missing',
        stopped: namesOf(stopped),
        unseen: namesOf(unseen),
        running: running.length,
        needed,
        voters: total,
        survivor: startable ? null : (survivor?.member ?? null),
      },
    },
    {
      severity: 'critical',
      evidence: [
        ...stopped.map((view) =>
          snapEvidence(view, { shows: 'stopped-voter', active: view.facts.unit?.activeState ?? null }),
        ),
        ...said,
      ],
      command: commandTo('status', situation.cluster),
    },
  );
}

/** What a living daemon itself says of a missing leader, now. */
function leaderless(view: ReachedView): readonly Evidence[] {
  const parts = view.facts.failedParts.filter((part) => NO_LEADER_TEXT.test(part.text));
  const fromParts = parts.map((part) => ({
    member: view.member,
    source: 'api' as const,
    at: view.observation.at,
    says: { shows: 'quote' as const, text: part.text },
  }));
  const line = newestLine(view.facts, WAITING_FOR_LEADER);
  if (line === null || !isRecent(line, memberNow(view.observation))) return fromParts;
  // A daemon that is not ready: what it waits for is in its newest line. On a serving one only a fresh line is not of its start.
  const fresh = line.at !== null && memberNow(view.observation) - line.at < FRESH_MS;
  if (isServing(view) ? !fresh : waitsFor(view.facts) !== 'leader') return fromParts;
  return [...fromParts, logEvidence(view.member, line)];
}

/** The voters as a member's local database lists them; null when nobody's could be read. */
function votersOf(situation: Situation): Voters | null {
  const lists = situation.reached.flatMap((view) =>
    view.facts.raft === null ? [] : [{ view, raft: view.facts.raft }],
  );
  const best = lists.find(({ view }) => isServing(view)) ?? lists[0];
  const voters = best?.raft.filter((node) => node.role === 'voter') ?? [];
  if (voters.length === 0) return null;
  const stopped = situation.reached.filter(
    (view) => view.phase === 'stopped' && voters.some((node) => isNodeOf(node, view)),
  );
  return { total: voters.length, nodes: voters, stopped };
}

function isNodeOf(node: RaftNode, view: ReachedView): boolean {
  const address = view.facts.clusterAddress ?? view.row?.address ?? null;
  return address === null ? node.name === view.member : node.address === address;
}

/**
 * Members that say they serve while the cluster has not heard of them for longer than it tolerates. Down members are told of
 * elsewhere; OFFLINE right after a start disproves nothing, so a fresh start and a wholly stale table are information only.
 */
function heartbeatStale(situation: Situation): readonly Finding[] {
  const threshold = offlineThresholdMs(situation);
  const aged = situation.reached.flatMap((view) => {
    const ageMs = heartbeatAgeMs(situation, view);
    return isServing(view) && !standsAlone(view) && ageMs !== null ? [{ ...view, ageMs }] : [];
  });
  const stale = aged.filter((view) => view.ageMs > threshold);
  if (stale.length === 0) return [];
  const fresh = stale.length < aged.length;
  // A start explains silence for a while, and only for a while.
  const explained = stale.every((view) => startedLately(view) || (!fresh && view.ageMs < STARTING_MS));
  return [
    findingOf(
      {
        kind: 'heartbeat-stale',
        members: namesOf(stale),
        says: {
          ages: stale.map(({ member, ageMs }) => ({ member, ageMs })),
          thresholdS: threshold / 1000,
          areOthersFresh: fresh,
          isStart: explained,
        },
      },
      {
        severity: explained ? 'info' : 'warning',
        evidence: stale.flatMap((view) => {
          const rows = situation.rows;
          if (rows === null) return [];
          const says = {
            shows: 'heartbeat',
            of: view.member,
            agoS: Math.round(view.ageMs / 1000),
            reader: rows.member,
            thresholdS: threshold / 1000,
          } as const;
          return [{ member: view.member, source: 'row' as const, at: rows.at, says }];
        }),
        command: commandTo('status', situation.cluster),
      },
    ),
  ];
}

/** A restart of the whole cluster takes some minutes at most until heartbeats go round, in ms. */
const STARTING_MS = 5 * 60_000;

/** Its log still shows failed or waiting starts of the last minutes, or the counter moved while we looked. */
function startedLately(view: ReachedView): boolean {
  const now = memberNow(view.observation);
  const unit = view.facts.unit;
  if (unit !== null && unit.restartsLater !== null && unit.restarts !== unit.restartsLater) return true;
  return view.facts.log.some(
    (line) =>
      line.at !== null && now - line.at < 60_000 && ['fatal', 'blocked', 'fatal_refuse'].includes(line.severity),
  );
}
