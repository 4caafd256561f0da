/**
 * The observation with what the first look makes of it: the table that is believed and an assessment per member. Every group of
 * rules takes a `Situation` and gives findings; nothing here judges.
 */
import type { ClusterName } from '../common/ids.ts';
import {
  UNREAD_VERSION,
  type ClusterObservation,
  type LogFact,
  type MemberFacts,
  type MemberObservation,
  type NodeRow,
} from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { hasFix } from './fix.ts';
import { installedCount, runningCount } from './binary.ts';
import { isRecent, newestFatal, newestTrouble } from './log.ts';
import { daemonPhase } from './phase.ts';
import { chooseRows } from './rows.ts';
import type { ChosenRows, MemberAssessment } from './types.ts';
import { explainLostLeader } from './lost-leader.ts';

/** A configured member: what was seen of it and what it was taken for. */
export interface MemberView extends MemberAssessment {
  readonly observation: MemberObservation;
}

/** A member that answered with facts. */
export interface ReachedView extends MemberView {
  readonly facts: MemberFacts;
}

export interface Situation {
  readonly cluster: ClusterName;
  readonly observation: ClusterObservation;
  readonly releases: ReleaseTable;
  readonly rows: ChosenRows | null;
  /** In configuration order. */
  readonly members: readonly MemberView[];
  /** Those that answered. */
  readonly reached: readonly ReachedView[];
}

export function situationOf(seen: ClusterObservation, releases: ReleaseTable): Situation {
  const observation = explainLostLeader({ ...seen, members: seen.members.map(onlyAnswered) });
  const rows = chooseRows(observation);
  const assessed = observation.members.map((member) => ({
    ...assess(member, observation.members, rows, releases),
    observation: member,
  }));
  const members = assessed.map((view) => ({ ...view, hasFix: view.hasFix ?? fixOfSameBuild(view, assessed) }));
  const reached = members.flatMap((member) => {
    const facts = member.observation.facts;
    return facts === null ? [] : [{ ...member, facts }];
  });
  return { cluster: observation.cluster, observation, releases, rows, members, reached };
}

/** What the log of another member with the very same build has shown. */
function fixOfSameBuild(own: MemberAssessment, all: readonly MemberAssessment[]): boolean | null {
  const same = all.filter(
    (one) =>
      one.hasFix !== null &&
      one.revision !== null &&
      one.revision === own.revision &&
      one.architecture === own.architecture,
  );
  return same[0]?.hasFix ?? null;
}

/** The member's clock at the moment of its answer: the clock of its log lines. */
export function memberNow(observation: MemberObservation): number {
  return observation.at + (observation.facts?.clockOffsetMs ?? 0);
}

/** Facts count only when they came with an answer. */
function onlyAnswered(member: MemberObservation): MemberObservation {
  return member.reach.kind === 'answered' ? member : { ...member, facts: null };
}

function assess(
  own: MemberObservation,
  all: readonly MemberObservation[],
  rows: ChosenRows | null,
  releases: ReleaseTable,
): MemberAssessment {
  const facts = own.facts;
  const row = rows?.rows.find((one) => one.name === own.member) ?? null;
  if (facts === null) return unseen(own, row);
  const installed = installedCount(own, all, releases);
  return {
    member: own.member,
    reachable: true,
    phase: daemonPhase(facts, memberNow(own)),
    installed,
    running: runningCount(facts),
    row,
    version: facts.snap === null || facts.snap.version === UNREAD_VERSION ? null : facts.snap.version,
    revision: facts.snap?.revision ?? null,
    architecture: facts.architecture,
    hasFix: hasFix(facts, installed, releases),
    instances: facts.instances?.running.length ?? null,
  };
}

function unseen(own: MemberObservation, row: NodeRow | null): MemberAssessment {
  return {
    member: own.member,
    reachable: false,
    phase: 'unknown',
    installed: null,
    running: null,
    row,
    version: null,
    revision: null,
    architecture: null,
    hasFix: null,
    instances: null,
  };
}

/**
 * The line that says why this member is down now; null for one that serves, and for one that was stopped in good order, whose last
 * failure is history. A unit that gave up keeps its cause however old it is.
 */
export function currentFatal(view: ReachedView): LogFact | null {
  const { facts, phase } = view;
  if (phase === 'serving') return null;
  const gaveUp = facts.unit?.activeState === 'failed' || facts.stateFile === 'crashed';
  const line = newestFatal(facts) ?? (phase === 'crash-looping' || gaveUp ? newestTrouble(facts) : null);
  if (line === null) return null;
  if (phase === 'stopped') return gaveUp ? line : null;
  return isRecent(line, memberNow(view.observation)) ? line : null;
}
