/**
 * Taking a cluster over from another installation of Lockstep that is gone: who holds it, what its run had planned, and the observation
 * without what the take-over itself removes, so that one plans for the cluster as it will be then. Pure.
 */
import { foreignMarker } from '../diagnosis/held.ts';
import { patchMark, requireRunId, type MemberName, type RunId } from '../common/ids.ts';
import type { ClusterObservation, MemberObservation } from '../observation/observation.ts';

/** What is found on members of a run. */
export type TraceCode = 'backup' | 'patch-unread' | 'patch-taken' | 'hold';

interface Trace {
  readonly what: TraceCode;
  readonly members: readonly MemberName[];
}

/** Another installation's run whose marker gives way. */
export interface TakenOver {
  readonly installation: string;
  readonly run: RunId;
  /** Who asked for that run, as one word. */
  readonly by: string;
  /** On Lockstep's clock, ms; null where it is not known. */
  readonly since: number | null;
  readonly until: number;
  readonly members: readonly MemberName[];
  /** Its strategy, as its marker's neighbour says; null where an older version held it. */
  readonly planned: string | null;
  /** What `cluster.healing_threshold` was before it, in s; null where that run leaves it alone. */
  readonly healingS: number | null;
  /** Text in plans from before. */
  readonly traces: readonly (string | Trace)[];
}

/** What a member tells of the run that holds it. */
export interface HolderTraces {
  readonly member: MemberName;
  readonly since: number | null;
  readonly planned: string | null;
  readonly healingS: number | null;
  readonly found: readonly TraceCode[];
}

export function holdersOf({ members }: ClusterObservation, traces: readonly HolderTraces[]): readonly TakenOver[] {
  const held = members.flatMap((one) => {
    const marker = one.facts === null ? null : foreignMarker(one.facts.marker);
    return marker === null ? [] : [{ member: one.member, marker }];
  });
  const runs = new Map(held.map(({ marker }) => [`${marker.installation} ${marker.run}`, marker]));
  return [...runs].map(([key, { installation, run, by }]) => {
    const own = held.filter(({ marker }) => `${marker.installation} ${marker.run}` === key);
    const names = own.map(({ member }) => member);
    const told = traces.filter(({ member }) => names.includes(member));
    const begun = told.flatMap(({ since }) => since ?? []);
    const found = [...new Set(told.flatMap((one) => one.found))];
    return {
      installation,
      run: requireRunId(run),
      by,
      since: begun.length === 0 ? null : Math.min(...begun),
      until: Math.max(...own.map(({ marker }) => marker.until)),
      members: names,
      planned: told.find(({ planned }) => planned !== null)?.planned ?? null,
      healingS: told.find(({ healingS }) => healingS !== null)?.healingS ?? null,
      traces: found.map((what) => ({
        what,
        members: told.filter((one) => one.found.includes(what)).map(({ member }) => member),
      })),
    };
  });
}

/** As it is once those markers have given way, and the unread patch files of their runs with them. */
export function withoutHolders(observation: ClusterObservation, holders: readonly TakenOver[]): ClusterObservation {
  return { ...observation, members: observation.members.map((member) => without(member, holders)) };
}

function without(member: MemberObservation, holders: readonly TakenOver[]): MemberObservation {
  const { facts } = member;
  const marker = facts === null ? null : foreignMarker(facts.marker);
  const holder = holders.find((one) => one.installation === marker?.installation && one.run === marker.run);
  if (facts === null || holder === undefined) return member;
  const { leftovers } = facts;
  const isItsFile = leftovers?.patchGlobal?.split('\n')[0] === patchMark(holder.run);
  const left = leftovers !== null && isItsFile ? { ...leftovers, patchGlobal: null } : leftovers;
  return { ...member, facts: { ...facts, marker: null, leftovers: left } };
}
