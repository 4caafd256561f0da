/** Where triage names the operations of disaster recovery, and that no button or plain `recover` gives members up. */
import { describe, expect, test } from 'vitest';
import { commandsAfterExplanation, commandsAfterStatus } from '../../src/chat/views/next-commands.ts';
import { remediationData } from '../../src/chat/views/remediation.ts';
import { formatNextCommand } from '../../src/domain/remediation/next-command.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { adaptAdvice } from '../../src/advice/adapt-advice.ts';
import { findFirstStepOperation } from '../../src/advice/shared/first-step.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { RUN_A } from '../support/contract/store-fixtures.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildRaft, buildRecovered, LONG_SILENT, SILENT, withDeclared } from '../support/observation/dead-members.ts';
import { buildObservation, logLine, NOW, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';
import type { Triage } from '../../src/domain/remediation/triage.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const DAY_MS = 86_400_000;
const NO_LEADER = { part: 'global', reason: 'failed', text: 'no available dqlite leader server found' } as const;
const CUT_OFF = { ownAddress: 'present', peers: [] } as const;
const LEADERLESS = { daemon: 'waiting', facts: { failedParts: [NO_LEADER], connectivity: CUT_OFF } } as const;
const ONE_DEAD = buildObservation({ members: threeMemberSpecs({}, { m3: SILENT }), row: { m3: LONG_SILENT } });
const TWO_DEAD = buildObservation({ members: threeMemberSpecs(SILENT, { m1: { ...LEADERLESS, reach: undefined } }) });

function listNamed({ remediation }: Triage): readonly string[] {
  return remediation.flatMap(({ lockstep: { role, command, request } }) =>
    request === undefined || request.name === 'restart' ? [] : [`${role}: ${formatNextCommand(command)}`],
  );
}

function nameOperations(observation: ClusterObservation): readonly string[] {
  return listNamed(diagnose(observation, RELEASES));
}

describe('an operation that gives members up', () => {
  test.for([
    ['remove prod m3', 'm3 is', ONE_DEAD],
    ['recover-quorum prod m2 m3', 'm2 and m3 are', TWO_DEAD],
  ] as const)(
    '"%s" is named with its condition, after the advice to bring the hosts back',
    ([command, subject, observation]) => {
      const triage = diagnose(observation, RELEASES);
      const [first] = remediationData(triage.remediation, SNAP_LXD);
      expect(listNamed(triage)).toEqual([`last-resort: ${command}`]);
      expect(first).toMatchObject({ action: 'reach-host', lockstep: null });
      expect(first.instructions).toMatch(new RegExp(`.+\\. Only if ${subject} gone for good: ${command}$`));
    },
  );

  test.for([
    ['one dead', ONE_DEAD],
    ['two dead', TWO_DEAD],
    ['a recovery that stopped halfway', withDeclared(TWO_DEAD, ['m2', 'm3'])],
    ['a finished recovery', withDeclared(buildRecovered(), ['m2', 'm3'])],
  ] as const)('is named, but has no button and is not what plain recover plans: %s', ([, observation]) => {
    const triage = diagnose(observation, RELEASES);
    expect(listNamed(triage)).toHaveLength(1);
    const buttons = [...commandsAfterStatus('prod', triage), ...commandsAfterExplanation('prod', triage)];
    expect(buttons.filter((line) => /^(?:remove|recover)/.test(line))).toEqual([]);
    expect(findFirstStepOperation(triage.remediation)).toBeNull();
  });

  test('is the next step for members that were already declared dead', () => {
    expect(nameOperations(withDeclared(buildRecovered(), ['m2', 'm3']))).toEqual(['typed: remove prod m2']);
    expect(nameOperations(withDeclared(TWO_DEAD, ['m2', 'm3']))).toEqual(['typed: recover-quorum prod m2 m3']);
  });

  test.for(['stopped', 'failed'] as const)(
    'replaces the start of %s survivors after an abort that followed the rewrite',
    (daemon) => {
      const survivor = (raft: ReturnType<typeof buildRaft>) => ({
        daemon,
        facts: { raft, connectivity: CUT_OFF, log: [] },
      });
      const source = survivor(buildRaft(null, null, 'voter'));
      const other = survivor(buildRaft('voter', 'voter', 'voter', 'stand-by', 'stand-by'));
      const members = [SILENT, SILENT, source, other, SILENT].map((one, index) => ({ ...one, name: `m${index + 1}` }));
      const triage = diagnose(withDeclared(buildObservation({ members }), ['m1', 'm2', 'm5']), RELEASES);
      expect(triage.remediation.map(({ action }) => action)).toEqual(['recover-quorum', 'remove-member']);
      expect(listNamed(triage)).toEqual(['typed: recover-quorum prod m1 m2 m5']);
      expect(findFirstStepOperation(triage.remediation)).toBeNull();
    },
  );

  test('is not named for a member that still sends heartbeats', () => {
    expect(nameOperations(buildObservation({ members: threeMemberSpecs({}, { m3: SILENT }) }))).toEqual([]);
  });

  test('is not named if a start brings the majority back', () => {
    const members = threeMemberSpecs({}, { m1: LEADERLESS, m2: { daemon: 'stopped' }, m3: SILENT });
    expect(nameOperations(buildObservation({ members }))).toEqual([]);
  });

  test('also names the unreachable members that are not voters', () => {
    const raft = buildRaft('voter', 'voter', 'voter', 'stand-by', 'stand-by');
    const survivor = { ...LEADERLESS, facts: { ...LEADERLESS.facts, raft } };
    const members = [SILENT, SILENT, survivor, survivor, SILENT].map((one, index) => ({
      ...one,
      name: `m${index + 1}`,
    }));
    expect(nameOperations(buildObservation({ members }))).toEqual(['last-resort: recover-quorum prod m1 m2 m5']);
  });

  test('is not named while a run is active', () => {
    const snapshot = {
      observation: ONE_DEAD,
      diagnosis: diagnose(ONE_DEAD, RELEASES),
      releases: RELEASES,
      cluster: aCluster(),
    };
    expect(listNamed(adaptAdvice(snapshot, { id: RUN_A, strategy: 'remove', isPaused: true }))).toEqual([]);
  });
});

describe('a repair', () => {
  const log = [logLine('closed_segment', 'fatal', 'load closed segment 0000000000000001-0000000000000100: short read')];
  const buildDamaged = (member: string): ClusterObservation =>
    buildObservation({ members: threeMemberSpecs({}, { [member]: { daemon: 'crash-looping', facts: { log } } }) });
  const expiresIn = (days: number) => ({ notBefore: NOW - 400 * DAY_MS, notAfter: NOW + days * DAY_MS });
  const buildExpiring = (cluster: number, server: number, own = {}): ClusterObservation => {
    const facts = { certificates: { cluster: expiresIn(cluster), server: expiresIn(server) } };
    return buildObservation({ members: threeMemberSpecs({ facts }, { m3: { facts: { ...facts, ...own } } }) });
  };

  test.for([
    ['resync prod m2', buildDamaged('m2')],
    ['resync prod m1', buildDamaged('m1')],
    ['renew-certificate prod', buildExpiring(10, 900)],
    ['renew-certificate prod', buildExpiring(-1, 900)],
    ['renew-certificate prod m3', buildExpiring(900, 900, { clusterCertificate: 'f'.repeat(64) })],
  ] as const)('is offered as "%s", in place of the manual procedure (%#)', ([command, observation]) => {
    const [first] = remediationData(diagnose(observation, RELEASES).remediation, SNAP_LXD);
    expect(first.lockstep).toBe(command);
    expect(first.instructions).toMatch(new RegExp(`^[^:]+: ${command}$`));
  });

  test('is not offered for a server certificate', () => {
    expect(nameOperations(buildExpiring(900, 10))).toEqual([]);
  });

  test('waits for an executing run, unless it is a fence', () => {
    const listActions = (observation: ClusterObservation, isPaused: boolean): readonly string[] => {
      const diagnosis = diagnose(observation, RELEASES);
      const snapshot = { observation, diagnosis, releases: RELEASES, cluster: aCluster() };
      const { remediation } = adaptAdvice(snapshot, { id: RUN_A, strategy: 'reboot', isPaused });
      return remediation.map(({ action, commands }) => `${action}${commands.length === 0 ? '' : ' by hand'}`);
    };
    const stopped = buildObservation({ members: threeMemberSpecs({}, { m1: { daemon: 'stopped' } }) });
    expect(listActions(stopped, false)).toEqual(['follow-run']);
    expect(listActions(stopped, true)).toEqual(['start-daemon by hand']);
    const returned = withDeclared(buildRecovered({ daemon: 'waiting' }), ['m2', 'm3']);
    expect(listActions(returned, false)).toEqual(['fence-member by hand', 'follow-run']);
  });

  test('gives way to the manual procedure on a read-only cluster', () => {
    const observation = buildDamaged('m2');
    const cluster = { ...aCluster(), ssh: { ...aCluster().ssh, access: 'read-only' } } as const;
    const snapshot = { observation, diagnosis: diagnose(observation, RELEASES), releases: RELEASES, cluster };
    const [first] = remediationData(adaptAdvice(snapshot, null).remediation, SNAP_LXD);
    expect(first).toMatchObject({ lockstep: null, instructions: expect.stringMatching(/by hand.*sudo /) });
  });
});

describe('a step whose operation would be refused', () => {
  test('waits, if it is a restore and another member may hold the instances but is down', () => {
    const members = threeMemberSpecs({}, { m3: SILENT });
    const observation = buildObservation({ members, row: { m2: { state: 'evacuated' }, m3: LONG_SILENT } });
    expect(remediationData(diagnose(observation, RELEASES).remediation, SNAP_LXD)).toMatchObject([
      { action: 'reach-host', ready: true },
      { action: 'restore-member', ready: false, lockstep: null },
    ]);
  });
});

test.for([
  [undefined, /how to go on: \/lxd runs \w+/],
  ['approval', /: \/lxd runs \w+$/],
  ['new-plan', /: \/lxd abort \w+$/],
] as const)('status gives the next step of a paused run that needs %s', ([needs, command]) => {
  const observation = withDeclared(buildRecovered(), ['m2', 'm3']);
  const snapshot = { observation, diagnosis: diagnose(observation, RELEASES), releases: RELEASES, cluster: aCluster() };
  const { remediation } = adaptAdvice(snapshot, { id: RUN_A, strategy: 'remove', isPaused: true, needs });
  expect(remediationData(remediation, SNAP_LXD)).toMatchObject([{ instructions: expect.stringMatching(command) }]);
});
