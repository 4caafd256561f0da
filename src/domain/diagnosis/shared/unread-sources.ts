/** Rules for what a probe has not read. A source that has never answered is a note, and one that was lost a warning. */
import { toInstanceGroup } from '../../cluster/impact.ts';
import { groupCopies, toInstanceLabel, toProcessName } from '../../cluster/instances.ts';
import { isOnline } from '../../cluster/liveness.ts';
import { getCephUse, hasCephAnswer, hasOvnAnswer, isOvnUninstalled, OVN_DATABASES } from '../../cluster/services.ts';
import { memberNames } from '../../common/ids.ts';
import type { FindingKind } from '../../finding/finding-kinds.ts';
import type { Finding } from '../../finding/finding.ts';
import { OPTIONAL_SOURCES, type OptionalSource } from '../../observation/known-problems.ts';
import type { DiagnosisContext, MemberContext } from '../diagnosis-context.ts';
import type { UncheckedSource } from '../types.ts';
import { listUncheckedPools } from './pools.ts';

/** Returns the optional sources that have answered this probe or, unless they were removed since, one in `before`. */
export function listAnsweredSources(
  { members }: DiagnosisContext,
  before: readonly OptionalSource[] = [],
): readonly OptionalSource[] {
  return OPTIONAL_SOURCES.filter((source) => {
    const wasRead = before.includes(source);
    if (source === 'instances') return wasRead || members.some(reportsPowerStates);
    if (source === 'ceph') return members.some(hasCephAnswer) || (wasRead && getCephUse(members) !== 'unused');
    return members.some((node) => hasOvnAnswer(node, source)) || (wasRead && !isOvnUninstalled(members, source));
  });
}

function reportsPowerStates({ facts }: MemberContext): boolean {
  return facts?.records?.some(({ stopped }) => stopped !== undefined) === true;
}

/** Lists what the cluster uses and the probe has not checked. A source that has a finding is left out. */
export function listUncheckedSources(
  context: DiagnosisContext,
  findings: readonly Finding[],
): readonly UncheckedSource[] {
  const { reached } = context;
  const hasFinding = (kind: FindingKind): boolean => findings.some((one) => one.kind === kind);
  const unchecked: UncheckedSource[] = [];
  if (getCephUse(reached) === 'used' && !reached.some(hasCephAnswer) && !hasFinding('ceph-unhealthy'))
    unchecked.push({ source: 'ceph' });
  const usesOvn = reached.some(({ facts }) => facts.networks?.some(({ isOvn }) => isOvn) === true);
  const isOvnRead = OVN_DATABASES.every((name) => reached.some((node) => hasOvnAnswer(node, name)));
  if (usesOvn && !isOvnRead && !hasFinding('ovn-degraded')) unchecked.push({ source: 'ovn' });
  const gaps = listUncheckedPools(context);
  if (gaps.length > 0) unchecked.push({ source: 'pools', gaps });
  return [...unchecked, ...listUncheckedInstances(context)];
}

/** Returns the instances that are not running, if Lockstep cannot tell whether that is intended. */
export function findUnexplainedStops(
  unchecked: readonly UncheckedSource[] = [],
): Extract<UncheckedSource, { source: 'instances' }> | undefined {
  return unchecked.filter((one) => one.source === 'instances').find(({ notRunning }) => notRunning.count > 0);
}

/** Without its recorded state, an instance with `boot.autostart` may have been stopped on purpose. */
function listUncheckedInstances({ reached }: DiagnosisContext): readonly UncheckedSource[] {
  const unread = reached.filter((node) => isOnline(node) && (node.instances === null || !reportsPowerStates(node)));
  const expected = unread.flatMap(({ member, facts, liveRow }) =>
    liveRow?.state === 'created' ? (facts.autostart?.rows.filter((row) => row.member === member) ?? []) : [],
  );
  if (expected.length === 0) return [];
  const running = groupCopies(reached);
  const listed = new Set<string>(memberNames(unread.filter(({ instances }) => instances !== null)));
  const missing = expected.filter((row) => listed.has(row.member) && !running.has(toProcessName(row)));
  return [
    {
      source: 'instances',
      notRunning: toInstanceGroup(missing.map((row) => toInstanceLabel(toProcessName(row)))),
      members: [...new Set(missing.map(({ member }) => member))],
    },
  ];
}
