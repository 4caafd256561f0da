/** Computes when monitoring probes next. The caller supplies the random number for the jitter. */

/** Vary the interval by up to 10% either way, so that the probes of different clusters do not synchronize. */
const JITTER = 0.1;
const MAX_BACKOFF_FACTOR = 5;
/** The number of consecutive incomplete probes after which the interval starts to grow. */
const PROBES_BEFORE_BACKOFF = 3;

export interface ScheduleInput {
  readonly periodMs: number;
  /** Whether something was observed for the first time and needs confirmation. */
  readonly again: boolean;
  /** The number of consecutive probes in which a member did not respond. */
  readonly incompleteProbes: number;
  /** Whether an alert was sent and has not cleared yet. */
  readonly inTrouble: boolean;
  /** A random number from 0 to 1. */
  readonly random: number;
}

/**
 * Returns the time in ms from the start of one probe to the start of the next. It is a quarter of the period if an
 * observation needs confirmation, and the normal period while an alert is active. Otherwise it backs off to at most
 * five periods while a member does not respond.
 */
export function computeNextProbeDelay({ periodMs, again, incompleteProbes, inTrouble, random }: ScheduleInput): number {
  if (again) return periodMs / 4;
  const factor = inTrouble
    ? 1
    : Math.min(MAX_BACKOFF_FACTOR, Math.max(1, incompleteProbes - PROBES_BEFORE_BACKOFF + 1));
  const jittered = periodMs * factor * (1 - JITTER + 2 * JITTER * random);
  return Math.min(MAX_BACKOFF_FACTOR * periodMs, jittered);
}
