/** The stop gate's checks of local storage. */
import { memberNames, type MemberName } from '../../common/ids.ts';
import type { DiagnosisContext, ReachableMember } from '../../diagnosis/diagnosis-context.ts';
import { listPoolsInState, listUnmeasuredPools } from '../../diagnosis/shared/pools.ts';
import { assessZfsAtBoot } from '../../diagnosis/shared/zfs-module.ts';
import type { StopAssessment, StopBlocker, StopNote } from '../stop-results.ts';
import type { MemberInstance } from '../../observation/maintenance-facts.ts';

/** `affected` are the instances that would be stopped or moved. */
export function checkOwnPools({ facts }: ReachableMember, affected: readonly MemberInstance[]): readonly StopBlocker[] {
  const pools = selectUsed(listPoolsInState(facts, 'failed'), affected);
  return pools.length === 0 ? [] : [{ kind: 'pool-failed', pools }];
}

/** `listInstances` returns the instances that would stop on a member, leave it, or may move to it. */
export function checkSilentPools(
  { reached }: DiagnosisContext,
  listInstances: (member: MemberName) => readonly MemberInstance[],
): readonly StopBlocker[] {
  const silent = reached.flatMap(({ member, facts }) => {
    const unknown = listPoolsInState(facts, 'unknown');
    return unknown.length === 0 ? [] : selectUsed(unknown, listInstances(member)).map((pool) => ({ member, pool }));
  });
  if (silent.length === 0) return [];
  const [members, pools] = [[...new Set(memberNames(silent))], [...new Set(silent.map(({ pool }) => pool))]];
  return [{ kind: 'unknown', check: 'instances', text: null, silent: { members, pools } }];
}

function selectUsed(pools: readonly string[], instances: readonly MemberInstance[]): readonly string[] {
  return pools.filter((name) => instances.some(({ devices }) => devices.some(({ pool }) => pool === name)));
}

/** `listArrivals` returns the instances that may move to a member. */
export function noteUnmeasuredPools(
  { reached }: DiagnosisContext,
  listArrivals: (member: MemberName) => readonly MemberInstance[],
): readonly StopNote[] {
  const unmeasured = reached.filter((node) => {
    const pools = listUnmeasuredPools(node);
    return pools.length > 0 && selectUsed(pools, listArrivals(node.member)).length > 0;
  });
  return unmeasured.length === 0 ? [] : [{ kind: 'target-pools-unchecked', members: memberNames(unmeasured) }];
}

export function checkZfsAtBoot(
  { reached }: DiagnosisContext,
  member: MemberName,
): Partial<Pick<StopAssessment, 'blockers' | 'notes'>> {
  const own = reached.find((node) => node.member === member);
  // A daemon that is not ready lists no pools, and other checks report that.
  if (own === undefined || (own.facts.pools == null && own.facts.ready !== 'ready')) return {};
  const outlook = assessZfsAtBoot(own.observation);
  if (outlook.kind === 'unknown' && outlook.kernelWithoutZfs !== undefined)
    return { blockers: [{ kind: 'unknown', check: 'host', text: null, kernelWithoutZfs: outlook.kernelWithoutZfs }] };
  if (outlook.kind === 'unknown' && own.facts.pools != null)
    return { notes: [{ kind: 'zfs-module-unknown', members: [member] }] };
  if (outlook.kind !== 'missing') return {};
  return { blockers: [{ kind: 'zfs-module-missing', kernel: outlook.kernel, isRunning: outlook.isRunning }] };
}
