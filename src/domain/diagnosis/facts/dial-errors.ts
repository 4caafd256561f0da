/**
 * Finds the connections between members that fail, and classifies the failures. A connection that the probe tested
 * takes precedence over the log, except for errors in TLS verification and authorization, which that test cannot see.
 */
import type { Evidence } from '../../finding/finding.ts';
import type { DialErrorKind } from '../../message-params/finding-params.ts';
import type { ConnectionResult, LogFact } from '../../observation/observation.ts';
import type { DiagnosisContext, MemberContext, ReachableMember } from '../diagnosis-context.ts';
import { isRecentLine, pickNewestLine } from './log-analysis.ts';
import { apiEvidence, logEvidence } from '../rule-helpers.ts';
import { normalizeAddress } from '../../observation/cluster-address.ts';
import { isRunning, isReady } from '../../cluster/liveness.ts';
import { getMemberTime, hasLiveRead } from '../../cluster/freshness.ts';
import { toSingleLine } from '../../common/truncate.ts';

/** Dial error categories in order of precedence: the first match wins. */
const DIAL_ERROR_PATTERNS: readonly (readonly [DialErrorKind, RegExp])[] = [
  ['expired', /expired|not yet valid/i],
  ['certificate', /x509|certificate|tls:/i],
  ['forbidden', /\b403\b|forbidden/i],
  ['names', /no such host|server misbehaving|temporary failure in name resolution|\blookup \S+/i],
  ['own-address', /cannot assign requested address/i],
  ['network', /i\/o timeout|deadline exceeded|timed out|timeout|no route to host|network is unreachable|host is down/i],
  ['nobody', /connection refused/i],
];

export const APPLICATION_ERRORS: ReadonlySet<DialErrorKind> = new Set(['expired', 'certificate', 'forbidden']);

const MEASURED_ERRORS: Readonly<Record<ConnectionResult, DialErrorKind | null>> = {
  connected: null,
  unknown: null,
  stalled: 'network',
  'no-handshake': 'network',
  'timed-out': 'network',
  'no-route': 'network',
  refused: 'nobody',
  unresolved: 'names',
};

/** The leader repeats a failed heartbeat every few seconds, so an older line is about a problem that is over. */
const HEARTBEAT_ERROR_MAX_AGE_MS = 120_000;

interface FailedDial {
  readonly line: LogFact;
  /** The address that was dialed. */
  readonly server: string;
}

/** Returns the newest connection attempt to each peer, if it failed with a network or TLS error. */
export function listFailedDials(node: ReachableMember): readonly FailedDial[] {
  const now = getMemberTime(node.observation);
  const attempts = node.facts.log.filter((line) => line.pattern === 'dqlite_attempt' && isRecentLine(line, now));
  const servers = [...new Set(attempts.map((line) => line.captures[1] ?? ''))];
  return servers.flatMap((server) => {
    const line = pickNewestLine(attempts.filter((one) => one.captures[1] === server));
    return line === null || !/server \S+: dial: /.test(line.text) ? [] : [{ line, server: normalizeAddress(server) }];
  });
}

interface ReportedError {
  /** Untrusted member output. */
  readonly text: string;
  /** On the member's clock. */
  readonly at: number | null;
  readonly evidence: Evidence;
}

function toReportedError({ member }: ReachableMember, line: LogFact): ReportedError {
  return { text: line.said ?? line.text, at: line.at, evidence: logEvidence(member, line) };
}

/**
 * Returns the errors of the heartbeats that `from` has sent to a member, newest first. LXD logs them. Incus records
 * only the latest one, in a warning that names the member.
 */
export function listHeartbeatErrors(
  from: ReachableMember,
  to: MemberContext,
  address: string,
): readonly ReportedError[] {
  const logged = from.facts.log
    .filter(({ pattern, text }) => pattern === 'heartbeat_failed' && findHeartbeatTarget(text) === address)
    .map((line) => toReportedError(from, line));
  if (logged.length > 0) return logged.toReversed();
  return (from.facts.warnings ?? [])
    .filter(({ type, entity }) => type === 'offline-member' && entity === (to.row?.name ?? to.member))
    .map(({ message: text, lastSeenAt: at }) => ({ text, at, evidence: apiEvidence(from, { shows: 'quote', text }) }));
}

function findHeartbeatTarget(line: string): string {
  return normalizeAddress(/https:\/\/([^/\s]+)\/|remote="?([^"\s]+)/.exec(line)?.findLast(Boolean) ?? '');
}

/** Returns the last clause of an error chain, such as `x509: certificate has expired or is not yet valid`. */
function getInnermostError(chain: string): string {
  const text = toSingleLine(chain).replace(/^.*: dial: /, '');
  const x509 = /x509: .+$/.exec(text)?.[0];
  return x509 ?? text.split(': ').at(-1) ?? text;
}

export interface BrokenLink {
  readonly from: ReachableMember;
  readonly to: ReachableMember;
  /** Null if the error is of no known category. */
  readonly trouble: DialErrorKind | null;
  /** The innermost error if it comes from the log. Untrusted member output. */
  readonly said: string | null;
  readonly evidence: Evidence;
}

/**
 * Returns the failing connections between members whose daemons both run. A connection to a daemon that is down fails
 * for that reason alone.
 */
export function listBrokenLinks(context: DiagnosisContext): readonly BrokenLink[] {
  const running = context.reached.filter(isRunning);
  return running.flatMap((from) => running.flatMap((to) => findBrokenLink(from, to) ?? []));
}

function findBrokenLink(from: ReachableMember, to: ReachableMember): BrokenLink | null {
  const address = to.facts.clusterAddress ?? to.row?.address ?? null;
  if (address === null) return null;
  const logged = findLoggedFailure(from, to, address);
  const peer = from.facts.connectivity?.peers?.find((one) => one.address === address);
  if (peer === undefined || peer.result === 'unknown') return logged;
  const trouble = MEASURED_ERRORS[peer.result];
  // A daemon that is still starting may not listen yet.
  const isStarting = !isReady(to) && (peer.result === 'refused' || peer.result === 'no-handshake');
  if (trouble === null) return logged?.trouble != null && APPLICATION_ERRORS.has(logged.trouble) ? logged : null;
  if (isStarting) return logged;
  const evidence = apiEvidence(from, { shows: 'connection', address: peer.address, result: peer.result });
  return { from, to, trouble, said: logged?.trouble === trouble ? logged.said : null, evidence };
}

function findLoggedFailure(from: ReachableMember, to: ReachableMember, address: string): BrokenLink | null {
  const error = findLatestError(from, to, address);
  if (error === undefined) return null;
  const trouble = DIAL_ERROR_PATTERNS.find(([, pattern]) => pattern.test(error.text))?.[0] ?? null;
  return { from, to, trouble, said: getInnermostError(error.text), evidence: error.evidence };
}

/** A member that reads the database has got past its failed dials. */
function findLatestError(from: ReachableMember, to: ReachableMember, address: string): ReportedError | undefined {
  if (!hasLiveRead(from)) {
    const dial = listFailedDials(from).find(({ server }) => server === address);
    return dial && toReportedError(from, dial.line);
  }
  const now = getMemberTime(from.observation);
  return listHeartbeatErrors(from, to, address).find(({ at }) => at !== null && now - at < HEARTBEAT_ERROR_MAX_AGE_MS);
}

/** Returns the link whose error best explains the failures. Null if no error is of a known category. */
export function selectTellingLink(links: readonly BrokenLink[]): BrokenLink | null {
  return DIAL_ERROR_PATTERNS.flatMap(([category]) => links.filter(({ trouble }) => trouble === category))[0] ?? null;
}
