/** Lists a member's local pools by their state, for the rules, the all-clear and the stop gate. */
import { servesDatabase } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import type { PoolFailure } from '../../finding/kinds/storage.ts';
import { LOCAL_DRIVERS } from '../../observation/daemon-rules.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import type { LocalPool } from '../../observation/storage-facts.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import type { UncheckedPools } from '../types.ts';
import { listFullPools } from './disk-space.ts';
import { assessPool, listPoolGaps, POOL_GAPS, type PoolGap, type PoolState } from './pool-state.ts';

/** Lists the pools that the daemon has failed to bring up, which the rule for its warnings reports. */
export function listUnmountedPools({ pools }: MemberFacts): readonly string[] {
  return (pools ?? []).filter(({ state }) => state === 'unavailable').map(({ name }) => name);
}

/** Lists the pools that are known to take no more instances. */
export function listUnusablePools(facts: MemberFacts): readonly string[] {
  return [...listPoolsInState(facts, 'failed'), ...listUnmountedPools(facts), ...listFullPools(facts)];
}

export function listPoolsInState(facts: MemberFacts, state: PoolState['kind']): readonly string[] {
  return (facts.poolSpace ?? []).filter((pool) => assessPool(pool, facts).kind === state).map(({ name }) => name);
}

/**
 * The daemon's own warning says more than a reading of a pool that it has not mounted, unless the zpool has failed. A
 * restart of an instance does not help while its pool is full.
 */
export function listFailedPools(facts: MemberFacts): readonly { pool: LocalPool; failure: PoolFailure }[] {
  return (facts.poolSpace ?? []).flatMap((pool) => {
    const state = assessPool(pool, facts);
    if (state.kind !== 'failed') return [];
    const { failure } = state;
    if (failure.of !== 'zpool' && listUnmountedPools(facts).includes(pool.name)) return [];
    if (failure.of === 'volumes' && listFullPools(facts).includes(pool.name)) return [];
    return [{ pool, failure }];
  });
}

/** Lists the local pools of an online member that its probe has not asked about. */
function listUnaskedPools(node: ReachableMember): readonly string[] {
  const { pools, poolSpace } = node.facts;
  if (poolSpace !== undefined || !servesDatabase(node)) return [];
  return (pools ?? [])
    .filter(({ state, driver = '' }) => state === 'created' && LOCAL_DRIVERS.includes(driver))
    .map(({ name }) => name);
}

/** Lists the pools that count as working although their free space is unknown. */
export function listUnmeasuredPools(node: ReachableMember): readonly string[] {
  return listGaps(node)
    .filter(({ gap }) => gap === 'everything' || gap === 'inactive')
    .map(({ pool }) => pool);
}

/** Lists what was not read of the pools that have no finding about their state. */
export function listUncheckedPools({ reached }: DiagnosisContext): UncheckedPools['gaps'] {
  const unread = reached.flatMap((node) => listGaps(node).map((entry) => ({ ...entry, member: node.member })));
  return POOL_GAPS.flatMap((gap) => {
    const own = unread.filter((entry) => entry.gap === gap);
    const pools = [...new Set(own.map(({ pool }) => toSingleLine(pool)))];
    return own.length === 0 ? [] : [{ gap, pools, members: [...new Set(memberNames(own))] }];
  });
}

function listGaps(node: ReachableMember): readonly { readonly pool: string; readonly gap: PoolGap }[] {
  const { facts } = node;
  const working = (facts.poolSpace ?? []).filter((pool) => assessPool(pool, facts).kind === 'working');
  return [
    ...listUnaskedPools(node).map((pool) => ({ pool, gap: 'everything' as const })),
    ...working.flatMap((pool) => listPoolGaps(pool).map((gap) => ({ pool: pool.name, gap }))),
  ];
}
