/** Computes when monitoring probes next. The caller supplies the random number for the jitter. */
import type { OpenProblem } from '../problems/record.ts';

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

/** A link that breaks without any other symptom is found within this time. */
const MAX_LINK_TEST_INTERVAL_MS = 5 * 60_000;

interface LinkTestInput {
  readonly sinceLastMs: number;
  readonly periodMs: number;
  readonly problems: readonly Pick<OpenProblem, 'kind' | 'isAlert'>[];
}

/** Whether the next probe tests the links. Only a test shows that a broken one still is, or which one causes an outage. */
export function isLinkTestDue({ sinceLastMs, periodMs, problems }: LinkTestInput): boolean {
  const isNeeded = problems.some(({ kind, isAlert }) => isAlert || kind === 'peer-unreachable');
  return isNeeded || sinceLastMs + periodMs * (1 + JITTER) >= MAX_LINK_TEST_INTERVAL_MS;
}
