/**
 * Tests `recover`, `approve`, `reject`, `abort`, `wait` and `runs` through the console, with a real database and a fake
 * runner that only records its calls.
 */
import { afterEach, describe, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import type { RunEvent } from '../../src/domain/timeline/event-payloads.ts';
import { aCluster, type ClusterOptions } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World, type WorldOptions } from './world.ts';
import { textExplanation, formatExplanation } from '../support/engine/explanation.ts';

let world: World;
afterEach(() => world.close());

function setUp(cluster: ClusterOptions = {}, options: Partial<WorldOptions> = {}): void {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster(cluster)], ...options });
}

async function draft(line = 'recover prod'): Promise<RunId> {
  const { run } = only(await world.type('alice', line), 'plan');
  return run as RunId;
}

async function timelineKinds(): Promise<readonly string[]> {
  return world.store.listTimeline({}).map((entry) => entry.kind);
}

describe('recover', () => {
  test('plans a run and posts the approval card with the exact command of every step', async () => {
    setUp();
    const lines = await world.type('alice', 'recover prod --reason "after the refresh"');
    const plan = only(lines, 'plan');
    const run = world.store.findRun(plan.run as RunId);
    expect(run).toMatchObject({
      state: 'awaiting-approval',
      requestedBy: 'console:alice',
      reason: 'after the refresh',
    });
    expect(plan).toMatchObject({ strategy: 'patch-in-place', recommended: true, digest: run?.digest });
    expect(plan.steps.map(({ id, member, text }) => ({ id, member, text }))).toEqual(run?.compiled);
    expect(lines.at(-1)?.message.actions.map((action) => action.label)).toEqual(['Approve', 'Reject', 'Details']);
    expect(await timelineKinds()).toEqual(expect.arrayContaining(['plan-drafted', 'approval-asked']));
  });

  test('refuses a viewer without probing the members', async () => {
    setUp();
    world.beforeProbe = () => Promise.reject(new Error('unexpected probe'));
    const refusal = only(await world.type('eve', 'recover prod'), 'refusal');
    expect(refusal.reasons[0]?.code).toBe('not-allowed');
    expect(world.store.listRuns({})).toEqual([]);
  });

  test('shows the plan without creating a run if --dry-run is given', async () => {
    setUp();
    const plan = only(await world.type('alice', 'recover prod --dry-run'), 'plan');
    expect(plan).toMatchObject({ run: null, expiresAt: null });
    expect(world.store.listRuns({})).toEqual([]);
  });

  test('keeps --to in the command that a dry run suggests, so that the real run gets the same plan', async () => {
    const members = threeMemberSpecs({ build: '5.21.3', kept: ['5.21.2'] });
    setUp({}, { observation: buildObservation({ members }) });
    const line = 'recover prod --strategy planned-downgrade --to 5.21.2';
    const shown = (await world.type('alice', `${line} --dry-run`)).find(({ data }) => data?.kind === 'plan');
    expect(JSON.stringify(shown?.message.blocks.at(-1))).toContain(`/lxd ${line}"`);
  });

  test('refuses a healthy cluster and records the refusal', async () => {
    setUp({}, { observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }) });
    const refusal = only(await world.type('alice', 'recover prod'), 'refusal');
    expect(refusal.reasons[0]?.code).toBe('in-step');
    expect(await timelineKinds()).toContain('plan-refused');
  });

  test('refuses a second recovery and names the active run and the next steps', async () => {
    setUp();
    const run = await draft();
    const refusal = only(await world.type('alice', 'recover prod'), 'refusal');
    expect(refusal.reasons).toEqual([{ code: 'run-active', text: expect.stringContaining(run) as string }]);
    expect(refusal.next.match(/(?<=\/lxd )\w+ \w+/g)).toEqual([`runs ${run}`, `reject ${run}`]);
  });

  test('refuses a strategy that is currently unsafe and suggests a safe one', async () => {
    setUp();
    const refusal = only(await world.type('alice', 'recover prod --strategy sql-live'), 'refusal');
    expect(refusal.reasons[0]?.code).toBe('strategy-not-available');
    expect(refusal.next).toContain('patch-in-place');
  });
});

async function makeStale(run: RunId, explanation: readonly RunEvent[]): Promise<void> {
  await world.store.decide({
    run,
    record: { by: 'console:bob', describedAs: 'bob', at: world.clock.now, decision: 'approve', reason: null },
    required: 1,
    entries: [],
    tokenHash: null,
  });
  await world.store.changeState({
    run,
    from: ['approved'],
    to: 'stale',
    at: world.clock.now,
    explanation,
    entries: [],
  });
}

