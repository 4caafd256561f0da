/**
 * Pure helpers for taking over a cluster from another Lockstep installation that no longer exists. They determine which
 * runs hold locks and what those runs planned, and they remove those locks from the observation so that the planner
 * sees the cluster as it will be after the takeover.
 */
import { buildPatchHeader, requireRunId, type MemberName, type RunId } from '../common/ids.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';
import { findForeignLock } from '../cluster/host-state.ts';

/** Kinds of artifacts that a run can leave on members. */
export type ArtifactCode = 'backup' | 'patch-unread' | 'patch-taken' | 'hold';

interface LeftoverArtifact {
  readonly what: ArtifactCode;
  readonly members: readonly MemberName[];
}

/** A run of another installation whose lock is preempted. */
export interface PreemptedRun {
  readonly installation: string;
  readonly run: RunId;
  /** The requester of the preempted run, as a single token without spaces. */
  readonly by: string;
  /** When the lock was acquired, in ms on Lockstep's clock, or null if unknown. */
  readonly since: number | null;
  readonly until: number;
  readonly members: readonly MemberName[];
  /** The run's strategy, read from the file next to its lock file. Null if an older Lockstep version wrote the lock. */
  readonly planned: string | null;
  /**
   * The value of `cluster.healing_threshold` before the preempted run, in seconds. Null if the run does not change it.
   */
  readonly healingS: number | null;
  /** Artifacts that the run left behind. Older plans store them as text. */
  readonly traces: readonly (string | LeftoverArtifact)[];
}

/** What one member reports about the run that holds its lock. */
export interface LockOwnerArtifacts {
  readonly member: MemberName;
  readonly since: number | null;
  readonly planned: string | null;
  readonly healingS: number | null;
  readonly found: readonly ArtifactCode[];
}

export function listLockOwners(
  { members }: ClusterObservation,
  artifacts: readonly LockOwnerArtifacts[],
): readonly PreemptedRun[] {
  const locked = members.flatMap((one) => {
    const lock = one.facts === null ? null : findForeignLock(one.facts.marker);
    return lock === null ? [] : [{ member: one.member, marker: lock }];
  });
  const runs = new Map(locked.map(({ marker }) => [`${marker.installation} ${marker.run}`, marker]));
  return [...runs].map(([key, { installation, run, by }]) => {
    const own = locked.filter(({ marker }) => `${marker.installation} ${marker.run}` === key);
    const names = own.map(({ member }) => member);
    const reports = artifacts.filter(({ member }) => names.includes(member));
    const startTimes = reports.flatMap(({ since }) => since ?? []);
    const found = [...new Set(reports.flatMap((one) => one.found))];
    return {
      installation,
      run: requireRunId(run),
      by,
      since: startTimes.length === 0 ? null : Math.min(...startTimes),
      until: Math.max(...own.map(({ marker }) => marker.until)),
      members: names,
      planned: reports.find(({ planned }) => planned !== null)?.planned ?? null,
      healingS: reports.find(({ healingS }) => healingS !== null)?.healingS ?? null,
      traces: found.map((what) => ({
        what,
        members: reports.filter((one) => one.found.includes(what)).map(({ member }) => member),
      })),
    };
  });
}

/** Returns the observation as it will be once the preempted runs' lock files and unconsumed patch files are removed. */
export function withoutPreemptedLocks(
  observation: ClusterObservation,
  owners: readonly PreemptedRun[],
): ClusterObservation {
  return { ...observation, members: observation.members.map((member) => withoutPreemptedLock(member, owners)) };
}

function withoutPreemptedLock(member: MemberObservation, owners: readonly PreemptedRun[]): MemberObservation {
  const { facts } = member;
  const lock = facts === null ? null : findForeignLock(facts.marker);
  const owner = owners.find((one) => one.installation === lock?.installation && one.run === lock.run);
  if (facts === null || owner === undefined) return member;
  const { leftovers } = facts;
  const isOwnersPatch = leftovers?.patchGlobal?.split('\n')[0] === buildPatchHeader(owner.run);
  const remaining = leftovers !== null && isOwnersPatch ? { ...leftovers, patchGlobal: null } : leftovers;
  return { ...member, facts: { ...facts, marker: null, leftovers: remaining } };
}
