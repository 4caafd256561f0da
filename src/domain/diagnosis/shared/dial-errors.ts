/** Finds the failed connections between members in their logs and warnings, and classifies the errors. */
import type { Evidence } from '../../finding/finding.ts';
import type { DialErrorKind } from '../../finding/shared-params.ts';
import type { LogFact } from '../../observation/observation.ts';
import type { MemberContext, ReachableMember } from '../diagnosis-context.ts';
import { isRecentLine, pickNewestLine } from '../facts/log-analysis.ts';
import { apiEvidence, logEvidence } from './rule-helpers.ts';
import { normalizeAddress } from '../../observation/cluster-address.ts';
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

export interface LinkFailure {
  /** Null if the error is of no known category. */
  readonly trouble: DialErrorKind | null;
  /** The innermost error if it comes from the log. Untrusted member output. */
  readonly said: string | null;
  readonly evidence: Evidence;
}

export function findLoggedFailure(from: ReachableMember, to: ReachableMember): LinkFailure | null {
  const address = to.facts.clusterAddress ?? to.row?.address ?? null;
  const error = address === null ? undefined : findLatestError(from, to, address);
  if (error === undefined) return null;
  const trouble = DIAL_ERROR_PATTERNS.find(([, pattern]) => pattern.test(error.text))?.[0] ?? null;
  return { trouble, said: getInnermostError(error.text), evidence: error.evidence };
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
export function selectTellingLink<Link extends LinkFailure>(links: readonly Link[]): Link | null {
  const categories = [...DIAL_ERROR_PATTERNS.map(([category]) => category), 'large-packets'];
  return categories.flatMap((category) => links.filter(({ trouble }) => trouble === category))[0] ?? null;
}