test('a stale run whose request would now be refused points only to status', async () => {
  setUp();
  const run = await draft();
  await makeStale(run, [{ code: 'nothing-changed' }, { code: 'look', cluster: aCluster().name }]);
  const card = (await world.type('alice', 'status prod')).find(({ data }) => data?.kind === 'run');
  expect(card?.message.actions.map(({ label }) => label)).toEqual(['Check status', 'Details']);
  for (const line of [`runs ${run}`, `approve ${run}`]) {
    const answer = JSON.stringify((await world.type('bob', line)).map(({ message }) => message.blocks));
    expect(new Set(answer.match(/\/lxd \w+ prod/g)), line).toEqual(new Set(['/lxd status prod']));
  }
});

test('a stale run has a button that creates a new plan with the original options', async () => {
  setUp();
  const run = await draft('recover prod --strategy stop-patch-start --reason "after the refresh"');
  await makeStale(run, textExplanation('LXD on m2 was 5.21.2 and is now 5.21.3. Nothing was changed.'));
  const card = (await world.type('alice', 'status prod')).find(({ data }) => data?.kind === 'run');
  expect(card?.message.actions.map(({ label }) => label)).toEqual(['Plan again', 'Check status', 'Details']);
  const plan = only(await world.type('alice', String(card?.message.actions[0]?.n)), 'plan');
  expect(plan).toMatchObject({ strategy: 'stop-patch-start' });
  expect(plan.run).not.toBe(run);
  expect(world.store.findRun(plan.run as RunId)).toMatchObject({ reason: 'after the refresh' });
});

test('the incident card reports a successful recovery instead of the result of an earlier probe', async () => {
  setUp();
  await world.type('alice', 'status prod');
  const run = await draft();
  const record = {
    by: 'console:bob',
    describedAs: 'bob',
    at: world.clock.now,
    decision: 'approve',
    reason: null,
  } as const;
  await world.store.decide({ run, record, required: 1, entries: [], tokenHash: null });
  const change = { run, explanation: null, entries: [] } as const;
  await world.store.changeState({ ...change, from: ['approved'], to: 'running', at: world.clock.now + 1000 });
  await world.store.changeState({
    ...change,
    from: ['running'],
    to: 'succeeded',
    at: world.clock.now + 60_000,
  });
  await world.store.changeIncident({
    incident: world.store.findRun(run).incident,
    change: { kind: 'mitigate', why: 'all members are online' },
    attribution: { at: world.clock.now + 60_000, by: 'lockstep' },
  });
  const summaries = (await world.type('alice', 'runs')).map(({ message }) => message.summary);
  expect(summaries).toContainEqual(expect.stringMatching(/^prod: incident mitigated after /));
  expect(summaries.join()).not.toContain('LXD is down');
});

describe('a rollback', () => {
  test('is refused for a run that changed nothing', async () => {
    setUp();
    const run = await draft();
    await world.type('bob', `reject ${run}`);
    const refusal = only(await world.type('alice', `recover prod --strategy rollback --of ${run}`), 'refusal');
    expect(refusal.reasons).toEqual([
      { code: 'rollback-not-possible', text: expect.stringMatching(`${run} .*rejected`) as string },
    ]);
    expect(refusal.next).toContain(`runs ${run}`);
  });

  test('requires both --strategy rollback and --of with an existing run', async () => {
    setUp();
    const run = await draft();
    await world.type('bob', `reject ${run}`);
    for (const line of ['recover prod --strategy rollback', `recover prod --of ${run}`]) {
      const refusal = only(await world.type('alice', line), 'refusal');
      expect(refusal.reasons[0]?.code, line).toBe('strategy-not-available');
    }
    expect(only(await world.type('alice', 'recover prod --strategy rollback --of rzzzzzz'), 'problem').code).toBe(
      'unknown-run',
    );
  });
});

