/** Two promises, whatever is typed or pressed: nobody brings a run to `succeeded` alone, and nothing that changes a cluster is out of sight. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { STEP_TYPES } from '../../src/lxd/steps/index.ts';
import { listManualOverrides } from '../../src/domain/run/manual-override.ts';
import { getCanonicalPrincipal } from '../../src/domain/policy/policy.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import type { Address, ChatPort } from '../../src/ports/chat.ts';
import { createSystem, type Disk } from '../engine/model/system.ts';
import { aCluster, aPerson } from '../support/cluster.ts';
import { createMemoryStore } from '../support/memory-store.ts';
import { THEIR_MARKER } from '../support/observation.ts';
import { deadRow, downgradedAll } from '../support/planning.ts';
import { loopAll } from '../support/situations.ts';
import { createWorld } from './world.ts';
import { tries } from '../support/long.ts';

/** Alice has every role, and a second account that is linked with hers. */
const ALONE = aCluster({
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

test(
  'no person alone brings a run to succeeded, by whatever accounts, words and buttons',
  { tags: 'sampled' },
  async () => {
    const act = fc.tuple(fc.constantFrom('alice', 'ally'), fc.oneof(fc.constantFrom(...LINES), fc.nat(5)));
    let ended = 0;
    await fc.assert(
      fc.asyncProperty(fc.boolean(), fc.array(act, { minLength: 2, maxLength: 7 }), async (isHelped, acts) => {
        const disk: Disk = { store: createMemoryStore(), reopen: async () => disk, remove: async () => undefined };
        const system = await createSystem({ disk, cluster: ALONE, prepare: loopAll });
        try {
          await system.type('alice', 'recover prod');
          if (isHelped) {
            // Somebody else approved, and then nobody could tell what became of a step.
            system.members.faultsOf.set('write-patch', ['lost']);
            system.members.blindLooks = 4;
            await system.type('bob', 'approve --no-wait');
            await system.settle();
          }
          for (const [who, what] of acts) {
            const newest = (await system.newest())!;
            if (typeof what === 'string') await system.type(who, what);
            else await system.press(who, system.buttons(newest)[what]?.token ?? 'none', 'now');
            await system.settle();
          }
          for (const run of await disk.store.listRuns({})) {
            const others = run.approvals.filter(({ by }) => getCanonicalPrincipal(ALONE, by) !== 'console:alice');
            if (others.length === 0) expect(run.startedAt).toBeNull();
            if (run.state !== 'succeeded') continue;
            ended += 1;
            expect(listManualOverrides(STEP_TYPES, run)).toEqual([]);
          }
          expect(await disk.store.listRuns({ states: ['accepted'] })).toEqual([]);
        } finally {
          await system.close();
        }
      }),
      { numRuns: tries(40), seed: 13 },
    );
    // Where another one had approved, sending again was enough: the promise is not kept by nothing ever ending.
    expect(ended).toBeGreaterThan(0);
  },
  120_000,
);

const HOME = { slack: 'C0HOME', discord: '111' };

function heldElsewhere(): ClusterObservation {
  const observation = downgradedAll();
  const members = observation.members.map((one) =>
    one.facts === null ? one : { ...one, facts: { ...one.facts, marker: THEIR_MARKER } },
  );
  return { ...observation, members };
}

const WAYS: readonly (readonly [string, () => ClusterObservation])[] = [
  ['recover prod', downgradedAll],
  ['recover prod --strategy stop-patch-start', downgradedAll],
  ['recover prod --strategy unblock-dead-row', deadRow],
  ['recover prod --take-over', heldElsewhere],
];

test(
  'nothing that changes a cluster leaves its channel without a card, wherever it was asked for and approved',
  { tags: 'sampled' },
  async () => {
    const platform = fc.constantFrom('slack', 'discord', 'console');
    const where = fc.record({
      platform,
      channel: fc.constantFrom('C0ELSE', 'D0PRIVATE', HOME.slack, HOME.discord),
      user: fc.constant(null),
      thread: fc.constantFrom(null, '1.5'),
    });
    let started = 0;
    await fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...WAYS),
        where,
        where,
        fc.boolean(),
        async ([line, seen], asked, decided, glass) => {
          const roles = { operators: ['*'], approvers: ['*'] };
          const clusters = [{ ...aCluster({ roles, approvals: { breakGlass: ['*'] } }), channels: HOME }];
          const world = createWorld({ clusters, observation: seen() });
          try {
            const chat = (name: 'slack' | 'discord'): ChatPort => ({
              platform: name,
              post: async () => ({ kind: 'delivered', externalId: '9' }),
              edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
            });
            const chats = new Map([
              ...world.deps.chats,
              ['slack', chat('slack')],
              ['discord', chat('discord')],
            ] as const);
            const timers = { sleep: async () => 'elapsed' as const };
            const handle = createInbound({ ...world.deps, chats, timers }, COMMANDS);
            const say = (address: Address, id: string, text: string) =>
              handle({
                deliveryId: `${id} ${text}`,
                person: aPerson(`${address.platform}:${id}`),
                address,
                body: { kind: 'line', text },
                detached: new AbortController().signal,
              });
            await say(asked, 'ADA', line);
            await say(decided, 'BEN', `approve --no-wait${glass ? ' --break-glass "it burns"' : ''}`);
            for (const run of world.started) {
              started += 1;
              const cards = await world.store.listCards({ kind: 'run', run });
              const open = cards.filter(({ address }) => address.user === null).map(({ address }) => address.channel);
              expect(open).toEqual(expect.arrayContaining([HOME.slack, HOME.discord]));
            }
          } finally {
            await world.close();
          }
        },
      ),
      { numRuns: tries(60), seed: 13 },
    );
    expect(started).toBeGreaterThan(tries(20));
  },
  120_000,
);
