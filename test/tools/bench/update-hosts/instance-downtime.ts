/** Measures from this machine for how long each instance has no init process on any member. */
import type { Machines } from '../../lab/machines.ts';
import { readInstanceProcesses } from '../../lab/users-judge.ts';

const INTERVAL_MS = 100;

export interface DowntimeMonitor {
  /** Returns the milliseconds for each instance that ran at the start. */
  stop(): ReadonlyMap<string, number>;
}

export function monitorInstances(lab: Machines): DowntimeMonitor {
  const listRunning = (): readonly string[] => readInstanceProcesses(lab).map(({ name }) => name);
  const downtimes = new Map(listRunning().map((name) => [name, 0]));
  let sampledAt = performance.now();
  const timer = setInterval(() => {
    const [running, now] = [listRunning(), performance.now()];
    for (const [name, ms] of downtimes) {
      if (!running.includes(name)) downtimes.set(name, ms + now - sampledAt);
    }
    sampledAt = now;
  }, INTERVAL_MS);
  return {
    stop() {
      clearInterval(timer);
      return downtimes;
    },
  };
}
