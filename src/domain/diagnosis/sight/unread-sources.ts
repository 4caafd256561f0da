/** Rules for what a probe has not read. A source that has never answered is a note, and one that was lost a warning. */
import { toInstanceGroup } from '../../cluster/impact.ts';
import { isOnline, hasDatabase } from '../../cluster/liveness.ts';
import { groupCopies, toInstanceLabel, toProcessName } from '../../cluster/instances.ts';
import { OPTIONAL_SOURCES, type OptionalSource } from '../../observation/known-problems.ts';
import { getCephUse, isOvnUninstalled, hasCephAnswer, OVN_DATABASES, hasOvnAnswer } from '../../cluster/services.ts';
import type { FindingKind } from '../../finding/finding-kinds.ts';
import { createFinding, type Finding } from '../../finding/finding.ts';
import { memberNames } from '../../common/ids.ts';
import type { MemberContext, DiagnosisContext } from '../diagnosis-context.ts';
import { listUncheckedPools } from '../storage/pools.ts';
import type { UncheckedSource } from '../types.ts';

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

/** An older member program asks Ceph only on the database leader, so every change of leader could lose it. */
export function checkLostCeph(context: DiagnosisContext, findings: readonly Finding[]): readonly Finding[] {
  if (!hasDatabase(context) || context.reached.some(({ facts }) => facts.ceph?.kind === 'silent')) return [];
  if (context.observation.known?.sources.includes('ceph') !== true) return [];
  // A member that is busy with a step may be the one with the key.
  if (context.observation.members.some(({ reach }) => reach.kind === 'busy')) return [];
  if (context.reached.some(({ facts }) => facts.program?.isCurrent === false)) return [];
  if (!listUncheckedSources(context, findings).some(({ source }) => source === 'ceph')) return [];
  const details = { severity: 'warning', subjects: [{ member: null, subject: 'ceph' }], evidence: [] } as const;
  return [createFinding({ kind: 'source-unreadable', members: [], says: { of: 'ceph' } }, details)];
}
