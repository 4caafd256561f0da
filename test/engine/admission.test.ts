/** The admission check as people meet it: typed commands and buttons, the real runner and store, fake members. */
import { afterEach, describe, expect, test } from 'vitest';
import { aCluster } from '../support/cluster.ts';
import { allAhead, loopAll } from '../support/situations.ts';
import { inMemory } from './model/disks.ts';
import { createSystem } from './model/system.ts';

const HOUR = 3_600_000;
const APPROVERS = ['console:bob', 'console:erin'];

let system;
afterEach(async () => {
  expect(system.errors).toEqual([]);
  await system.close();
});

async function type(person, line) {
  await system.type(person, line);
  await system.settle();
  return system.newest();
}

async function draft({ prepare = loopAll, words = '', required = 1 } = {}) {
  const cluster = aCluster({ roles: { approvers: APPROVERS }, approvals: { required, breakGlass: ['console:frank'] } });
  system = await createSystem({ disk: inMemory(), cluster, prepare });
  await type('alice', `recover prod ${words}`);
}

/** Paused because a step of that kind failed. */
async function pausedAt(kind, options = {}) {
  await draft(options);
  system.members.faultsOf.set(kind, kind === 'write-patch' ? ['failed', 'failed', 'failed'] : ['failed']);
  if (options.required === 2) await type('erin', 'approve');
  const run = await type('bob', 'approve');
  expect(run.state).toBe('paused');
  return run;
}

const codesOf = (run) => run.explanation.flatMap((says) => (says.why ?? [says]).map?.(({ code }) => code) ?? []);
const sentSteps = () => system.events.filter(({ kind }) => kind === 'exec').length;
const labelsOf = (run) => system.buttons(run).map(({ label }) => label);
const setAll = (values) => system.members.cluster.members.map((member) => Object.assign(member, values));

/** Types the line, and checks that the run stays paused with no step sent or changed. */
async function expectRefused(person, line) {
  const [before, sent] = [await system.newest(), sentSteps()];
  const run = await type(person, line);
  expect([run.state, run.steps, sentSteps()]).toEqual(['paused', before.steps, sent]);
  return codesOf(run);
}

describe('a paused run whose lease is unbroken', () => {
  test('is finished outside the change window', async () => {
    await pausedAt('write-patch');
    await system.reload(APPROVERS, false);
    expect((await type('alice', 'resume retry')).state).toBe('succeeded');
  });

  test('needs another approval if its approver was removed, also outside the window', async () => {
    await pausedAt('write-patch');
    await system.reload(['console:erin'], false);
    expect(await expectRefused('alice', 'resume retry')).toContain('approvals-lapsed');
    await expectRefused('bob', 'approve');
    expect((await type('erin', 'approve')).state).toBe('succeeded');
  });

  test.each([
    ['upgraded again', { build: '5.21.3', daemon: 'serving' }],
    ['upgraded and stopped', { build: '5.21.3', daemon: 'stopped' }],
    ['repaired by hand', { row: 387, daemon: 'serving' }],
    ['repaired and stopped', { row: 387, daemon: 'stopped' }],
  ])('writes no patch on a cluster that was %s', async (_how, values) => {
    await pausedAt('write-patch');
    setAll(values);
    expect(await expectRefused('alice', 'resume retry')).toEqual(expect.arrayContaining(['misfit', 'abort-and-plan']));
  });

  test('does not write its patch again after the members were upgraded', async () => {
    await pausedAt('await-patch-consumed');
    setAll({ build: '5.21.3', daemon: 'stopped', row: 402 });
    expect(await expectRefused('alice', 'resume retry')).toContain('misfit');
  });

  test('does not continue a downgrade that was undone on a member', async () => {
    await pausedAt('write-patch', { prepare: allAhead, words: '--strategy planned-downgrade --to 5.21.2' });
    Object.assign(system.members.cluster.member('m2'), { build: '5.21.3' });
    expect(await expectRefused('alice', 'resume retry')).toContain('misfit');
  });

  test('is refused while no member answers, and resumed when they do', async () => {
    await pausedAt('write-patch');
    setAll({ dead: true });
    expect(await expectRefused('alice', 'resume retry')).toEqual(expect.arrayContaining(['misfit', 'decide']));
    setAll({ dead: false });
    expect((await type('alice', 'resume retry')).state).toBe('succeeded');
  });
});

describe.each([
  ['has expired', () => system.advance(HOUR)],
  ['has expired by Lockstep’s clock', () => system.setClock(HOUR)],
  ['is gone from one member', () => system.markers.held.delete('m2')],
  ['is from before a restore', () => (system.backUp(), system.restore())],
])('a paused run whose lease %s', (_how, lose) => {
  test('continues only with a new approval, which the requester cannot give', async () => {
    await pausedAt('write-patch');
    await lose();
    const asked = system.markers.asked.length;
    expect(await expectRefused('alice', 'resume retry')).toContain('approve-again');
    await expectRefused('alice', 'resume retry');
    await expectRefused('alice', 'approve');
    await expectRefused('erin', 'resume done');
    await expectRefused('alice', 'resume retry');
    expect(system.markers.asked.slice(asked).filter((line) => line.startsWith('take'))).toEqual([]);
    expect((await type('bob', 'approve')).state).toBe('succeeded');
  });
});

