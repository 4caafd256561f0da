/**
 * Why members that run do not find a leader: what each says of the others when it dials them. Owns the kinds of such trouble; who runs
 * and who has a vote is counted in `quorum.ts`.
 */
import type { LogFact } from '../observation/observation.ts';
import type { DialTrouble } from '../message-params/database.ts';
import { isRecent, newestOf } from './log.ts';
import { memberNow, type ReachedView } from './situation.ts';
import { oneLine } from './text.ts';

/** The first that fits. */
const TROUBLES: readonly (readonly [DialTrouble, RegExp])[] = [
  ['expired', /expired|not yet valid/i],
  ['certificate', /x509|certificate|tls:/i],
  ['forbidden', /\b403\b|forbidden/i],
  ['names', /no such host|server misbehaving|temporary failure in name resolution/i],
  ['own-address', /cannot assign requested address/i],
  ['network', /i\/o timeout|deadline exceeded|timed out|no route to host|network is unreachable|host is down/i],
  ['nobody', /connection refused/i],
];

export interface Dial {
  readonly line: LogFact;
  /** Address that was dialled. */
  readonly server: string;
  /** What stopped it, as it stands. */
  readonly said: string;
}

/** The newest try of each peer, where it failed for a reason of the network or of trust. */
export function failedDials(view: ReachedView): readonly Dial[] {
  const now = memberNow(view.observation);
  const tries = view.facts.log.filter((line) => line.pattern === 'dqlite_attempt' && isRecent(line, now));
  const servers = [...new Set(tries.map((line) => line.captures[1] ?? ''))];
  return servers.flatMap((server) => {
    const line = newestOf(tries.filter((one) => one.captures[1] === server));
    if (line === null || !/server \S+: dial: /.test(line.text)) return [];
    return [{ line, server, said: innermost(line) }];
  });
}

/** The last clause of a chain: `x509: certificate has expired or is not yet valid`. */
function innermost(line: LogFact): string {
  const text = oneLine(line.said ?? line.text).replace(/^.*: dial: /, '');
  const x509 = /x509: .+$/.exec(text)?.[0];
  return x509 ?? text.split(': ').at(-1) ?? text;
}

/** Why they don't talk, and the dial that shows it; null when no log tells. */
export function troubleOf(dials: readonly Dial[]): { readonly trouble: DialTrouble; readonly said: string } | null {
  for (const [trouble, pattern] of TROUBLES) {
    const dial = dials.find(({ line }) => pattern.test(line.said ?? line.text));
    if (dial !== undefined) return { trouble, said: dial.said };
  }
  return null;
}