describe('approve', () => {
  test('refuses the requester, records the attempt and leaves the button usable for another approver', async () => {
    setUp({ roles: { approvers: ['console:alice', 'console:bob'] } });
    const run = await draft();
    expect(only(await world.type('alice', '1'), 'refusal').reasons[0]?.code).toBe('own-approval');
    expect(await timelineKinds()).toContain('approval-refused');
    await world.type('bob', '1');
    expect(world.started).toEqual([run]);
  });

  test('refuses a linked account of the requester, and counts linked accounts as one approver', async () => {
    const people = [
      ['console:alice', 'console:alices-phone'],
      ['console:bob', 'console:bobs-phone'],
    ];
    const approvers = ['alices-phone', 'bob', 'bobs-phone', 'carol'].map((name) => `console:${name}`);
    setUp({ people, roles: { approvers }, approvals: { required: 2 } });
    const run = await draft();
    expect(only(await world.type('alices-phone', '1'), 'refusal').reasons[0]?.code).toBe('own-approval');
    await world.type('bob', '1');
    expect(only(await world.type('bobs-phone', `approve ${run}`), 'refusal').reasons[0]?.code).toBe('already-decided');
    expect(world.started).toEqual([]);
    await world.type('carol', `approve ${run}`);
    expect(world.started).toEqual([run]);
  });

  test('starts the run, turns the approval card into the run card and announces the approval in the thread', async () => {
    setUp();
    const run = await draft();
    const lines = await world.type('bob', 'approve');
    expect(world.started).toEqual([run]);
    expect(listData(lines)).toEqual([expect.objectContaining({ kind: 'run', run, state: 'approved' })]);
    expect(
      lines.some(
        (line) => line.thread !== null && line.message.summary === 'bob approved the plan to recover the cluster',
      ),
    ).toBe(true);
    expect(world.store.findRun(run)).toMatchObject({
      approvals: [{ by: 'console:bob', describedAs: 'console:bob (OS user root)', decision: 'approve' }],
    });
    expect(world.session.runs).toEqual(new Set([run]));
  });

  test('requires as many distinct approvers as the policy specifies', async () => {
    setUp({ roles: { approvers: ['console:bob', 'console:carol'] }, approvals: { required: 2 } });
    const run = await draft();
    await world.type('bob', 'approve');
    expect(world.started).toEqual([]);
    expect(only(await world.type('bob', 'approve'), 'refusal').reasons[0]?.code).toBe('already-decided');
    await world.type('carol', '1');
    expect(world.started).toEqual([run]);
  });

  test('is refused on the console if console approvals are disabled', async () => {
    setUp({ approvals: { console: false } });
    await draft();
    const refusal = only(await world.type('bob', 'approve'), 'refusal');
    expect(refusal.reasons[0]?.code).toBe('console-approval-disallowed');
  });

  test('is refused outside the maintenance window unless break-glass is used, which is flagged in the timeline', async () => {
    const changeWindow = { days: ['sun' as const], from: '01:00', to: '02:00', timezone: 'UTC' };
    setUp({ changeWindow, approvals: { breakGlass: ['console:carol'] } });
    const run = await draft();
    expect(only(await world.type('bob', 'approve'), 'refusal').reasons[0]?.code).toBe('outside-change-window');
    expect(only(await world.type('bob', 'approve --break-glass "now"'), 'refusal').reasons[0]?.code).toBe(
      'not-allowed',
    );
    await world.type('carol', 'approve --break-glass "all instances unreachable"');
    expect(world.started).toEqual([run]);
    const record = world.store.listTimeline({ run });
    expect(record.find((entry) => entry.kind === 'approval-given')?.text).toContain('BREAK-GLASS');
  });

  test('is refused after the approval timeout, and marks the run as expired', async () => {
    setUp();
    const run = await draft();
    world.clock.now += 900_000;
    const refusal = only(await world.type('bob', `approve ${run}`), 'refusal');
    expect(refusal).toMatchObject({ reasons: [{ code: 'expired' }], next: '/lxd recover prod' });
    expect(world.store.findRun(run)?.state).toBe('expired');
  });

  test('refuses --confirm-stop if the plan does not require it', async () => {
    setUp();
    await draft();
    expect(only(await world.type('bob', 'approve --confirm-stop 3'), 'refusal').reasons).toMatchObject([
      { code: 'confirm-stop', text: expect.stringContaining('On prod, the plan to recover the cluster') },
    ]);
    expect(world.started).toEqual([]);
  });

  test('reports that there is no run to approve', async () => {
    setUp();
    expect(only(await world.type('bob', 'approve'), 'refusal').reasons[0]?.code).toBe('no-pending-run');
    expect(only(await world.type('bob', 'approve rzzzzzz'), 'problem').code).toBe('unknown-run');
  });

  test('accepts the same button after the card has been rendered again', async () => {
    setUp();
    const run = await draft();
    for (const card of world.store.listCards({ kind: 'run', run })) await world.store.touchCard(card.id);
    const lines = await world.type('bob', 'runs', '1');
    expect(lines.length).toBeGreaterThan(0);
    expect(world.started).toEqual([run]);
  });
});