describe('a new approval', () => {
  async function waitsForApproval(options) {
    await pausedAt('write-patch', options);
    await system.advance(HOUR);
    return type('alice', 'resume retry');
  }

  test('can be given with a button', async () => {
    const run = await waitsForApproval();
    expect(system.answers).toContainEqual({ kind: 'refusal', code: 'approval-required' });
    expect(labelsOf(run)).toEqual(['Approve', 'Stop here', 'Details']);
    await system.press('bob', system.buttons(run)[0].token);
    await system.settle();
    expect((await system.newest()).state).toBe('succeeded');
  });

  test('takes as many different people as the first', async () => {
    await waitsForApproval({ required: 2 });
    await expectRefused('bob', 'approve');
    await expectRefused('bob', 'approve');
    expect((await type('erin', 'approve')).state).toBe('succeeded');
  });

  test('takes break-glass outside the change window', async () => {
    await waitsForApproval();
    await system.reload(APPROVERS, false);
    await expectRefused('bob', 'approve');
    expect((await type('frank', 'approve --break-glass "LXD is down"')).state).toBe('succeeded');
  });

  test('is not asked for if the remaining steps no longer fit', async () => {
    await pausedAt('write-patch');
    system.markers.held.clear();
    setAll({ row: 387, daemon: 'serving' });
    expect(await expectRefused('alice', 'resume retry')).not.toContain('approve-again');
    expect(system.markers.held.size).toBe(0);
    expect(system.answers).toContainEqual({ kind: 'refusal', code: 'not-admitted' });
  });

  test('resumes nothing that nobody asked for, and expires', async () => {
    await pausedAt('write-patch');
    system.backUp();
    await system.restore();
    expect(await expectRefused('bob', 'approve')).toContain('ready-to-resume');
    await system.advance(HOUR);
    expect(await expectRefused('alice', 'resume retry')).toContain('approve-again');
  });

  test('is used up by one admission', async () => {
    await waitsForApproval();
    system.members.faultsOf.set('write-patch', ['failed']);
    expect((await type('bob', 'approve')).state).toBe('paused');
    system.markers.held.clear();
    expect(await expectRefused('alice', 'resume retry')).toContain('approve-again');
  });
});

test('a downgrade that was aborted after the backup cannot be carried out from the restored copy', async () => {
  await draft({ prepare: allAhead, words: '--strategy planned-downgrade --to 5.21.2' });
  await system.type('bob', 'approve');
  while ((await system.newest()).state !== 'running') await system.gates.open(0);
  system.backUp();
  expect((await type('alice', 'abort')).state).toBe('aborted');
  await system.restore();
  expect((await type('alice', 'resume retry')).state).toBe('stale');
  expect(system.members.cluster.members.map(({ build }) => build)).toEqual(Array(3).fill('5.21.3'));
});

test('the recovery after a crash checks the approvals too', async () => {
  await draft();
  await system.type('bob', 'approve');
  while (!system.gates.standing().includes('exec write-patch')) await system.gates.open(0);
  await system.reload(['console:erin'], true);
  await system.crash(system.codeVersion());
  await system.settle();
  expect(codesOf(await system.newest())).toEqual(expect.arrayContaining(['approvals-lapsed', 'approve-again']));
  expect(system.members.cluster.sent).not.toContain('write-patch@m1');
});

test('a start is refused if the window closes during its probe', async () => {
  await draft();
  await system.type('bob', 'approve');
  while (!system.gates.standing().includes('probe')) await system.gates.open(0);
  await system.reload(APPROVERS, false);
  await system.settle();
  const run = await system.newest();
  expect([run.state, codesOf(run)[0], sentSteps(), system.markers.held.size]).toEqual([
    'stale',
    'outside-window',
    0,
    0,
  ]);
});

test('an abort during the check of a resume ends the run and releases its lease', async () => {
  await pausedAt('write-patch');
  const sent = sentSteps();
  await system.type('alice', 'resume retry');
  expect((await type('alice', 'abort')).state).toBe('aborted');
  expect([sentSteps(), system.markers.held.size]).toEqual([sent, 0]);
});

test('a clock that jumps forward does not shorten the wait for a lost step', async () => {
  await draft();
  system.members.faultsOf.set('write-patch', ['late']);
  await system.type('bob', 'approve');
  while (!system.gates.standing().includes('exec write-patch')) await system.gates.open(0);
  await system.gates.open(0);
  system.setClock(60_000);
  await system.settle();
  expect(system.events.filter(({ kind, step }) => kind === 'exec' && step === 'write-patch@m1')).toHaveLength(1);
  expect((await system.newest()).state).toBe('succeeded');
});
