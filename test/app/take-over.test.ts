/**
 * Taking over a cluster from another Lockstep installation whose host is gone: the refusal that suggests it, the
 * approval card and who may approve.
 */
import { afterEach, expect, test } from 'vitest';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { buildPatchHeader } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { FOREIGN_LOCK } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

/**
 * A cluster that is locked by another installation, whose run had written its patch file on m1 before its host failed.
 */
function lockedCluster(): ClusterObservation {
  const observation = downgradedAll();
  return {
    ...observation,
    members: observation.members.map((member, index) => {
      const { facts } = member;
      if (facts === null || facts.leftovers === null) throw new Error('the member has no facts');
      const file = `${buildPatchHeader(FOREIGN_LOCK.run as never)}\nUPDATE nodes SET api_extensions=387;\n`;
      const leftovers = index === 0 ? { ...facts.leftovers, patchGlobal: file } : facts.leftovers;
      return { ...member, facts: { ...facts, marker: FOREIGN_LOCK, leftovers } };
    }),
  };
}

function setUp(observation = lockedCluster()): void {
  const clusters = [aCluster({ approvals: { breakGlass: ['console:carol'] } })];
  world = createWorld({ observation, clusters });
  const trace = { since: Date.UTC(2026, 10, 23, 9), planned: 'stop-patch-start', healingS: 300, found: ['backup'] };
  const lockHolders = {
    readArtifacts: async () => world.observation.members.map(({ member }) => ({ ...trace, member })),
  };
  Object.assign(world.deps, { lockHolders });
}

test('the refusal for a locked cluster names the lock file and the command to take over', async () => {
  setUp();
  const refusal = only(await world.type('alice', 'recover prod'), 'refusal');
  expect(refusal.reasons[0]).toMatchObject({ code: 'held-elsewhere' });
  expect(refusal.next).toContain('/var/snap/lxd/common/lockstep/marker');
  expect(refusal.next).toContain('/lxd recover prod --take-over');
});

test('the plan shows who holds the lock and for how long, what that run planned and what it left behind', async () => {
  setUp();
  const lines = await world.type('alice', 'recover prod --take-over');
  const { run } = only(lines, 'plan');
  const card = JSON.stringify(lines.map(({ message }) => message));
  expect(card).toContain('ops2-bb has locked m1, m2, m3 since Mon 23 Nov 09:00 UTC for its run r999zzz');
  expect(card).toContain('expires at Mon 23 Nov 12:00 UTC');
  expect(card).toContain('that run is stop-patch-start');
  expect(card).toContain('left behind: a backup on m1, m2, m3.');
  expect(card).toContain('restore cluster.healing_threshold to 300 s');
  expect(card).toContain('it stops before its next step');
  expect(world.store.findRun(run as never)?.plan.takesOver).toMatchObject([{ run: 'r999zzz' }]);
});

test('a takeover requires a break-glass approval with a reason, regardless of the strategy', async () => {
  setUp();
  const { run, strategy } = only(await world.type('alice', 'recover prod --take-over'), 'plan');
  expect(strategy).not.toBe('unblock-dead-row');
  expect(only(await world.type('bob', 'approve'), 'refusal').reasons[0]?.code).toBe('not-allowed');
  expect(only(await world.type('carol', 'approve'), 'refusal').reasons[0]?.code).toBe('break-glass-required');
  expect(world.started).toEqual([]);
  await world.type('carol', 'approve --break-glass "ops2 burnt down"');
  expect(world.started).toEqual([run]);
});

test('--take-over plans a normal recovery if the cluster is not locked', async () => {
  setUp(downgradedAll());
  const { run } = only(await world.type('alice', 'recover prod --take-over'), 'plan');
  expect(world.store.findRun(run as never)?.plan.takesOver).toBeUndefined();
  await world.type('bob', 'approve');
  expect(world.started).toEqual([run]);
});
