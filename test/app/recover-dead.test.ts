/** The command `recover-quorum`: its names, and that nothing else plans a quorum recovery. */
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

test.each(['m2,m9', 'm2 m33'])(
  '"%s" is rejected, because a guess could declare the wrong member dead',
  async (names) => {
    const problem = only(await world.type('alice', `recover-quorum prod ${names}`), 'problem');
    expect(problem).toMatchObject({ code: 'unknown-member' });
    expect(world.store.listRuns({ limit: 1 })).toEqual([]);
  },
);

test.each(['recover prod', 'recover prod m2 m3', 'recover prod m2,m3', 'recover prod --dead m2,m3'])(
  '"%s" declares no member dead',
  async (line) => {
    await world.type('alice', line);
    expect(world.store.listRuns({ limit: 1 })).toEqual([]);
  },
);

test.each([
  'recover-quorum prod m2 m3',
  'recover-quorum prod m3,m2',
  'recover-quorum m2, m3',
  'recover-quorum prod "m3, m2"',
  'recover-quorum prod m2,m3,m2',
  'recover-quorum prod m2, m3 --reason fire',
])('"%s" declares m2 and m3 dead', async (line) => {
  only(await world.type('alice', line), 'plan');
  const [run] = world.store.listRuns({ limit: 1 });
  expect(run.plan.operation).toMatchObject({ name: 'recover-quorum', members: ['m2', 'm3'] });
});

test.each(['recover-quorum prod', 'recover-quorum prod ,'])(
  '"%s" never chooses the dead members itself',
  async (line) => {
    only(await world.type('alice', line), 'problem');
    expect(world.store.listRuns({ limit: 1 })).toEqual([]);
  },
);
