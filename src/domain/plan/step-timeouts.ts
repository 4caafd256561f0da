/**
 * Step timeouts, in ms. A timeout covers the step's own wait, plus slack for connecting and for cleanup on the member.
 */
import type { StepMemberInfo } from './step-type.ts';

const SLACK_MS = 15_000;
/**
 * The timeout of a step that only runs a few commands. If the step's outcome is lost, the engine waits this long before
 * it sends the step again.
 */
const SHORT_TIMEOUT_MS = 25_000;
/** Allows for three attempts to change a cluster setting. LXD notifies every member before it responds. */
const SETTING_TIMEOUT_MS = 75_000;
const POLLED_TIMEOUT_MS = 120_000;
/** The assumed archiving and hashing throughput of a slow disk. */
const BYTES_PER_MS = 5_000;
/** Each step of a quorum recovery verifies, archives or unpacks the database several times. */
const DATABASE_PASSES = 3;

export function shortTimeoutMs(): number {
  return SHORT_TIMEOUT_MS;
}

export function settingTimeoutMs(): number {
  return SETTING_TIMEOUT_MS;
}

/** Returns the timeout for one call of a polled step, which waits briefly but may make many requests to LXD. */
export function polledTimeoutMs(): number {
  return POLLED_TIMEOUT_MS;
}

/** Returns the timeout for a script that waits up to `waitS` seconds. */
export function waitTimeoutMs({ waitS }: { readonly waitS: number }): number {
  return waitS * 1000 + SLACK_MS;
}

/** Estimates the time to read the whole database once. */
export function estimateDatabaseReadMs({ facts }: StepMemberInfo): number {
  return (facts.disk?.databaseBytes ?? 0) / BYTES_PER_MS;
}

/** Returns `minMs` plus the time to read the member's database `passes` times, but at most `maxMs`. */
export function scaleWithDatabase(member: StepMemberInfo, passes: number, minMs: number, maxMs: number): number {
  return Math.min(Math.round(minMs + estimateDatabaseReadMs(member) * passes), maxMs);
}

/** Lockstep repeats the call for `waitS`. The run's lease is derived from the timeout, so that covers the whole wait. */
export function getReadingsTimeoutMs({ waitS }: { readonly waitS: number }): number {
  return waitS * 1000 + polledTimeoutMs();
}

export function getBackupTimeoutMs(_params: unknown, member: StepMemberInfo): number {
  return scaleWithDatabase(member, 1, 30_000, 600_000);
}

export function getFileTimeoutMs(_params: unknown, member: StepMemberInfo): number {
  return scaleWithDatabase(member, DATABASE_PASSES, 30_000, 1_800_000);
}
