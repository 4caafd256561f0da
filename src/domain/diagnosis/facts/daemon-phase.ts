/**
 * Determines a daemon's phase from several facts: two samples of systemd's restart counter, the readiness response, the
 * snap's state file and the log. A single sample is not enough. During a crash loop the unit is `active` and the socket
 * exists about half of the time, and a waiting daemon returns the same 503 as a daemon that is about to fail.
 */
import type { LogFact, MemberFacts, UnitFacts, DaemonPhase } from '../../observation/observation.ts';
import {
  isLoggedAfter,
  isRecentLine,
  findNewestFatal,
  findNewestLine,
  WAITING_FOR_LEADER,
  WAITING_FOR_VERSIONS,
} from './log-analysis.ts';

/**
 * Every iteration of a crash loop first logs that it is looking for a leader, which can take a while on a busy host. A
 * daemon counts as waiting for a leader, rather than crash-looping, only after it has gone this long without another
 * failure.
 */
const CRASH_LOOP_ITERATION_MS = 60_000;

/** `now` is the time of the probe response on the member's clock. If it is null, the age of log lines is ignored. */
export function getDaemonPhase(facts: MemberFacts, now: number | null = null): DaemonPhase {
  if (facts.ready === 'ready') return 'serving';
  if (facts.process?.state === 'suspended') return 'unknown';
  const unit = facts.unit;
  if (unit === null) return facts.ready === 'not-ready' ? getNotReadyPhase(facts, null, now) : 'unknown';
  if (isRestarting(unit)) return isReloading(facts, unit, now) ? 'unknown' : 'crash-looping';
  switch (unit.activeState) {
    case 'failed':
    case 'inactive':
      // A process that runs while the unit is inactive is an orphaned daemon, which fits none of the other phases.
      return facts.process === null ? 'stopped' : 'unknown';
    case 'deactivating':
      return 'unknown';
    default:
      return getNotReadyPhase(facts, unit, now);
  }
}

/**
 * Returns whether systemd has scheduled a restart, or its restart counter increased between the probe's two samples.
 */
function isRestarting(unit: UnitFacts): boolean {
  if (unit.subState === 'auto-restart' || unit.subState === 'auto-restart-queued') return true;
  return unit.restarts !== null && unit.restartsLater !== null && unit.restartsLater > unit.restarts;
}

/**
 * A reload ends a daemon that has worked, and has systemd restart it once. The state file says so until the new daemon's
 * script empties it, after which the unit's first sample may be the only sign of the reload.
 */
function isReloading(facts: MemberFacts, unit: UnitFacts, now: number | null): boolean {
  const { stateFile, process } = facts;
  if (stateFile === 'crashed' || (unit.restartsLater ?? 0) - (unit.restarts ?? Infinity) > 1) return false;
  if (unit.activeState === 'reloading') return true;
  if (stateFile !== 'reload') return false;
  // A crash loop can have this state file too, if it was reloaded or its script fails before emptying the file.
  return (process?.ageMs ?? 0) > CRASH_LOOP_ITERATION_MS || !hasRestartedRepeatedly(facts, now);
}

/** Returns whether the journal shows more than one restart in the last minute. */
function hasRestartedRepeatedly({ log }: MemberFacts, now: number | null): boolean {
  const restarts = log.filter(({ pattern }) => pattern === 'systemd_restart');
  return restarts.filter(({ at }) => at === null || now === null || now - at <= CRASH_LOOP_ITERATION_MS).length > 1;
}

/**
 * Classifies a daemon that is not ready although its unit is active or unreadable. It may be between two crashes,
 * waiting, or just started.
 */
function getNotReadyPhase(facts: MemberFacts, unit: UnitFacts | null, now: number | null): DaemonPhase {
  const restarts = unit?.restartsLater ?? unit?.restarts ?? null;
  const newest = findNewestFatal(facts);
  const fatal = newest !== null && isRecentLine(newest, now) ? newest : null;
  const wait = findNewestLine(facts, [...WAITING_FOR_VERSIONS, ...WAITING_FOR_LEADER]);
  if (facts.stateFile === 'crashed') return 'crash-looping';
  if (fatal !== null && restarts !== 0 && !isFailureSuperseded(facts, fatal, now))
    return restarts === null ? 'unknown' : 'crash-looping';
  if (facts.ready !== 'not-ready' || facts.notReadyReason === 'shutting-down') return 'unknown';
  // The daemon is not ready, has restarted before, and has logged no reason to wait. It could be waiting or about to
  // fail.
  if (wait === null && restarts !== null && restarts > 0) return 'unknown';
  return 'waiting';
}

/**
 * Returns whether the daemon has got past a fatal error. A process that has outlived a crash loop's iteration has. A later line about waiting for other members' versions proves
 * this immediately. A later line about looking for a leader proves it only after `CRASH_LOOP_ITERATION_MS`.
 */
function isFailureSuperseded(facts: MemberFacts, fatal: LogFact, now: number | null): boolean {
  if ((facts.process?.ageMs ?? 0) > CRASH_LOOP_ITERATION_MS) return true;
  const versions = findNewestLine(facts, WAITING_FOR_VERSIONS);
  if (versions !== null && isLoggedAfter(facts, versions, fatal)) return true;
  const leader = findNewestLine(facts, WAITING_FOR_LEADER);
  if (leader === null || !isLoggedAfter(facts, leader, fatal)) return false;
  return now === null || fatal.at === null || now - fatal.at > CRASH_LOOP_ITERATION_MS;
}
