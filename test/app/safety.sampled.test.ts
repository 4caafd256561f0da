/**
 * Two safety properties that hold for any sequence of commands and clicks: no user can bring a run to `succeeded`
 * alone, and every change to a cluster is visible in its channels.
 */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { listManualOverrides } from '../../src/domain/run/manual-override.ts';
import { getCanonicalPrincipal } from '../../src/domain/policy/identity.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { Address, ChatPort } from '../../src/ports/chat.ts';
import { createSystem, type Disk } from '../engine/model/system.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { FOREIGN_LOCK } from '../support/observation/observation.ts';
import { deadMemberAhead, downgradedAll } from '../support/decisions/planning.ts';
import { arrangeAllCrashLooping } from '../support/engine/cluster-states.ts';
import { createWorld } from './world.ts';
import { propertyRuns } from '../support/runner/sampling.ts';

/** Alice has every role, and a second account (ally) that is linked to her own. */
const CLUSTER = aCluster({
  roles: {
    operators: ['console:alice', 'console:ally'],
    approvers: ['console:alice', 'console:ally', 'console:bob'],
  },
  people: [['console:alice', 'console:ally']],
});
const LINES = [
  'recover prod',
  'approve',
  'resume done',
  'resume retry',
  'abort',
  'approve --break-glass "now"',
] as const;

test('no single user can bring a run to succeeded with any combination of accounts, commands and buttons', {
  timeout: 120_000,
}, async () => {
  const action = fc.tuple(fc.constantFrom('alice', 'ally'), fc.oneof(fc.constantFrom(...LINES), fc.nat(5)));
  let succeeded = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.boolean(),
      fc.array(action, { minLength: 2, maxLength: 7 }),
      async (isApprovedByBob, actions) => {
        const disk: Disk = { store: createMemoryStore(), reopen: async () => disk, remove: async () => undefined };
        const system = await createSystem({ disk, cluster: CLUSTER, prepare: arrangeAllCrashLooping });
        try {
          await system.type('alice', 'recover prod');
          if (isApprovedByBob) {
            // Another user approves the run, and then the outcome of a step becomes unknown.
            system.members.faultsOf.set('write-patch', ['lost']);
            system.members.blindLooks = 4;
            await system.type('bob', 'approve --no-wait');
            await system.settle();
          }
          for (const [user, input] of actions) {
            const newest = (await system.newest())!;
            if (typeof input === 'string') await system.type(user, input);
            else await system.press(user, system.buttons(newest)[input]?.token ?? 'none', 'now');
            await system.settle();
          }
          for (const run of await disk.store.listRuns({})) {
            const others = run.approvals.filter(({ by }) => getCanonicalPrincipal(CLUSTER, by) !== 'console:alice');
            if (others.length === 0) expect(run.startedAt).toBeNull();
            if (run.state !== 'succeeded') continue;
            succeeded += 1;
            expect(listManualOverrides(run)).toEqual([]);
          }
          expect(await disk.store.listRuns({ states: ['accepted'] })).toEqual([]);
        } finally {
          await system.close();
        }
      },
    ),
    { numRuns: propertyRuns(40), seed: 13 },
  );
  // Some runs must succeed (a retry is enough once another user has approved). Otherwise the property would hold
  // trivially.
  expect(succeeded).toBeGreaterThan(0);
});

const CLUSTER_CHANNELS = { slack: 'C0HOME', discord: '111' };

function lockedByOtherInstallation(): ClusterObservation {
  const observation = downgradedAll();
  const members = observation.members.map((member) =>
    member.facts === null ? member : { ...member, facts: { ...member.facts, marker: FOREIGN_LOCK } },
  );
  return { ...observation, members };
}

const RECOVERIES: readonly (readonly [string, () => ClusterObservation])[] = [
  ['recover prod', downgradedAll],
  ['recover prod --strategy stop-patch-start', downgradedAll],
  ['recover prod --strategy unblock-dead-row', deadMemberAhead],
  ['recover prod --take-over', lockedByOtherInstallation],
];

test("every run that starts has a public card in the cluster's channels, wherever it was requested and approved", {
  timeout: 120_000,
}, async () => {
  const platform = fc.constantFrom('slack', 'discord', 'console');
  const anyAddress = fc.record({
    platform,
    channel: fc.constantFrom('C0ELSE', 'D0PRIVATE', CLUSTER_CHANNELS.slack, CLUSTER_CHANNELS.discord),
    user: fc.constant(null),
    thread: fc.constantFrom(null, '1.5'),
  });
  let started = 0;
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom(...RECOVERIES),
      anyAddress,
      anyAddress,
      fc.boolean(),
      async ([line, observe], requestedAt, approvedAt, breakGlass) => {
        const roles = { operators: ['*'], approvers: ['*'] };
        const clusters = [{ ...aCluster({ roles, approvals: { breakGlass: ['*'] } }), channels: CLUSTER_CHANNELS }];
        const world = createWorld({ clusters, observation: observe() });
        try {
          const chat = (name: 'slack' | 'discord'): ChatPort => ({
            platform: name,
            post: async () => ({ kind: 'delivered', externalId: '9' }),
            edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
          });
          const chats = new Map([...world.deps.chats, ['slack', chat('slack')], ['discord', chat('discord')]] as const);
          const timers = { sleep: async () => 'elapsed' as const };
          const handle = createInbound({ ...world.deps, chats, timers }, COMMANDS);
          const send = (address: Address, id: string, text: string) =>
            handle({
              deliveryId: `${id} ${text}`,
              person: aPerson(`${address.platform}:${id}`),
              address,
              body: { kind: 'line', text },
              detached: new AbortController().signal,
            });
          await send(requestedAt, 'ADA', line);
          await send(approvedAt, 'BEN', `approve --no-wait${breakGlass ? ' --break-glass "it burns"' : ''}`);
          for (const run of world.started) {
            started += 1;
            const cards = world.store.listCards({ kind: 'run', run });
            const publicChannels = cards
              .filter(({ address }) => address.user === null)
              .map(({ address }) => address.channel);
            expect(publicChannels).toEqual(expect.arrayContaining([CLUSTER_CHANNELS.slack, CLUSTER_CHANNELS.discord]));
          }
        } finally {
          await world.close();
        }
      },
    ),
    { numRuns: propertyRuns(60), seed: 13 },
  );
  expect(started).toBeGreaterThan(propertyRuns(20));
});
