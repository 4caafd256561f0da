/** Tests how the engine follows the steps of a rolling reboot over hours, with a fake clock. */
import { expect, test } from 'vitest';
import { runMessage } from '../../src/chat/views/run.ts';
import type { RunnerDeps } from '../../src/engine/deps.ts';
import { createFailpoints, type Failpoint } from '../../src/engine/failpoints.ts';
import { LXD_STEP_CATALOG } from '../../src/engine/step-catalog.ts';
import { formatRunExplanation } from '../../src/messages/runs/run.ts';
import type { ExecOutcome } from '../../src/ports/transport.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';
import { NEVER } from '../support/engine/killable-port.ts';
import { THREE_VOTERS } from '../support/observation/maintenance.ts';
import { RUN } from '../support/decisions/planning.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const MINUTE_MS = 60_000;
const RETRY = { run: RUN, verdict: 'retry', step: null, member: null, by: 'alice' } as const;
const CHANGES = ['m1', 'm2', 'm3'].flatMap((member) =>
  ['evacuate', 'reboot', 'restore'].map((kind) => `${kind}@${member}`),
);

function answer(command: string, code: number, result: string): ExecOutcome {
  const stdout = new TextEncoder().encode(`lockstep-result ${command} status=${result}\n`);
  return { kind: 'exited', code, stdout, stderr: new Uint8Array(), truncated: false, durationMs: 1 };
}

/** Members on which an evacuation and a restore take 50 minutes each, and a reboot takes 15. */
async function createRebootFixture() {
  const fixture = await createEngineFixture({
    daemon: 'serving',
    operation: { name: 'reboot', members: [], options: {} },
    prepare(world) {
      for (const member of world.members) Object.assign(member, { row: 387, ...THREE_VOTERS });
    },
  });
  const { time, world, locks } = fixture;
  const endsAt = new Map<string, number>();
  const faults = { neverReturns: '', failsOnce: '', onCheck: async (_key: string): Promise<void> => undefined };
  const changes: string[] = [];
  const setDown = (name: string, isDown: boolean): void => {
    world.member(name).dead = isDown;
    locks.silent[isDown ? 'add' : 'delete'](name);
  };
  async function exec({ member: { name } }, { call: { command, args } }): Promise<ExecOutcome> {
    const key = `${command}@${name}`;
    const now = time.clock.nowMs();
    if (!CHANGES.includes(key)) return answer(command, 0, 'done');
    if (args.mode !== 'check') {
      if (!locks.permits(name, { requiredLock: args.lock, mode: 'run' }))
        return answer(command, 4, 'refused reason=taken-over');
      changes.push(key);
      endsAt.set(key, now + (command === 'reboot' ? 15 : 50) * MINUTE_MS);
      if (command !== 'reboot') return answer(command, 7, 'waiting reason=operation-running');
      setDown(name, true);
      return { ...answer(command, 0, ''), stdout: new Uint8Array(), kind: 'lost', reason: 'reset' };
    }
    await faults.onCheck(key);
    if (!endsAt.has(key)) return answer(command, 0, 'not-done');
    time.advance(MINUTE_MS);
    const isOver = now >= endsAt.get(key) && key !== `reboot@${faults.neverReturns}`;
    if (command === 'reboot') setDown(name, !isOver);
    if (!isOver && command === 'reboot') return { kind: 'unreachable', reason: 'no route' };
    if (!isOver) return answer(command, 0, 'unknown reason=operation-running');
    if (faults.failsOnce !== key) return answer(command, 0, 'done');
    faults.failsOnce = '';
    return answer(
      command,
      5,
      'failed reason=evacuate-failed error=Failed~migrating:~no~ error-2=space stopped=db2,web2',
    );
  }
  const start = (deps: Partial<RunnerDeps> = {}) =>
    fixture.restart({ transport: { exec, close: async () => undefined }, catalog: LXD_STEP_CATALOG, ...deps });
  /** Runs a new process until it reaches the failpoint in this step, where it stops for good. */
  const crashAt = (failpoint: Failpoint, key: string) =>
    new Promise<void>((resolve, reject) => {
      const failpoints = createFailpoints();
      failpoints.arm(failpoint, (step) => {
        if (`${step.id.replace(/^\d+-/, '')}@${step.member}` !== key) return undefined;
        resolve();
        return NEVER;
      });
      start({ failpoints })
        .reconcile()
        .then(() => reject(new Error(`${failpoint} of ${key} was not reached`)), reject);
    });
  const card = async () =>
    JSON.stringify(runMessage({ run: await fixture.run(), now: time.clock.nowMs(), actions: [] }));
  return { ...fixture, faults, changes, start, crashAt, card };
}

test('keeps its lease and its approval for a run of almost six hours', async () => {
  const { start, run, changes } = await createRebootFixture();
  await start().start(RUN);
  const { state, startedAt, endedAt } = await run();
  expect(state).toBe('succeeded');
  expect(endedAt - startedAt).toBeGreaterThan(345 * MINUTE_MS);
  expect(changes).toEqual(CHANGES);
});

test.for(['before-intent', 'after-intent', 'after-exec', 'before-look', 'after-outcome'] as const)(
  'sends each change once although it crashes at %s of every one',
  async (failpoint) => {
    const { start, crashAt, run, changes } = await createRebootFixture();
    for (const key of CHANGES) await crashAt(failpoint, key);
    await start().reconcile();
    expect(await run()).toMatchObject({ state: 'succeeded', resumes: CHANGES.length });
    expect(changes).toEqual(CHANGES);
  },
);

