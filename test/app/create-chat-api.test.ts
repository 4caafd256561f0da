/**
 * The API used by the chat adapters: autocomplete suggestions and the user's home page. Neither may reveal anything
 * that the user may not view.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createChatApi } from '../../src/app/inbound/create-chat-api.ts';
import type { ChatApi } from '../../src/app/inbound/chat-api.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, type World } from './world.ts';

let world: World;
let chatApi: ChatApi;

beforeEach(async () => {
  const hidden = { ...aCluster({ roles: { viewers: [], operators: [], approvers: [] } }), name: 'secret' as never };
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster(), hidden] });
  chatApi = createChatApi(world.deps, COMMANDS, () => Promise.reject(new Error('not here')));
  await world.type('alice', 'recover prod');
});
afterEach(() => world.close());

const alice = aPerson('console:alice');
const values = async (command: string, param: string, typed: string): Promise<readonly string[]> =>
  (await chatApi.suggest({ person: alice, command, param, typed })).map(({ value }) => value);

test('suggests the clusters, runs and incidents that the user may view, best match first', async () => {
  const [run] = world.store.listRuns({});
  const [incident] = world.store.listIncidents({});
  expect(await values('status', 'cluster', '')).toEqual(['prod']);
  expect(await values('status', 'cluster', 'sec')).toEqual([]);
  expect(await values('runs', 'run', '')).toEqual([run?.id]);
  expect(await values('incident', 'incident', 'prod')).toEqual([incident?.id]);
  expect(await values('timeline', 'about', '')).toEqual(['prod', incident?.id, run?.id]);
  expect(await chatApi.suggest({ person: aPerson('slack:UNOBODY'), command: 'runs', param: 'run', typed: '' })).toEqual(
    [],
  );
});

test('suggests enum values and commands by prefix, then by substring, then by similar spelling', async () => {
  expect(await values('incident', 'act', 're')).toEqual(['resolve', 'reopen', 'report']);
  expect(await values('help', 'command', 'statsu')).toContain('status');
  expect(await values('help', 'command', 're')).toEqual(expect.arrayContaining(['recover', 'reject', 'resume']));
  expect((await values('recover', 'strategy', '')).length).toBeGreaterThan(3);
  expect(await values('nothing', 'x', '')).toEqual([]);
  expect(await values('status', 'x', '')).toEqual([]);
});

test('the home page shows pending approvals, open incidents and the last known state of each cluster', async () => {
  const [run] = world.store.listRuns({});
  const [incident] = world.store.listIncidents({});
  const page = await chatApi.home(alice);
  const shown = JSON.stringify(page.blocks);
  expect(page.summary).toBe('1 cluster, 1 open incident, 1 run to approve');
  for (const expected of [run?.id, incident?.id, 'prod', 'm1, m2 and m3 crash-looping'])
    expect(shown).toContain(expected);
  expect(shown).not.toContain('secret');
  world.clock.now += 900_000;
  expect((await chatApi.home(alice)).summary).toContain('nothing to approve');
});

test('the command definitions include the form fields of recover and omit the handlers', () => {
  expect(chatApi.commands.find(({ name }) => name === 'recover')?.form).toEqual(['cluster', 'strategy', 'reason']);
  expect(chatApi.commands.every((shape) => !('run' in shape))).toBe(true);
});
