/** The rules for local pools that have failed, give no answer or have lost a disk. */
import { servesDatabase } from '../../cluster/liveness.ts';
import { groupBy } from '../../common/group-by.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { PoolFailure } from '../../finding/kinds/storage.ts';
import { LOCAL_DRIVERS } from '../../observation/daemon-rules.ts';
import type { MemberFacts } from '../../observation/observation.ts';
import type { LocalPool } from '../../observation/storage-facts.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { apiEvidence, hostEvidence } from '../rule-helpers.ts';
import type { UncheckedPools } from '../types.ts';
import {
  assessPool,
  getZpool,
  isDegraded,
  listPoolGaps,
  listPoolUsers,
  POOL_GAPS,
  type PoolGap,
  type PoolState,
  toStorageSubject,
} from './pool-state.ts';
import { listFullPools } from './space.ts';

export function poolRules({ reached }: DiagnosisContext): readonly Finding[] {
  return reached.flatMap((node) => [
    ...listFailedPools(node.facts).map(({ pool, failure }) => reportFailure(node, pool, failure)),
    ...listSilentPools(node.facts).map((pool) => reportSilence(node, pool)),
    ...checkRedundancy(node),
  ]);
}

/** Lists the pools that the daemon has failed to bring up, which the rule for its warnings reports. */
function listUnmountedPools({ pools }: MemberFacts): readonly string[] {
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

function listSilentPools(facts: MemberFacts): readonly LocalPool[] {
  const unmounted = listUnmountedPools(facts);
  return (facts.poolSpace ?? []).filter(
    (pool) => assessPool(pool, facts).kind === 'unknown' && !unmounted.includes(pool.name),
  );
}

function reportFailure(node: ReachableMember, pool: LocalPool, failure: PoolFailure): Finding {
  const { member } = node;
  const name = toSingleLine(pool.name);
  const says = {
    pool: name,
    driver: toSingleLine(pool.driver),
    failure,
    lacksTools: pool.lacksTools === true,
    ...listPoolUsers([pool]),
  };
  return createFinding(
    { kind: 'pool-unavailable', members: [member], says },
    { severity: 'critical', subjects: [{ member, subject: pool.name }], evidence: listEvidence(node, name, failure) },
  );
}

function listEvidence(node: ReachableMember, name: string, failure: PoolFailure): readonly Evidence[] {
  if (failure.of === 'error') return [apiEvidence(node, { shows: 'quote', text: failure.said })];
  return failure.of === 'zpool'
    ? [hostEvidence(node, { shows: 'resource', name, state: failure.state, text: null })]
    : [];
}

function reportSilence(node: ReachableMember, pool: LocalPool): Finding {
  const { member } = node;
  const said = pool.error === undefined ? null : toSingleLine(pool.error);
  const says = { pool: toSingleLine(pool.name), driver: toSingleLine(pool.driver), said, ...listPoolUsers([pool]) };
  return createFinding(
    { kind: 'source-unreadable', members: [member], says: { of: 'pool', ...says } },
    {
      severity: 'warning',
      subjects: [{ member, subject: toStorageSubject(member, pool.name) }],
      evidence: said === null ? [] : [apiEvidence(node, { shows: 'quote', text: said })],
    },
  );
}

function checkRedundancy({ member, facts }: ReachableMember): readonly Finding[] {
  return groupBy((facts.poolSpace ?? []).filter(isDegraded), getZpool).flatMap((pools) => {
    const [first] = pools;
    if (first === undefined) return [];
    const zpool = getZpool(first);
    const disks = (first.failedDisks ?? []).map(toSingleLine);
    const says = {
      zpool,
      pools: pools.map(({ name }) => toSingleLine(name)),
      disks,
      lacksTools: first.lacksTools === true,
    };
    // Another failed disk ends an acceptance.
    const subjects = [{ member, subject: toStorageSubject(member, zpool), extent: Math.max(1, disks.length) }];
    return createFinding(
      { kind: 'pool-degraded', members: [member], says },
      { severity: 'warning', subjects, evidence: [] },
    );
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
