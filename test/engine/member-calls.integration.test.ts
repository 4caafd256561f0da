/** Tests what the engine sends to members, and what it does if a member rejects a call or the code has changed. */
import { describe, expect, test } from 'vitest';
import type { AccessMode } from '../../src/domain/observation/cluster-config.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { Runner } from '../../src/engine/runner.ts';
import { createLeaseClient } from '../../src/engine/lease/client.ts';
import { formatCall } from '../../src/lxd/call.ts';
import { getCodeHash } from '../../src/lxd/program.ts';
import type { ExecRequest } from '../../src/ports/transport.ts';
import { anEntry } from '../support/contract/store-fixtures.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createEngineFixture, createSinglePatchFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { rejected } from '../support/engine/fake-cluster.ts';
import { RUN } from '../support/decisions/planning.ts';
import { withProgram } from '../support/observation/program.ts';

const RETRY = { run: RUN, verdict: 'retry', step: null, member: null, by: 'alice' } as const;
const MEMBERS = ['m1', 'm2', 'm3'];
const UPDATE_COMMAND = 'lockstep update-program';
const SETUP_COMMAND = 'lockstep member-setup prod | ssh ADMIN@HOST sudo sh';

/** Returns a runner whose requests are recorded as `MEMBER lockstep-member …`. */
function recordCalls({ world, restart }: EngineFixture): { readonly runner: Runner; readonly calls: string[] } {
  const calls: string[] = [];
  const exec = (target, request: ExecRequest) => {
    calls.push(`${target.member.name} ${formatCall(request.call)}`);
    return world.transport.exec(target, request);
  };
  return { runner: restart({ transport: { ...world.transport, exec } }), calls };
}

function withAccess(world: EngineFixture['world'], access: AccessMode) {
  return { findCluster: () => aCluster({ access }), prober: { probe: async () => withProgram(world.observe()) } };
}

async function retry(runner: Runner): Promise<Run> {
  await runner.resume(RETRY);
  return (await runner.settled(RUN))!;
}

function listCodes({ explanation }: Run): readonly string[] {
  return explanation.flatMap((event) => (event.code === 'not-resumed' ? event.why : [event])).map(({ code }) => code);
}

describe('the calls of a run', () => {
  test('are the stored calls, with only the lock and the approver added', async () => {
    const { runner, calls } = recordCalls(await createEngineFixture());
    const run = await runner.start(RUN);
    expect(run.state).toBe('succeeded');
    expect(calls).toEqual(
      run.compiled.map(({ member, text }) => `${member} ${text} lock=here:${RUN} approver=console:bob`),
    );
  });

  test.each([
    [[{ by: 'console:carol', reason: 'the API is down' }], 'break-glass:console:carol'],
    [
      [
        { by: 'console:bob', reason: null },
        { by: 'slack:U01BOB', reason: null },
      ],
      'console:bob,slack:U01BOB',
    ],
    [
      [
        { by: 'console:bob', reason: null },
        { by: 'console:bob_', reason: null },
      ],
      'console:bob,console:bob\\+[0-9a-f]{8}',
    ],
  ])('name the approvers %j', async (approvals, expected) => {
    const { runner, calls } = recordCalls(await createEngineFixture({ approvals }));
    await runner.start(RUN);
    expect(calls[0]).toMatch(new RegExp(` approver=${expected}$`));
  });

  test('also name those who approved continuing the run', async () => {
    const fixture = await createEngineFixture();
    fixture.world.injectFault('await-ready', 'm1', { kind: 'exit', code: 5 });
    await fixture.runner.start(RUN);
    const renewal = { code: 'reapproved', run: RUN, digest: 'd', by: 'console:carol', glass: 'bob is away' } as const;
    const entry = anEntry('approved', { kind: 'approval-given', run: RUN, says: [renewal] });
    await fixture.store.appendTimeline([entry], fixture.time.clock.nowMs());
    const { runner, calls } = recordCalls(fixture);
    await retry(runner);
    expect(calls[0]).toMatch(/ await-ready .* approver=console:bob,break-glass:console:carol$/);
  });

  test('name no code hash for checks and cleanup', async () => {
    const fixture = await createSinglePatchFixture();
    fixture.world.injectFault('await-patch-consumed', 'm1', { kind: 'exit', code: 5 });
    const { runner, calls } = recordCalls(fixture);
    expect((await runner.start(RUN)).state).toBe('paused');
    expect(calls.slice(-2)).toEqual([
      `m1 lockstep-member remove-patch mode=check run=${RUN} timeout=150`,
      `m1 lockstep-member remove-patch run=${RUN} timeout=25 mode=cleanup lock=here:${RUN} approver=console:bob`,
    ]);
  });
});