test.for([
  { recordMs: 999, probed: ['record-instances', 'reboot'] },
  { recordMs: 1000, probed: ['record-instances', 'evacuate', 'reboot'] },
])('after a record of $recordMs ms, a new probe precedes $probed', async ({ recordMs, probed }) => {
  const { start, run, world, time } = await createRebootFixture();
  const { probe } = world.prober;
  let hasProbed = false;
  world.prober.probe = () => {
    hasProbed = true;
    return probe();
  };
  const afterProbe: string[] = [];
  const failpoints = createFailpoints();
  failpoints.arm('before-intent', ({ id }) => {
    const kind = id.replace(/^\d+-/, '');
    if (hasProbed) afterProbe.push(kind);
    hasProbed = false;
    if (kind === 'record-instances') time.advance(recordMs);
  });
  await start({ failpoints }).start(RUN);
  expect((await run()).state).toBe('succeeded');
  expect(afterProbe.filter((kind) => kind !== 'hold-refreshes')).toEqual([...probed, ...probed, ...probed]);
});

test('waits for an operator after three restarts without progress', async () => {
  const { start, crashAt, run } = await createRebootFixture();
  for (let crashes = 0; crashes < 4; crashes += 1) await crashAt('before-look', 'evacuate@m1');
  await start().reconcile();
  expect((await run()).explanation[0]).toEqual({ code: 'often-stopped', times: 3 });
});

test('pauses if a host does not return, and a retry only waits again', async () => {
  const { start, run, changes, faults, card } = await createRebootFixture();
  faults.neverReturns = 'm2';
  const runner = start();
  await runner.start(RUN);
  expect(formatRunExplanation(await run(), SNAP_LXD)).toContain('after 20 min, the SSH connection failed');
  expect(await card()).toMatch(/"m1".*"rebooted".*"m2".*"paused while rebooting".*"m3".*"not started"/);
  await runner.resume(RETRY);
  await runner.idle();
  expect((await run()).state).toBe('paused');
  expect(changes).toEqual(CHANGES.slice(0, 5));

  faults.neverReturns = '';
  await runner.resume(RETRY);
  await runner.idle();
  expect((await run()).state).toBe('succeeded');
  expect(changes).toEqual(CHANGES);
});

test('does not reboot an evacuated host after another member has died', async () => {
  const { start, run, changes, faults, world } = await createRebootFixture();
  faults.onCheck = async () => {
    world.member('m3').dead = true;
  };
  await start().start(RUN);
  expect((await run()).explanation.slice(0, 2)).toMatchObject([
    { code: 'gate-closed', title: 'Reboot m1', reasons: [{ code: 'member-unreachable' }] },
    { code: 'still-evacuated', member: 'm1', isPartial: false },
  ]);
  expect(changes).toEqual(['evacuate@m1']);
});

test("shows LXD's error after a failed evacuation, and repeats it only on request", async () => {
  const { start, run, changes, faults, card } = await createRebootFixture();
  faults.failsOnce = 'evacuate@m2';
  const runner = start();
  await runner.start(RUN);
  expect(await card()).toContain('“Failed migrating: no space”.');
  // The step's own list is not repeated, because these members do not report the records that could confirm it.
  expect(await card()).toContain('m1, m2 and m3 could not be checked. m2 may be partly evacuated.');
  expect(await card()).toContain('"m1","rebooted"');
  expect(await card()).not.toContain('db2');
  expect(changes).toEqual(CHANGES.slice(0, 4));
  await runner.resume(RETRY);
  await runner.idle();
  expect((await run()).state).toBe('succeeded');
  expect(changes).toEqual([...CHANGES.slice(0, 4), ...CHANGES.slice(3)]);
});

test('an abort ends the wait for a host at once, and says what is left', async () => {
  const { start, run, faults, time, store } = await createRebootFixture();
  const runner = start();
  let requestedAt = 0;
  faults.onCheck = async (key) => {
    if (key !== 'reboot@m2') return;
    requestedAt ||= time.clock.nowMs();
    await store.requestAbort({ run: RUN, by: 'alice', at: time.clock.nowMs(), entries: [] });
  };
  await runner.start(RUN);
  const aborted = await run();
  expect(aborted).toMatchObject({ state: 'aborted', endedAt: requestedAt + MINUTE_MS });
  expect(formatRunExplanation(aborted, SNAP_LXD)).toContain(
    "m2 has not come back from its reboot. Check the host's console. m2 is still evacuated. Next: /lxd status prod",
  );
});

test('finishes the current member but starts no other once the maintenance window has closed', async () => {
  const { start, run, changes, time } = await createRebootFixture();
  const at = (minutes: number): string =>
    new Date(time.clock.nowMs() + minutes * MINUTE_MS).toISOString().slice(11, 16);
  const changeWindow = {
    days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'],
    from: at(-5),
    to: at(30),
    timezone: 'UTC',
  };
  await start({ findCluster: () => ({ ...aCluster(), changeWindow }) }).start(RUN);
  const ended = await run();
  expect(ended.state).toBe('succeeded');
  expect(ended.explanation).toContainEqual({ code: 'window-closed', members: ['m2', 'm3'] });
  expect(changes).toEqual(CHANGES.slice(0, 3));
});
