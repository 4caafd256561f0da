/** Rule for a database that answers the probe, but keeps timing out for LXD itself. */
import { getDaemonAgeMs, type DiagnosisContext } from '../diagnosis-context.ts';
import type { Finding } from '../../finding/finding.ts';
import { logEvidence, reportIfAny, hasRootCause } from '../rule-helpers.ts';
import { findKnownProblem } from '../../observation/known-problems.ts';
import { getOutageLogEnd } from '../sight/symptom-age.ts';
import { isReady } from '../../cluster/liveness.ts';
import { getMemberTime } from '../../cluster/freshness.ts';

const WINDOW_MS = 10 * 60_000;
const MIN_TIMEOUTS = 3;
/** A change of leader causes a burst of timeouts that is shorter than this. */
const MIN_SPAN_MS = 2 * 60_000;

/** An outage explains the timeouts, so the rule needs all members online, and ignores lines from before its end or any start. */
export function checkSlowDatabase(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  if (hasRootCause(earlier) || !context.members.every(isReady)) return [];
  const windowMs = Math.min(WINDOW_MS, ...context.reached.flatMap((node) => getDaemonAgeMs(node) ?? []));
  const affected = context.reached.flatMap((node) => {
    const id = { kind: 'database-slow', member: node.member, subject: null };
    const predatesOutage = findKnownProblem(context.observation.known, id) !== undefined;
    const outageEnd = predatesOutage ? -Infinity : getOutageLogEnd(context, node);
    const since = Math.max(getMemberTime(node.observation) - windowMs, outageEnd);
    const lines = node.facts.log.filter(
      ({ pattern, at }) => pattern === 'transaction_timeout' && at !== null && at > since,
    );
    const [first, last] = [lines[0], lines.at(-1)];
    // Only the newest lines are kept, so a dense series begins before the first of them.
    const series = node.facts.logSeries?.find(({ key }) => key === 'transaction_timeout');
    const firstAt = Math.min(first?.at ?? 0, Math.max(since, series?.firstAt ?? Infinity));
    const isRepeated = lines.length >= MIN_TIMEOUTS && (last?.at ?? 0) - firstAt >= MIN_SPAN_MS;
    return isRepeated && last !== undefined ? [{ member: node.member, last }] : [];
  });
  return reportIfAny(affected, {
    kind: 'database-slow',
    says: {},
    severity: 'warning',
    evidence: affected.map(({ member, last }) => logEvidence(member, last)),
  });
}
