/**
 * Decides whether another probe a few seconds later could give a different result. A busy host can exceed the probe's
 * timeouts, and crash-looping members are often caught between two states. The result only triggers another probe: an
 * inconclusive probe never permits a change.
 */
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import { APPLICATION_ERRORS } from '../domain/diagnosis/shared/dial-errors.ts';
import { isWrapperError, findNewestFatal, WAITING_FOR_LEADER } from '../domain/diagnosis/facts/log-analysis.ts';
import type { Diagnosis } from '../domain/diagnosis/types.ts';
import type { Finding } from '../domain/finding/finding.ts';
import type { ClusterObservation, MemberFacts, MemberObservation } from '../domain/observation/observation.ts';

export interface ProbeResult {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

/** Refusal reasons that persist until an operator acts, regardless of what else the probe missed. */
const PERSISTENT_REFUSALS: ReadonlySet<RefusalCode> = new Set([
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'not-root',
  'program-missing',
  'program-refused',
  'program-outdated',
  'read-only',
  'group-not-allowed',
  'held-elsewhere',
  'lxd-missing',
  'not-a-snap',
  'not-clustered',
  'inventory-mismatch',
  'patch-left-over',
  'recovery-tarball',
  'schema-newer',
  'local-schema-newer',
  'raft-damaged',
  'certificate-expired',
]);

/** Startup errors caused by the loss of the database leader. They do not indicate a problem with the member itself. */
const LOST_LEADER: ReadonlySet<string> = new Set(['engine_error', ...WAITING_FOR_LEADER]);

/** A daemon that has been starting for less than this time (ms) is about to come online, wait or fail. */
const JUST_STARTED_MS = 60_000;

/** Facts are missing although every member accepted the connection. */
export function isProbeIncomplete({ observation, diagnosis }: ProbeResult): boolean {
  return !observation.members.some(isInaccessible) && hasGaps({ observation, diagnosis });
}

/** `codes` are the reasons of the refusal that the planner derived from this probe. */
export function isRefusalInconclusive(codes: readonly RefusalCode[], result: ProbeResult): boolean {
  const { observation, diagnosis } = result;
  if (codes.some((code) => PERSISTENT_REFUSALS.has(code))) return false;
  if (codes.includes('member-unreachable') && observation.members.some(isInaccessible)) return false;
  const facts = observation.members.flatMap((member) => member.facts ?? []);
  return (
    (codes.includes('probe-incomplete') && !diagnosis.findings.some(isRejectedByPeers)) ||
    hasGaps(result) ||
    diagnosis.findings.some(isSettling) ||
    (codes.includes('crash-loop-other-cause') && hasCrashWithoutCause(result)) ||
    (codes.includes('unknown-version') && facts.some(hasTimedOutPart))
  );
}

function hasGaps({ observation, diagnosis }: ProbeResult): boolean {
  return (
    observation.members.some(({ reach }) => reach.kind === 'lost') ||
    diagnosis.findings.some(({ kind }) => kind === 'probe-incomplete')
  );
}

/**
 * Whether the host rejected the connection or never responded. A dropped connection or an unparsable response does not
 * count, because a retry may succeed.
 */
function isInaccessible({ reach }: MemberObservation): boolean {
  return reach.kind !== 'answered' && reach.kind !== 'lost' && reach.kind !== 'garbled';
}

/**
 * Whether the finding is likely to resolve itself: a daemon has just started, or enough voters are running and no known
 * problem prevents a leader election.
 */
function isSettling(finding: Finding): boolean {
  if (finding.kind === 'daemon-stopping') return (finding.says.forMs ?? 0) < JUST_STARTED_MS;
  if (finding.kind === 'daemon-down') {
    return finding.says.of === 'starting' && (finding.says.forMs ?? 0) < JUST_STARTED_MS;
  }
  return finding.kind === 'quorum-lost' && finding.says.of === 'apart' && finding.says.trouble === null;
}

/** The members reject each other, so no further probe can read the cluster database. */
function isRejectedByPeers(finding: Finding): boolean {
  if (finding.kind !== 'quorum-lost' || finding.says.of !== 'apart') return false;
  return finding.says.trouble !== null && APPLICATION_ERRORS.has(finding.says.trouble);
}

function hasCrashWithoutCause({ observation, diagnosis }: ProbeResult): boolean {
  const crashing = new Set(
    diagnosis.members.filter(({ phase }) => phase === 'crash-looping').map(({ member }) => member),
  );
  return observation.members.some(({ member, facts }) => {
    if (facts === null || !crashing.has(member)) return false;
    const fatal = findNewestFatal(facts);
    return fatal === null || isWrapperError(fatal) || LOST_LEADER.has(fatal.pattern);
  });
}

function hasTimedOutPart({ failedParts }: MemberFacts): boolean {
  return failedParts.some(({ reason }) => reason === 'timed-out');
}
