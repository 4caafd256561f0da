/** What commands, cards and background tasks do on a cluster that Lockstep may not change, or is not set up for. */
import { parse } from 'yaml';
import { afterEach, describe, expect, test } from 'vitest';
import { cleanUpStagedFiles, retainStagedFiles } from '../../src/app/staged-snaps/cleanup.ts';
import { watchOnce } from '../../src/app/watch/watch-once.ts';
import { assessHealth } from '../../src/domain/diagnosis/health.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { INITIAL_WATCH_STATE } from '../../src/domain/watch/watch-state.ts';
import { formatMissingMembersYaml } from '../../src/advice/shared/inventory-mismatches.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll, revertedWhileOnline } from '../support/decisions/planning.ts';
import { withProgram } from '../support/observation/program.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { anAvailableUpdate } from '../support/engine/staging.ts';
import { createWorld, only, type World } from './world.ts';

const HEALTHY = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });

let world: World;
/** The requests to the stager, such as `unstage m1 m2`. */
let sent: string[];
let probes: number;
afterEach(() => world.close());

function open(access, observation, more = {}) {
  [sent, probes] = [[], 0];
  const record =
    (name, result) =>
    async ({ members, cluster }) => {
      sent.push([name, ...(members ?? cluster.members).map((one) => one.name)].join(' '));
      return result;
    };
  const staging = {
    offers: { read: async () => anAvailableUpdate('5.21.3'), channels: async () => [] },
    stager: { stage: record('stage', new Map()), sessions: record('sessions', []), unstage: record('unstage', []) },
  };
  world = createWorld({ observation, clusters: [aCluster({ access })], staging, ...more });
  world.beforeProbe = async () => void (probes += 1);
}

/** Runs four monitoring passes per observation, and returns the timeline entries that monitoring posted. */
async function watch(...observations) {
  const [cluster] = world.deps.clusters;
  let watched = { state: INITIAL_WATCH_STATE, writtenAt: null };
  for (const observation of observations.flatMap((one) => [one, one, one, one])) {
    world.clock.now += 15_000;
    world.observation = { ...observation, startedAt: world.clock.now, endedAt: world.clock.now };
    watched = await watchOnce(world.deps, cluster, { on: true, mutedUntil: null, by: null }, watched);
  }
  return world.store.listTimeline({ kind: 'watch-said' });
}

const listLabels = (lines) => lines.flatMap(({ message }) => message.actions.map(({ label }) => label));

describe.each([
  ['read-only', { groups: [] }, 'read-only'],
  ['restricted', { groups: ['service'] }, 'group-not-allowed'],
  ['restricted', { isCurrent: false }, 'program-outdated'],
])('with %s access and the program %o', (access, program, code) => {
  test.each([
    ['recover prod', downgradedAll()],
    ['recover prod --dry-run', downgradedAll()],
    ['upgrade prod', HEALTHY],
    ['upgrade prod --dry-run', HEALTHY],
  ])('%s is refused after one probe', async (line, observation) => {
    open(access, withProgram(observation, program));
    const refusal = only(await world.type('alice', line), 'refusal');
    expect(refusal.reasons.map((reason) => reason.code)).toEqual([code]);
    expect({ sent, probes, runs: world.store.listRuns({}) }).toEqual({ sent: [], probes: 1, runs: [] });
  });

  test('staged files are left alone until the members allow their removal', async () => {
    open(access, withProgram(HEALTHY, program));
    await retainStagedFiles(world.store, { cluster: 'prod', type: 'upgrade' }, 0);
    await cleanUpStagedFiles(world.deps);
    expect(sent).toEqual([]);
    world.deps.clusters[0] = aCluster({ access: 'restricted' });
    world.observation = withProgram(HEALTHY, {}, { m2: { groups: ['database'] } });
    world.clock.now += 3_600_000;
    await cleanUpStagedFiles(world.deps);
    expect(sent).toEqual(['unstage m1 m3']);
  });
});