describe('selecting a run', () => {
  const clusters = [aCluster(), { ...aCluster(), name: 'lab' as never }];

  test('lists the candidates if several runs match, and accepts an id in uppercase', async () => {
    world = createWorld({ observation: downgradedAll(), clusters });
    const first = await draft('recover prod');
    const second = await draft('recover lab');
    const refusal = only(await world.type('bob', 'approve'), 'refusal');
    expect(refusal.reasons[0]).toMatchObject({
      code: 'ambiguous-run',
      text: expect.stringContaining(second) as string,
    });
    expect(only(await world.type('bob', 'approve r'), 'problem').code).toBe('ambiguous-run');
    await world.type('bob', `approve ${first.toUpperCase()}`);
    expect(world.started).toEqual([first]);
  });
});

describe('reject, abort, wait and runs', () => {
  test('reject records its reason', async () => {
    setUp();
    const run = await draft();
    const lines = await world.type('bob', "reject it's too risky tonight");
    expect(only(lines, 'run')).toMatchObject({ run, state: 'rejected' });
    expect(formatExplanation(world.store.findRun(run))).toBe("it's too risky tonight");
    expect(only(await world.type('bob', `approve ${run}`), 'refusal').reasons[0]?.code).toBe('already-decided');
  });

  test('the card of a rejected run has no approval buttons', async () => {
    setUp();
    await draft();
    const [line] = (await world.type('bob', 'reject')).filter((output) => output.data?.kind === 'run');
    expect(line?.message.actions.map(({ label }) => label)).toEqual(['Check status', 'Details']);
  });

  test('abort ends a pending run immediately', async () => {
    setUp();
    const run = await draft();
    const lines = await world.type('alice', 'abort');
    expect(listData(lines).at(-1)).toMatchObject({ kind: 'run', run, state: 'aborted' });
    expect(only(await world.type('alice', `abort ${run}`), 'refusal').reasons[0]?.code).toBe('already-decided');
    expect(only(await world.type('alice', 'wait'), 'run')).toMatchObject({ run, state: 'aborted' });
  });

  test('abort releases the locks of a paused run, but not of a run that never started', async () => {
    setUp();
    const run = await draft();
    await world.type('bob', 'approve');
    const at = world.clock.now;
    for (const [from, to] of [
      ['approved', 'running'],
      ['running', 'paused'],
    ] as const) {
      await world.store.changeState({ run, from: [from], to, at, explanation: null, entries: [] });
    }
    await world.type('alice', 'abort');
    expect(world.released).toEqual([run]);
    await draft();
    await world.type('alice', 'abort');
    expect(world.released).toEqual([run]);
  });

  test.each(['status', 'explain'])('%s points to a paused run instead of starting a new recovery', async (command) => {
    setUp();
    const shown = async () =>
      JSON.stringify((await world.type('alice', `${command} prod`)).map(({ message }) => message));
    expect(await shown()).toMatch(/recover prod|Plan/);
    const run = await draft();
    await world.type('bob', 'approve');
    for (const [from, to] of [
      ['approved', 'running'],
      ['running', 'paused'],
    ] as const) {
      await world.store.changeState({ run, from: [from], to, at: world.clock.now, explanation: null, entries: [] });
    }
    const paused = await shown();
    expect(paused).toMatch(new RegExp(`is paused.*runs ${run}`));
    expect(paused).not.toMatch(/recover prod|Plan/);
  });

  test('runs lists all runs, and shows a single run with its step output', async () => {
    setUp();
    const run = await draft();
    expect(only(await world.type('eve', 'runs'), 'runs').runs).toEqual([
      expect.objectContaining({ run, cluster: 'prod', state: 'awaiting-approval' }),
    ]);
    const details = only(await world.type('eve', `runs ${run.slice(0, 6)}`), 'run');
    expect(details.outputs).toHaveLength(details.steps.length);
  });

  test('the timeline lists the events of a run in order', async () => {
    setUp();
    const run = await draft();
    await world.type('bob', 'reject no');
    const { entries } = only(await world.type('eve', `timeline ${run}`), 'timeline');
    expect(entries.map((entry) => entry.kind)).toEqual(['plan-drafted', 'approval-asked', 'rejected']);
    expect(only(await world.type('eve', 'timeline prod'), 'timeline').entries.length).toBeGreaterThan(3);
    expect(only(await world.type('eve', 'timeline prdo'), 'problem').text).toContain('Did you mean prod?');
  });
});
