/** Computes when monitoring probes next. The caller supplies the random number for the jitter. */

/** Vary the interval by up to 10% either way, so that the probes of different clusters do not synchronize. */
const JITTER = 0.1;

export interface ScheduleInput {
  readonly periodMs: number;
  /** Whether something was observed for the first time and needs confirmation. */
  readonly again: boolean;
  /** A random number from 0 to 1. */
  readonly random: number;
}

/** Returns the time in ms from the start of one probe to the start of the next. */
export function computeNextProbeDelay({ periodMs, again, random }: ScheduleInput): number {
  return again ? periodMs / 4 : periodMs * (1 - JITTER + 2 * JITTER * random);
}
