/** Decides which probes measure a member's storage pools, and carries the last measurement over to the others. */
import { isLow } from '../domain/diagnosis/host/space.ts';
import type { MemberObservation, PoolSpace } from '../domain/observation/observation.ts';

const INTERVAL_MS = 4 * 60_000;
/** An operator's `status` must not repeat an old measurement, but a run probes every few seconds. */
const SHORT_INTERVAL_MS = 10_000;

export interface PoolReadings {
  isDue(key: string, now: number, probe: { readonly isMonitoring: boolean; readonly testsLinks: boolean }): boolean;
  complete(key: string, observation: MemberObservation, probe: { readonly wasAsked: boolean }): MemberObservation;
}

export function createPoolReadings(): PoolReadings {
  const readings = new Map<string, { readonly at: number; readonly pools: readonly PoolSpace[] | undefined }>();
  const findCurrent = (key: string, now: number, maxAgeMs: number) => {
    const last = readings.get(key);
    return last !== undefined && Math.abs(now - last.at) < maxAgeMs ? last : undefined;
  };
  return {
    isDue(key, now, { isMonitoring, testsLinks }) {
      const wasLow = readings.get(key)?.pools?.some(({ space }) => space !== null && isLow(space)) === true;
      // Monitoring tests the links in every probe during an alert, whose end it should see as soon.
      const isUrgent = !isMonitoring || (wasLow && testsLinks);
      return findCurrent(key, now, isUrgent ? SHORT_INTERVAL_MS : INTERVAL_MS) === undefined;
    },
    complete(key, observation, { wasAsked }) {
      const { facts, at } = observation;
      // A daemon that is not online was not asked, and its pools may change before it is.
      if (facts?.nodes?.source !== 'live' || facts.ready !== 'ready') {
        readings.delete(key);
        return observation;
      }
      if (wasAsked) readings.set(key, { at, pools: facts.poolSpace });
      const pools = findCurrent(key, at, 2 * INTERVAL_MS)?.pools;
      return pools === undefined ? observation : { ...observation, facts: { ...facts, poolSpace: pools } };
    },
  };
}
