/** Says how a problem of a member's storage has ended that the diagnosis no longer shows. Null means that this is unknown. */
import type { KnownProblem, ProblemEnd } from '../../observation/known-problems.ts';
import type { ReachableMember } from '../diagnosis-context.ts';
import { assessPool, getZpool, listPoolGaps, toStorageSubject } from '../storage/pool-state.ts';
import { DATABASE_SUBJECT, isLow, listFileSystems, toLoopSubject } from '../storage/space.ts';
import { assessZfsAtBoot } from '../storage/zfs-module.ts';

function isAbout({ member, subject }: KnownProblem, name: string): boolean {
  return toStorageSubject(member ?? '', name) === subject;
}

/** A pool whose file system is still short of space has joined another problem, and so has a database with `disk-low`. */
export function findSpaceEnd(problem: KnownProblem, { facts }: ReachableMember): ProblemEnd | null {
  const own = listFileSystems(facts).find(
    ({ subject, pools, loopPools }) =>
      isAbout(problem, subject) ||
      pools.some(({ name }) => isAbout(problem, name)) ||
      loopPools.some(({ name }) => isAbout(problem, toLoopSubject(name))),
  );
  const { poolSpace } = facts;
  if (own !== undefined && isLow(own)) return poolSpace === undefined ? null : 'obsolete';
  if (own !== undefined) return 'cleared';
  if (poolSpace === undefined || isAbout(problem, DATABASE_SUBJECT)) return null;
  return poolSpace.some(({ name }) => isAbout(problem, name) || isAbout(problem, toLoopSubject(name)))
    ? null
    : 'deleted';
}

/**
 * Only a reading makes the problem critical, and so only a reading can end that. It must be a complete one, unless the
 * member's program is too old to have shown more than the daemon's warning.
 */
export function findPoolEnd({ subject, severity }: KnownProblem, { facts }: ReachableMember): ProblemEnd | null {
  const pool = facts.poolSpace?.find(({ name }) => name === subject);
  if (pool === undefined) return severity === 'critical' ? null : 'cleared';
  const isComplete = facts.program?.isCurrent !== true || !listPoolGaps(pool).includes('writes');
  return assessPool(pool, facts).kind === 'working' && (isComplete || severity !== 'critical') ? 'cleared' : null;
}

/** A pool that turns out to have failed has another problem from then on. */
export function findSilenceEnd(problem: KnownProblem, { facts }: ReachableMember): ProblemEnd | null {
  if (facts.poolSpace === undefined) return null;
  const pool = facts.poolSpace.find(({ name }) => isAbout(problem, name));
  if (pool === undefined) return 'deleted';
  return assessPool(pool, facts).kind === 'working' ? 'cleared' : 'obsolete';
}

export function findDegradedEnd(problem: KnownProblem, { facts }: ReachableMember): ProblemEnd | null {
  const pools = facts.poolSpace?.filter(({ driver }) => driver === 'zfs');
  if (pools === undefined || pools.some(({ device }) => device === undefined)) return null;
  const own = pools.filter((pool) => isAbout(problem, getZpool(pool)));
  if (own.length === 0) return 'deleted';
  return own.some(({ zpoolState, failedDisks }) => zpoolState === 'ONLINE' && failedDisks !== undefined)
    ? 'cleared'
    : null;
}

export function findZfsModuleEnd(_problem: KnownProblem, { observation }: ReachableMember): ProblemEnd | null {
  const { kind } = assessZfsAtBoot(observation);
  if (kind === 'unknown') return null;
  return kind === 'present' ? 'cleared' : 'deleted';
}