describe('a read-only cluster', () => {
  test('gets the same diagnosis, and advice that can be followed', async () => {
    open('shell', downgradedAll());
    const expected = only(await world.type('alice', 'status prod'), 'status');
    await world.close();
    open('read-only', withProgram(downgradedAll(), { groups: [] }));
    const lines = await world.type('alice', 'status prod');
    expect(only(lines, 'status')).toEqual({
      ...expected,
      remediation: [expect.objectContaining({ action: 'recover', lockstep: null, manual: false })],
    });
    expect(only(lines, 'explanation').findings[0].next).toMatch(
      /^prod has ssh.access: read-only.*--add-groups database.*by hand.*patch\.global\.sql/,
    );
    expect(listLabels(lines)).toEqual(['Explain', 'Refresh']);
    expect(listLabels(await world.type('alice', 'explain prod'))).toEqual(['Refresh']);
  });

  test('is given the manual commands where there are any', async () => {
    open('read-only', withProgram(revertedWhileOnline(), { groups: [] }));
    const [{ next }] = only(await world.type('alice', 'explain prod'), 'explanation').findings;
    expect(next).toMatch(/[Oo]n m1.*lxd sql global "UPDATE nodes SET api_extensions=387/);
  });

  test('has an incident card that offers an explanation instead of a recovery', async () => {
    const observation = withProgram(downgradedAll(), { groups: [] });
    open('read-only', observation);
    expect(await watch(observation)).toMatchObject([
      { text: expect.stringContaining('prod has ssh.access: read-only') },
    ]);
    const labels = listLabels(await world.type('alice', 'runs'));
    expect(labels).toEqual(['Acknowledge', 'Explain']);
    expect(only(await world.type('alice', '2'), 'explanation').cluster).toBe('prod');
  });
});

describe('an outdated lockstep-member', () => {
  const outdated = withProgram(HEALTHY, { isCurrent: false });

  test('keeps the recovery from being offered until it is updated', async () => {
    open('restricted', withProgram(downgradedAll(), { isCurrent: false }));
    const { findings, remediation } = only(await world.type('alice', 'explain prod'), 'explanation');
    expect(remediation.map(({ action, ready }) => [action, ready])).toEqual([
      ['fix-access', true],
      ['recover', false],
    ]);
    expect(findings[0].next).toBe(remediation[0].instructions);
  });

  test('is a warning on the status card', async () => {
    open('restricted', outdated);
    const lines = await world.type('alice', 'status prod');
    expect(lines[0].message).toMatchObject({ tone: 'warning', summary: expect.stringContaining('is outdated') });
    expect(only(lines, 'status').findings).toMatchObject([{ kind: 'program-outdated', severity: 'info' }]);
  });

  test('causes one warning and no incident, also while the members are updated one by one', async () => {
    open('restricted', outdated);
    const entries = await watch(outdated, withProgram(HEALTHY, {}, { m3: { isCurrent: false } }), withProgram(HEALTHY));
    expect(entries).toMatchObject([
      { finding: 'program-outdated', text: expect.stringMatching(/lockstep update-program/) },
    ]);
    expect(world.store.listIncidents({})).toEqual([]);
  });
});

describe('status on a cluster that is not set up', () => {
  const UNREADABLE = { leftovers: null, nodes: null, raft: null, log: [], disk: null, stateFile: null };
  const asUser = (observation) => withProgram(observation, { uid: 1000, groups: null, isForced: false });

  test('blames the login and not the host if the probe is not root', async () => {
    open('shell', asUser(buildObservation({ members: threeMemberSpecs({ facts: UNREADABLE }) })));
    const lines = await world.type('alice', 'status prod');
    expect(lines[0].message.summary).toBe('prod: The probe did not run as root on m1, m2 and m3');
    expect(only(lines, 'explanation').findings).toMatchObject([
      { kind: 'not-root', severity: 'warning', next: expect.stringContaining('Set "sudo: true"') },
    ]);
    expect(JSON.stringify(lines[0].message)).toContain('sudo: true');
    expect(probes).toBe(1);
  });

  test('says in an outage that the state is unknown, and why', async () => {
    const unclear = { daemon: 'waiting', facts: { ...UNREADABLE, ready: 'no-answer' } };
    const members = threeMemberSpecs(unclear, { m2: { daemon: 'crash-looping', facts: UNREADABLE } });
    open('shell', asUser(buildObservation({ members })));
    const lines = await world.type('alice', 'status prod');
    expect(lines[0].message.summary).toBe("prod: LXD is down on m2, and LXD's state is unknown on m1 and m3");
    expect(only(lines, 'status').findings).toMatchObject([{ kind: 'not-root', severity: 'critical' }]);
  });

  test('has unknown health if the user cannot read the state of any member', async () => {
    const members = threeMemberSpecs({ daemon: 'waiting', facts: { ...UNREADABLE, ready: 'no-answer' } });
    open('shell', asUser(buildObservation({ members })));
    expect(assessHealth(diagnose(world.observation, RELEASES))).toBe('unknown');
  });

  test.each([
    ['program-missing', 'prod: lockstep-member is not installed on m1, m2 and m3'],
    ['program-refused', 'prod: lockstep-member rejected the probe on m1, m2 and m3'],
  ])('leads with %s and does not retry', async (kind, summary) => {
    open('shell', buildObservation({ members: threeMemberSpecs({ reach: { kind, text: 'the error' } }) }));
    const lines = await world.type('alice', 'status prod');
    expect([lines[0].message.summary, probes]).toEqual([summary, 1]);
    expect(only(lines, 'status').findings).toMatchObject([{ kind }]);
  });

  test('shows the names, addresses and YAML of members that are not configured', async () => {
    const printed = [];
    open('shell', { ...HEALTHY, members: HEALTHY.members.slice(0, 1) }, { text: (text) => printed.push(text) });
    await world.type('alice', 'status prod');
    const output = printed.join('\n');
    expect(output).toContain('m2 (10.0.0.2:8443) and m3 (10.0.0.3:8443)');
    expect(printed[0]).toMatch(/- \{name: m2, host: 10\.0\.0\.2\}\n.*- \{name: m3, host: 10\.0\.0\.3\}\n/);
  });

  test.each([
    ['01', '[fd00::3]:8443', 'fd00::3'],
    ['true', 'lxd3.example.com:9443', 'lxd3.example.com'],
    ['a", user: root}', '10.0.0.3', '10.0.0.3'],
  ])('writes valid YAML for the member %s at %s', (name, address, host) => {
    const { members, ...rest } = buildObservation({ members: threeMemberSpecs({}), row: { m3: { name, address } } });
    const observation = { ...rest, members: members.slice(0, 2).map((one) => ({ ...one, port: 2222 })) };
    open('shell', observation);
    const finding = diagnose(observation, RELEASES).findings.find(({ kind }) => kind === 'inventory-mismatch');
    expect(parse(formatMissingMembersYaml(finding))).toEqual([{ name, host, port: 2222 }]);
  });
});
