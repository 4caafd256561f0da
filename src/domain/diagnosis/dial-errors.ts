/**
 * Explains why running members cannot find a database leader, by classifying the errors that they log when they dial
 * each other. Voters are counted in `quorum.ts`.
 */
import type { DialErrorKind } from '../message-params/finding-params.ts';
import type { LogFact } from '../observation/observation.ts';
import { isRecentLine, pickNewestLine } from './log-analysis.ts';
import { getMemberTime, type ReachableMember } from './diagnosis-context.ts';
import { toSingleLine } from './rule-helpers.ts';

/** Dial error categories in order of precedence: the first match wins. */
const DIAL_ERROR_PATTERNS: readonly (readonly [DialErrorKind, RegExp])[] = [
  ['expired', /expired|not yet valid/i],
  ['certificate', /x509|certificate|tls:/i],
  ['forbidden', /\b403\b|forbidden/i],
  ['names', /no such host|server misbehaving|temporary failure in name resolution/i],
  ['own-address', /cannot assign requested address/i],
  ['network', /i\/o timeout|deadline exceeded|timed out|no route to host|network is unreachable|host is down/i],
  ['nobody', /connection refused/i],
];

export interface FailedDial {
  readonly line: LogFact;
  /** The address that was dialed. */
  readonly server: string;
  /** The innermost error, verbatim. */
  readonly said: string;
}

/** Returns the newest connection attempt to each peer, if it failed with a network or TLS error. */
export function listFailedDials(node: ReachableMember): readonly FailedDial[] {
  const now = getMemberTime(node.observation);
  const attempts = node.facts.log.filter((line) => line.pattern === 'dqlite_attempt' && isRecentLine(line, now));
  const servers = [...new Set(attempts.map((line) => line.captures[1] ?? ''))];
  return servers.flatMap((server) => {
    const line = pickNewestLine(attempts.filter((one) => one.captures[1] === server));
    if (line === null || !/server \S+: dial: /.test(line.text)) return [];
    return [{ line, server, said: getInnermostError(line) }];
  });
}

/** Returns the last clause of an error chain, such as `x509: certificate has expired or is not yet valid`. */
function getInnermostError(line: LogFact): string {
  const text = toSingleLine(line.said ?? line.text).replace(/^.*: dial: /, '');
  const x509 = /x509: .+$/.exec(text)?.[0];
  return x509 ?? text.split(': ').at(-1) ?? text;
}

/**
 * Returns the error category that explains the failed dials, with a matching error text. Null if no category matches.
 */
export function classifyDialErrors(
  dials: readonly FailedDial[],
): { readonly trouble: DialErrorKind; readonly said: string } | null {
  for (const [category, pattern] of DIAL_ERROR_PATTERNS) {
    const dial = dials.find(({ line }) => pattern.test(line.said ?? line.text));
    if (dial !== undefined) return { trouble: category, said: dial.said };
  }
  return null;
}