describe('a step that a member rejects', () => {
  test.each([
    ['reason=not-allowed group=database', 'lockstep init --add-groups database'],
    ['reason=not-allowed', 'lockstep init --add-groups GROUPS'],
    ['reason=outdated', UPDATE_COMMAND],
    ['reason=unknown-command', UPDATE_COMMAND],
    ['reason=bad-argument key=rows', UPDATE_COMMAND],
  ])('pauses the run for %s, and runs on a retry', async (values, fix) => {
    const { world, runner } = await createEngineFixture();
    for (const member of MEMBERS) world.injectFault('write-patch', member, { kind: 'rejected', values });
    const paused = await runner.start(RUN);
    expect(paused.state).toBe('paused');
    expect(formatExplanation(paused)).toContain(fix);
    // Nothing ran, so there is nothing to check or to clean up.
    expect(world.sent.filter((text) => text.includes('patch'))).toEqual(MEMBERS.map((name) => `write-patch@${name}`));
    expect((await retry(runner)).state).toBe('succeeded');
    expect(world.members.map(({ writes }) => writes)).toEqual([1, 1, 1]);
  });

  test.each([
    ['restricted', 127, 'sh: 1: /usr/local/bin/lockstep-member: not found', 'program-missing', SETUP_COMMAND],
    ['shell', 64, 'lockstep-member: this key can only run lockstep-member commands', 'forced-command', 'ssh.access'],
  ])('pauses the run in %s access mode on exit code %i', async (access, code, stderr, reason, fix) => {
    const { world, restart } = await createEngineFixture();
    world.injectFault('back-up', 'm2', { kind: 'exit', code, stderr });
    const runner = restart(withAccess(world, access));
    const paused = await runner.start(RUN);
    expect(paused.state).toBe('paused');
    expect(paused.explanation[0]).toMatchObject({ member: 'm2', note: { code: 'rejected', rejection: { reason } } });
    expect(formatExplanation(paused)).toContain(fix);
    expect(world.sent.filter((text) => text.endsWith('@m2'))).toEqual(['back-up@m2']);
    expect((await retry(runner)).state).toBe('succeeded');
  });

  test.each([
    ['shell', 127],
    ['shell', 64],
    ['restricted', 64],
  ])('is not assumed in %s access mode from a bare exit code %i', async (access, code) => {
    const { world, restart } = await createEngineFixture();
    world.injectFault('back-up', 'm2', { kind: 'exit', code });
    const run = await restart(withAccess(world, access)).start(RUN);
    expect(run.explanation[0]).toMatchObject({ note: { code: 'exit', exit: code } });
  });

  test('is not reported as a change, however often it is rejected', async () => {
    const { world, runner } = await createEngineFixture({ prepare: (cluster) => void (cluster.healingS = 60) });
    const fault = { kind: 'rejected', values: 'reason=not-allowed group=database' } as const;
    for (const member of MEMBERS) world.injectFault('write-patch', member, ...Array(5).fill(fault));
    let run = await runner.start(RUN);
    for (let retries = 0; retries < 4; retries += 1) run = await retry(runner);
    expect(listCodes(run)).toEqual([
      'step-open',
      'step-open',
      'step-open',
      'no-change-recorded',
      'others-kept-out',
      'decide',
    ]);
    expect((await retry(runner)).state).toBe('succeeded');
  });

  test('is still cleaned up if an earlier attempt may have run', async () => {
    const { world, runner } = await createSinglePatchFixture();
    const lost = { kind: 'lost', effect: false } as const;
    world.injectFault('write-patch', 'm1', lost, { kind: 'rejected', values: 'reason=outdated' });
    expect((await runner.start(RUN)).state).toBe('paused');
    expect(world.sent.at(-1)).toBe('look remove-patch@m1');
  });

  test('does not cause the patch to be written again', async () => {
    const { world, runner } = await createSinglePatchFixture();
    world.rollBacks = 1;
    for (const member of MEMBERS)
      world.injectFault('await-ready', member, { kind: 'rejected', values: 'reason=outdated' });
    expect((await runner.start(RUN)).state).toBe('paused');
    expect(world.member('m1').writes).toBe(1);
  });
});

