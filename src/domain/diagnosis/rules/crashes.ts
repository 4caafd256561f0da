/** The rules for crashes and recurring errors of a daemon that is running. These rules know no cause. */
import { getMemberTime } from '../../cluster/freshness.ts';
import { isReady, servesDatabase } from '../../cluster/liveness.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import type { FindingData } from '../../finding/finding-kinds.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import type { CrashesParams } from '../../finding/kinds/crashes.ts';
import { findKnownProblem } from '../../observation/known-problems.ts';
import type { LogSeries } from '../../observation/observation.ts';
import { HOUR_MS } from '../../time/units.ts';
import { type DiagnosisContext, getDaemonAgeMs, type ReachableMember } from '../diagnosis-context.ts';
import { isWarning } from '../facts/log-analysis.ts';
import { getErrorText, hasRootCause, logEvidence } from '../shared/rule-helpers.ts';
import { has, hasPart, onMember, type SourceTable } from '../shared/sources.ts';
import { getOutageLogEnd } from '../shared/symptom-age.ts';

/** A single SIGKILL without a cause in the journal is usually an administrator's. */
export function checkCrashes(context: DiagnosisContext): readonly Finding[] {
  const crashed = context.reached.filter(isReady).flatMap((node) => {
    const now = getMemberTime(node.observation);
    const crashes = (node.facts.crashes ?? []).filter(({ at }) => now - at < HOUR_MS);
    const [first, last] = [crashes[0], crashes.at(-1)];
    if (first === undefined || last === undefined) return [];
    const line = last.cause ?? last.exit;
    if (crashes.length === 1 && last.cause === null && /status=9\/|return code 137/.test(line.text)) return [];
    return [{ member: node.member, count: crashes.length, withinMs: now - first.at, agoMs: now - last.at, line }];
  });
  return groupBy(crashed, ({ line }) => `${line.pattern} ${line.frame}`).flatMap((group) => {
    const [newest] = group.toSorted((a, b) => a.agoMs - b.agoMs);
    if (newest === undefined) return [];
    const says = {
      count: group.reduce((sum, { count }) => sum + count, 0),
      withinMs: Math.max(...group.map(({ withinMs }) => withinMs)),
      agoMs: Math.max(0, newest.agoMs),
      said: getErrorText(newest.line),
      frame: newest.line.frame ?? null,
      pattern: newest.line.pattern,
    };
    const evidence = group.map(({ member, line }) => logEvidence(member, line));
    return createFinding(
      { kind: 'daemon-crashed', members: memberNames(group), says },
      { severity: 'warning', evidence },
    );
  });
}

const MIN_REPEATS = 4;
const MIN_SPAN_MS = 3 * 60_000;
/** The checks of the peers and the heartbeats measure whether another member answers. */
const NO_CONNECTION = /connection refused|no route|unreachable|timeout|deadline exceeded/i;
/** What the absence of a member makes the others log. */
const ABOUT_MEMBERS = /offline|member|node|leader|heartbeat|connect|transaction|role/i;
const ABOUT_START = /^[^:]*start/i;

/** A line with a known pattern is left to the rule for that pattern. */
export function checkRecurringErrors(context: DiagnosisContext, earlier: readonly Finding[]): readonly Finding[] {
  const online = context.reached.filter(servesDatabase);
  const hasCause = online.length < context.members.length || hasRootCause(earlier);
  const addresses = context.rows?.rows.map(({ address }) => address) ?? [];
  const isExplained = ({ last: { pattern, text, said } }: LogSeries): boolean => {
    const namesMember = addresses.some((address) => text.includes(address));
    if (pattern !== 'trouble' || (namesMember && NO_CONNECTION.test(text))) return true;
    return hasCause && (namesMember || ABOUT_MEMBERS.test(said ?? ''));
  };
  // What was logged while a member was restarting says nothing about now.
  const quietMs = Math.min(...online.flatMap((node) => getDaemonAgeMs(node) ?? []));
  const isKnown = ({ member }: ReachableMember, { key }: LogSeries): boolean =>
    findKnownProblem(context.observation.known, { kind: 'error-recurring', member, subject: key }) !== undefined;
  const belongsToOutage = (node: ReachableMember, series: LogSeries): boolean =>
    !hasCause && !isKnown(node, series) && series.lastAt <= getOutageLogEnd(context, node);
  const current = online.flatMap((node) =>
    (node.facts.logSeries ?? [])
      .filter((series) => quietMs >= MIN_SPAN_MS || isKnown(node, series))
      .filter((series) => isOngoing(node, series) && !isExplained(series) && !belongsToOutage(node, series))
      .map((series) => ({ member: node.member, ...series })),
  );
  const errorsFirst = current.toSorted((a, b) => Number(isWarning(a.last)) - Number(isWarning(b.last)));
  return groupBy(errorsFirst, ({ key }) => key).map((group) => {
    const says = {
      said: group[0] === undefined ? '' : getErrorText(group[0].last),
      count: Math.max(...group.map(({ count }) => count)),
      forMs: Math.max(...group.map(({ firstAt, lastAt }) => lastAt - firstAt)),
      instances: group.flatMap(({ member, instances = [] }) => instances.map((name) => ({ member, name }))),
      images: [...new Set(group.flatMap(({ images = [] }) => images))],
      support: findSupport(context, group),
      others: memberNames(online).filter((name) => !group.some(({ member }) => member === name)),
    };
    const evidence = group.map(({ member, last }) => logEvidence(member, last));
    return createFinding(
      { kind: 'error-recurring', members: memberNames(group), says },
      {
        severity: says.support === null ? 'info' : 'warning',
        subjects: group.map(({ member, key }) => ({ member, subject: key })),
        evidence,
      },
    );
  });
}

/** A log line alone proves no harm, because clients cause errors all the time. */
function findSupport(
  { members }: DiagnosisContext,
  group: readonly (LogSeries & { readonly member: string })[],
): FindingData<'error-recurring'>['says']['support'] {
  const namesPeer = group.some(({ member, last }) =>
    members.some((peer) => peer.member !== member && peer.row !== null && last.text.includes(peer.row.address)),
  );
  if (namesPeer) return 'peer';
  const unstarted = group.flatMap(({ last, instances = [] }) => (ABOUT_START.test(last.said ?? '') ? instances : []));
  return new Set(unstarted).size > 1 ? 'starts' : null;
}

/** A series has ended once its next line is overdue. Several lines can be logged at once, hence the minimum. */
function isOngoing({ observation }: ReachableMember, { count, firstAt, lastAt }: LogSeries): boolean {
  const spanMs = lastAt - firstAt;
  const overdueMs = Math.max(75_000, (2 * spanMs) / (count - 1));
  return count >= MIN_REPEATS && spanMs >= MIN_SPAN_MS && getMemberTime(observation) - lastAt <= overdueMs;
}

export const CRASHES_SOURCES: SourceTable<CrashesParams> = {
  'daemon-crashed': onMember(servesDatabase, has('unit'), hasPart('journal')),
  'error-recurring': onMember(servesDatabase, hasPart('log'), (node, _, { subject }) => {
    return node.facts.logSeries?.some((series) => series.key === subject && isOngoing(node, series)) !== true;
  }),
};
