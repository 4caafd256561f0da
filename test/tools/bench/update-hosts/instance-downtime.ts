/** Measures from this machine for how long each instance has no init process on any member. */
import type { Machines } from '../../lab/machines.ts';
import { readInstanceProcesses } from '../../lab/users-judge.ts';

const INTERVAL_MS = 100;
const CONTACT_INTERVAL_MS = 1000;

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
  }, INTERVAL_MS).unref();
  // The lab learns the new PID of a rebooted member's init only when it runs a command there.
  const contacts = setInterval(() => {
    if (listRunning().length < downtimes.size) for (const { name } of lab.members) void lab.sh(name, 'true');
  }, CONTACT_INTERVAL_MS).unref();
  return {
    stop() {
      clearInterval(timer);
      clearInterval(contacts);
      if (listRunning().length < downtimes.size) throw new Error('the monitor does not see every instance running');
      return downtimes;
    },
  };
}
