/** Decides which probes measure a member's storage pools, and carries the last measurement over to the others. */
import { assessPool } from '../domain/diagnosis/shared/pool-state.ts';
import { isLow, listFileSystems } from '../domain/diagnosis/shared/disk-space.ts';
import type { MemberFacts, MemberObservation } from '../domain/observation/observation.ts';
import { type LocalPool, POOL_INTERVAL_MS } from '../domain/observation/storage-facts.ts';

/** An operator's `status` must not repeat an old measurement, but a run probes every few seconds. */
const SHORT_INTERVAL_MS = 10_000;

export interface PoolReadings {
  isDue(key: string, now: number, probe: { readonly isMonitoring: boolean; readonly testsLinks: boolean }): boolean;
  complete(key: string, observation: MemberObservation, probe: { readonly wasAsked: boolean }): MemberObservation;
}

interface Reading {
  readonly at: number;
  readonly pools: readonly LocalPool[] | undefined;
  readonly isLow: boolean;
  /** A pool has failed or is unknown. Monitoring confirms that with its next probe, which must measure it again. */
  readonly isBroken: boolean;
}

function toReading(at: number, facts: MemberFacts): Reading {
  const pools = facts.poolSpace;
  return {
    at,
    pools,
    isLow: listFileSystems(facts).some(isLow),
    isBroken: pools?.some((pool) => assessPool(pool, facts).kind !== 'working') === true,
  };
}

export function createPoolReadings(): PoolReadings {
  const readings = new Map<string, Reading>();
  const findCurrent = (key: string, now: number, maxAgeMs: number): Reading | undefined => {
    const last = readings.get(key);
    return last !== undefined && Math.abs(now - last.at) < maxAgeMs ? last : undefined;
  };
  return {
    isDue(key, now, { isMonitoring, testsLinks }) {
      const last = readings.get(key);
      // An operator who has just made room must see that, or they would delete more.
      if (last === undefined || last.isBroken || (last.isLow && !isMonitoring)) return true;
      // Monitoring tests the links in every probe during an alert, whose end it should see as soon.
      const isUrgent = !isMonitoring || (last.isLow && testsLinks);
      return findCurrent(key, now, isUrgent ? SHORT_INTERVAL_MS : POOL_INTERVAL_MS) === undefined;
    },
    complete(key, observation, { wasAsked }) {
      const { facts, at } = observation;
      // A daemon that is not online was not asked, and its pools may change before it is.
      if (facts?.nodes?.source !== 'live' || facts.ready !== 'ready') {
        readings.delete(key);
        return observation;
      }
      // A member with a suspended zpool reports its pools without being asked.
      if (wasAsked || facts.poolSpace !== undefined) readings.set(key, toReading(at, facts));
      const pools = findCurrent(key, at, 2 * POOL_INTERVAL_MS)?.pools;
      return pools === undefined ? observation : { ...observation, facts: { ...facts, poolSpace: pools } };
    },
  };
}
