/**
 * In-memory lock files that track which run has locked each member. Several engines can share them, and requests are
 * recorded.
 */
import type { LeaseClient } from '../../../src/engine/lease/client.ts';
import type { Clock } from '../../../src/ports/system.ts';
import type { FakeCall } from './fake-calls.ts';

export interface FakeLocks {
  /** The lock on each member, by member name. `owner` has the form `installation run`. */
  readonly held: Map<string, { readonly owner: string; readonly until: number }>;
  /** The members that do not respond. */
  readonly silent: Set<string>;
  /** The members that cannot write a new lock. */
  readonly unwritable: Set<string>;
  readonly asked: string[];
  /** When the upgrade's timer fires on each member that was told to set it, or null if it was stopped. */
  readonly timers: Map<string, number | null>;
  /** Whether the member's lock allows the call, as `require_lock` decides on a real member. */
  permits(member: string, call: FakeCall): boolean;
  of(installation: string): LeaseClient;
}

const LEASE_TTL_MS = 1_800_000;
const TIMER_MS = 1_800_000;

export function createFakeLocks(clock: Clock): FakeLocks {
  const world: Omit<FakeLocks, 'of' | 'permits'> = {
    held: new Map(),
    silent: new Set(),
    unwritable: new Set(),
    asked: [],
    timers: new Map(),
  };
  return {
    ...world,
    permits(member, { requiredLock, mode }) {
      if (requiredLock === null) return true;
      const lock = world.held.get(member);
      return lock?.owner === requiredLock.replace(':', ' ') && (mode === 'cleanup' || lock.until > clock.nowMs());
    },
    of: (installation) => ({
      installation,
      async renew({ members, run, needMs }) {
        const owner = `${installation} ${run}`;
        world.asked.push(`renew ${owner}`);
        const now = clock.nowMs();
        const until = now + Math.max(LEASE_TTL_MS, 2 * needMs);
        const reachable = members.filter((name) => !world.silent.has(name));
        const expired = reachable.filter((name) => (world.held.get(name)?.until ?? 0) <= now);
        const valid = reachable.filter((name) => !expired.includes(name));
        const foreign = valid.filter((name) => world.held.get(name)?.owner !== owner);
        for (const name of valid) if (!foreign.includes(name)) world.held.set(name, { owner, until });
        const reasons = [
          ...foreign.map((name) => ({ code: 'text', text: `${name} is locked by ${world.held.get(name)?.owner}.` })),
          ...(expired.length === 0 ? [] : [{ code: 'marker-gone', members: expired }]),
        ];
        if (reasons.length > 0) return { kind: 'lost', reasons };
        return { kind: 'held', until, takenOver: [], silent: members.filter((name) => world.silent.has(name)) };
      },
      async readArtifacts({ members }) {
        return members
          .filter(({ name }) => world.held.has(name))
          .map(({ name }) => ({ member: name, since: null, planned: null, healingS: null, found: [] }));
      },
      async acquire({ members, run, needMs, findEndedRun, preempts = [] }) {
        const owner = `${installation} ${run}`;
        world.asked.push(`take ${owner}`);
        const now = clock.nowMs();
        const until = now + Math.max(LEASE_TTL_MS, 2 * needMs);
        const reachable = members.filter((name) => !world.silent.has(name));
        const ended = await findFinishedOwners(reachable.map((name) => world.held.get(name)?.owner ?? ''));
        const isFree = (name: string): boolean => {
          const holder = world.held.get(name);
          if (holder === undefined || holder.owner === owner || holder.until <= now) return true;
          if (preempts.some((candidate) => holder.owner === `${candidate.installation} ${candidate.run}`)) return true;
          return ended.has(holder.owner);
        };
        const lockedByOthers = reachable.filter((name) => !isFree(name));
        const isForeign = (by: string | undefined): boolean => by !== undefined && !by.startsWith(`${installation} `);
        const takenOver = reachable.filter((name) => isFree(name) && isForeign(world.held.get(name)?.owner));
        const unwritable = reachable
          .filter((name) => isFree(name) && world.unwritable.has(name))
          .map((member) => ({ code: 'not-marked', member, why: 'write', error: 'No space left on device' }));
        for (const name of reachable)
          if (isFree(name) && !world.unwritable.has(name)) world.held.set(name, { owner, until });

        /** Returns the owners that are finished runs of this installation, whose locks are stale. */
        async function findFinishedOwners(owners: readonly string[]): Promise<ReadonlySet<string>> {
          const finished = new Set<string>();
          for (const candidate of new Set(owners)) {
            const [by, id] = candidate.split(' ');
            if (by === installation && id !== undefined && findEndedRun(id) !== null) finished.add(candidate);
          }
          return finished;
        }
        if (lockedByOthers.length > 0) {
          return {
            kind: 'refused',
            reasons: lockedByOthers.map((name) => ({
              code: 'text',
              text: `${name} is locked by ${world.held.get(name)?.owner}.`,
            })),
          };
        }
        const silent = members.filter((name) => world.silent.has(name));
        return { kind: 'held', until, takenOver, silent, unwritable };
      },
      async pruneBackups(_cluster, _members, runs) {
        world.asked.push(`prune ${runs.join(' ')}`);
        return [];
      },
      async setTimers(_cluster, members, _run, action) {
        const reachable = members.filter((name) => !world.silent.has(name));
        for (const name of reachable) world.timers.set(name, action === 'stop' ? null : clock.nowMs() + TIMER_MS);
        return members.filter((name) => !reachable.includes(name));
      },
      async release(_cluster, members, run) {
        world.asked.push(`drop ${installation} ${run}`);
        for (const name of members.filter((one) => !world.silent.has(one)))
          if (world.held.get(name)?.owner === `${installation} ${run}`) world.held.delete(name);
        return [];
      },
    }),
  };
}
