/** Samples of `members`, `instances`, `warnings`, `operations` and `logs`. */
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import {
  anInstance,
  anOperation,
  aWarning,
  buildCrashLoopLog,
  createFakeReader,
  type FakeRecords,
} from '../../support/engine/fake-reader.ts';
import { buildObservation, NOW, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { hasData, pickSample, type CardSample } from './card-sample.ts';
import { createStage, type ChatPlatform } from './stage.ts';

const GROUP = 'Lists and logs';
const MEMBERS = ['m1', 'm2', 'm3'];

const RECORDS: FakeRecords = {
  instances: [
    ...MEMBERS.map((member, index) => anInstance(member, `web${index + 1}`)),
    anInstance('m2', 'build', { type: 'virtual-machine', lastRecorded: 'stopped' }),
  ],
  warnings: [
    ...MEMBERS.map((member) => aWarning(member, "Couldn't find the CGroup blkio.weight")),
    aWarning('m1', 'Offline cluster member', {
      count: 31,
      entity: '/1.0/cluster/members/m3',
      message: 'Failed to send heartbeat request: dial tcp 10.0.0.3:8443: connect: no route to host',
    }),
  ],
  operations: [
    anOperation('m2', 'Migrating instance', { resources: ['/1.0/instances/web2'] }),
    anOperation('m1', 'Cluster join token', { class: 'token' }),
  ],
  log: buildCrashLoopLog(40),
};

function runs(name: string) {
  return { facts: { instances: { running: [{ pid: 4300, name }] } } };
}

function oneUnreachable(): ClusterObservation {
  const members = threeMemberSpecs(
    { build: '5.21.2' },
    { m1: runs('web1'), m2: runs('web2'), m3: { reach: UNREACHABLE } },
  );
  return buildObservation({ members, row: { m3: { heartbeatMs: NOW - 310_000 } } });
}

function allDown(): ClusterObservation {
  const running = { m1: runs('web1'), m2: runs('web2'), m3: runs('web3') };
  return buildObservation({
    members: threeMemberSpecs({ build: '5.21.2', daemon: 'crash-looping' }, running),
    rows: 402,
  });
}

export async function buildListingSamples(platform: ChatPlatform): Promise<readonly CardSample[]> {
  const say = (line: string, observation: ClusterObservation, records: FakeRecords = RECORDS) =>
    createStage({ platform, observation, reader: createFakeReader(records) }).say('ada', line);
  const sample = async (id: string, title: string, ...args: Parameters<typeof say>): Promise<CardSample> => {
    const [kind = ''] = args[0].split(' ');
    return pickSample({ id, group: GROUP, title, views: [`${kind}Message`] }, await say(...args), hasData(kind));
  };
  const many = Array.from({ length: 3000 }, (_, index) => anInstance('m3', `worker-${index + 1}`));
  const outdated = { failures: { m2: { kind: 'program-outdated', member: 'm2' } } } as const;
  return [
    await sample('members', 'Members', 'members prod', oneUnreachable()),
    await sample('members-down', 'Members during an outage', 'members prod', allDown()),
    await sample('instances', 'Instances', 'instances prod', oneUnreachable()),
    await sample('instances-down', 'Instances during an outage', 'instances prod', allDown()),
    await sample('instances-many', 'Thousands of instances', 'instances m3', oneUnreachable(), { instances: many }),
    await sample('warnings', "LXD's warnings", 'warnings prod', oneUnreachable()),
    await sample('operations', 'Operations', 'operations prod', oneUnreachable()),
    await sample('operations-down', 'Operations during an outage', 'operations prod', allDown()),
    await sample('logs', "A member's log", 'logs m2', allDown()),
    await sample('logs-outdated', 'The member program is too old', 'logs m2', allDown(), outdated),
    pickSample(
      {
        id: 'incident-log',
        group: GROUP,
        title: "The last log lines in an incident's thread",
        views: ['eventMessage'],
      },
      await say('incident open prod LXD is down', allDown()),
      ({ rendered }) => rendered.message.blocks.some(({ kind }) => kind === 'code'),
    ),
  ];
}