test('does not start if the members reject the lock, and reports no lock as left behind', async () => {
  const { restart, time, world } = await createEngineFixture();
  const exec = async (_target, { call }: ExecRequest) => rejected(call.command, 'reason=not-allowed');
  const leaseClient = createLeaseClient({ ...time, transport: { ...world.transport, exec }, installation: 'here' });
  const run = await restart({ leaseClient }).start(RUN);
  expect([run.state, listCodes(run)]).toEqual(['stale', ['lock-rejected', 'nothing-changed', 'draft-again']]);
});

test('does not resend a step whose postcondition check is rejected, even on a retry', async () => {
  const { world, restart } = await createSinglePatchFixture();
  world.injectFault('write-patch', 'm1', { kind: 'lost', effect: false });
  let isFixed = false;
  const exec = async (target, request: ExecRequest) =>
    !isFixed && request.call.command === 'write-patch' && request.call.args['mode'] === 'check'
      ? rejected('write-patch', 'reason=not-allowed group=database')
      : world.transport.exec(target, request);
  const runner = restart({ transport: { ...world.transport, exec } });
  await runner.start(RUN);
  const paused = await retry(runner);
  expect(paused.explanation[0]).toMatchObject({ state: 'unknown', note: { look: { code: 'look-rejected' } } });
  expect(formatExplanation(paused)).toContain('--add-groups database');
  expect(world.sent.filter((text) => text === 'write-patch@m1')).toHaveLength(1);
  isFixed = true;
  expect((await retry(runner)).state).toBe('succeeded');
});

describe('a run that was approved for other code', () => {
  const OTHER_HASH = '0'.repeat(64);
  const stored = (text: string): string => text.replace(getCodeHash(), OTHER_HASH);

  /** Returns a fixture whose run was executed by a Lockstep with `OTHER_HASH` until `stop` returns. */
  async function executeWithOtherCode(
    stop: (fixture: EngineFixture) => Promise<unknown>,
  ): Promise<{ runner: Runner; fixture: EngineFixture }> {
    const fixture = await createSinglePatchFixture();
    await stop(fixture);
    const restamp = (run: Run | null) =>
      run && { ...run, compiled: run.compiled.map((step) => ({ ...step, text: stored(step.text) })) };
    const store = {
      ...fixture.store,
      findRun: (id) => restamp(fixture.store.findRun(id)),
      listRuns: (query) => fixture.store.listRuns(query).map(restamp),
    };
    fixture.world.sent.length = 0;
    return { runner: fixture.restart({ store, codeVersion: '0.3.0' }), fixture };
  }

  test.each(['start', 'reconcile'])('ends as stale on %s, even if the version is the same', async (method) => {
    const { runner, world, locks, run } = await createEngineFixture({ stored });
    await (method === 'start' ? runner.start(RUN) : runner.reconcile());
    expect([(await run()).state, listCodes(await run())]).toEqual([
      'stale',
      ['other-code', 'nothing-changed', 'draft-again'],
    ]);
    expect([world.sent, locks.asked]).toEqual([[], []]);
  });

  test.each(['retry', 'done'])('is not resumed with %s, and no member is contacted', async (verdict) => {
    const { runner: updated, fixture } = await executeWithOtherCode(({ world, runner }) => {
      world.injectFault('await-patch-consumed', 'm1', { kind: 'exit', code: 5 });
      return runner.start(RUN);
    });
    fixture.locks.asked.length = 0;
    const run = await updated.resume({ ...RETRY, verdict });
    expect([run.state, listCodes(run).at(0), listCodes(run).at(-1)]).toEqual([
      'paused',
      'other-code',
      'abort-and-plan',
    ]);
    expect([fixture.world.sent, fixture.locks.asked]).toEqual([[], []]);
  });

  test('pauses after a restart, and still has its patch file removed', async () => {
    const { runner, fixture } = await executeWithOtherCode(({ startAndCrashAt }) =>
      startAndCrashAt('after-outcome', 4),
    );
    const [run] = await runner.reconcile();
    expect([run.state, listCodes(run).at(0), listCodes(run).at(-1)]).toEqual([
      'paused',
      'other-code',
      'abort-and-plan',
    ]);
    expect(fixture.world.sent).toEqual(['look remove-patch@m1', 'remove-patch@m1']);
    expect(fixture.world.member('m1').patch).toBe(false);
  });
});
