/** The command `recover-quorum` and its old spelling `recover --dead`: its names and options, and that nothing else plans a quorum recovery. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RaftLogReader } from '../../src/probe/raft-log-reader.ts';
import { buildCertificates, buildRaft, SILENT } from '../support/observation/dead-members.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { createWorld, only, type World } from './world.ts';

const raft = buildRaft('voter', 'voter', 'voter');
const peers = raft.slice(1).map(({ address, name }) => ({ address, name, result: 'timed-out' as const }));
const facts = {
  raft,
  certificates: buildCertificates(1),
  connectivity: { ownAddress: 'present', peers },
  nodes: null,
  clusterList: null,
} as const;
const MAJORITY_DEAD = buildObservation({
  members: threeMemberSpecs({}, { m1: { facts }, m2: SILENT, m3: SILENT }),
  rows: null,
});
const raftLogs: RaftLogReader = {
  read: async (_cluster, members) => members.map((member) => ({ member, log: { kind: 'intact', term: 2, index: 9 } })),
};

let world: World;
beforeEach(() => {
  world = createWorld({ observation: MAJORITY_DEAD });
  Object.assign(world.deps, { raftLogs });
});
afterEach(() => world.close());

test.each(['m2,m3', 'm3,m2', '"m3, m2"', 'm2,m3,m2,'])('--dead %s declares m2 and m3 dead', async (names) => {
  only(await world.type('alice', `recover prod --dead ${names}`), 'plan');
  const [run] = await world.store.listRuns({ limit: 1 });
  expect(run.plan.operation).toMatchObject({ name: 'recover-quorum', members: ['m2', 'm3'] });
});

test.each([
  ['--dead m2,m9', 'unknown-member'],
  ['--dead ,', 'unknown-member'],
  ['--dead m2,m3 --strategy sql-live', 'bad-argument'],
  ['--dead m2,m3 --instances stop', 'bad-argument'],
  ['--dead m2,m3 --to 5.21.3', 'bad-argument'],
  ['--dead m2,m3 --take-over', 'bad-argument'],
])('%s is rejected with %s', async (options, code) => {
  expect(only(await world.type('alice', `recover prod ${options}`), 'problem')).toMatchObject({ code });
  expect(await world.store.listRuns({ limit: 1 })).toEqual([]);
});

test.each(['recover prod', 'recover prod m2 m3', 'recover prod m2,m3'])(
  '"%s" declares no member dead',
  async (line) => {
    await world.type('alice', line);
    expect(await world.store.listRuns({ limit: 1 })).toEqual([]);
  },
);

test.each([
  'recover-quorum prod m2 m3',
  'recover-quorum prod m3,m2',
  'recover-quorum m2, m3',
  'recover prod --dead m2 m3',
  'recover prod --dead m2, m3 --reason fire',
])('"%s" declares m2 and m3 dead', async (line) => {
  only(await world.type('alice', line), 'plan');
  const [run] = await world.store.listRuns({ limit: 1 });
  expect(run.plan.operation).toMatchObject({ name: 'recover-quorum', members: ['m2', 'm3'] });
});

test('recover-quorum never chooses the dead members itself', async () => {
  only(await world.type('alice', 'recover-quorum prod'), 'problem');
  expect(await world.store.listRuns({ limit: 1 })).toEqual([]);
});
