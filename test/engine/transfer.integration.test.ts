/** Tests a file transfer as part of a run: lost connections, crashes, aborts, shutdown, progress and cleanup. */
import { expect, test } from 'vitest';
import { DAY_MS } from '../../src/domain/time/units.ts';
import type { RunnerDeps } from '../../src/engine/deps.ts';
import { createFailpoints } from '../../src/engine/failpoints.ts';
import { LXD_STEP_CATALOG } from '../../src/engine/step-catalog.ts';
import { TRANSFER_CHUNK_BYTES } from '../../src/lxd/transfer.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';
import type { ExecOutcome, Transport } from '../../src/ports/transport.ts';
import { createEngineFixture } from '../support/engine/engine-fixture.ts';
import { rejected } from '../support/engine/fake-cluster.ts';
import { NEVER } from '../support/engine/killable-port.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { NOW } from '../support/observation/observation.ts';
import { RUN } from '../support/decisions/planning.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const CHUNK = Buffer.alloc(TRANSFER_CHUNK_BYTES, 'SECRET\n');
const CHUNKS = 3;
const SHA256 = 'f'.repeat(64);
const OUTPUT = { stderr: new Uint8Array(), truncated: false, durationMs: 1 };

function answer(command: string, result: string, before: Uint8Array = new Uint8Array()): ExecOutcome {
  const stdout = Buffer.concat([before, Buffer.from(`\nlockstep-result ${command} status=${result}\n`)]);
  return { ...OUTPUT, kind: 'exited', code: 0, stdout };
}

/** A repair in which m3 receives a file of three chunks from m1. `intercept` may replace the outcome of any call. */
async function createTransferFixture() {
  const validity = { notBefore: NOW - 100 * DAY_MS, notAfter: NOW + 1000 * DAY_MS };
  const fixture = await createEngineFixture({
    daemon: 'serving',
    operation: { name: 'renew-certificate', members: [], options: {} },
    prepare(world) {
      for (const member of world.members) {
        const clusterCertificate = (member.name === 'm3' ? 'a' : 'b').repeat(64);
        const certificates = { cluster: validity, server: validity };
        const facts = { raft: buildRaft('voter', 'voter', 'voter'), certificates, clusterCertificate };
        Object.assign(member, { row: 387, facts });
      }
    },
  });
  const calls: string[] = [];
  const hooks: { intercept?: (call: string) => ExecOutcome | undefined | Promise<undefined> } = {};
  const transport: Transport = {
    async exec({ member }, { call: { command, args } }) {
      const call = [args['mode'], `${command}@${member.name}`, args['chunk']].filter(Boolean).join(' ');
      calls.push(call);
      const replaced = await hooks.intercept?.(call);
      if (replaced !== undefined) return replaced;
      if (args['mode'] === 'check') return answer(command, 'not-done');
      if (command === 'read-chunk')
        return answer(command, `done bytes=${CHUNKS * CHUNK.length} sha256=${SHA256}`, CHUNK);
      if (command === 'receive-file') expect(args['sha256']).toBe(SHA256);
      if (command === 'reload') {
        const m3 = fixture.world.member('m3');
        const api = { ...fixture.world.observe().members[2].facts.api, certificate: 'b'.repeat(64) };
        Object.assign(m3, { pid: m3.pid + 100, facts: { ...m3.facts, api, clusterCertificate: api.certificate } });
      }
      return answer(command, 'done');
    },
    close: async () => undefined,
  };
  return {
    ...fixture,
    calls,
    hooks,
    createRunner: (changes: Partial<RunnerDeps> = {}) =>
      fixture.restart({ transport, catalog: LXD_STEP_CATALOG, ...changes }),
    listWrittenChunks: () => calls.flatMap((call) => /^write-chunk@m3 (\d)/.exec(call)?.[1] ?? []).join(''),
    listCleanups: () => calls.filter((call) => call.startsWith('remove-transfers')),
  };
}

const CLEANUPS = ['remove-transfers@m1', 'remove-transfers@m3'];

test('copies the chunks in order, and removes the file from both members at the end', async () => {
  const { createRunner, run, calls, notifications } = await createTransferFixture();
  await createRunner().start(RUN);
  expect((await run()).state).toBe('succeeded');
  expect(calls.slice(1, 8)).toEqual([
    ...[0, 1, 2].flatMap((chunk) => [`read-chunk@m1 ${chunk}`, `write-chunk@m3 ${chunk}`]),
    'receive-file@m3',
  ]);
  expect(calls.slice(-2)).toEqual(CLEANUPS);
  expect(notifications).toEqual([]);
});

test.for<[string, ExecOutcome]>([
  ['before the exit code', { ...OUTPUT, kind: 'lost', reason: 'reset', stdout: CHUNK.subarray(0, 5000) }],
  ['after the exit code', { ...OUTPUT, kind: 'exited', code: 0, stdout: CHUNK.subarray(0, 5000) }],
])('pauses after three connections were lost %s, and stores none of the content', async ([, outcome]) => {
  const { createRunner, run, hooks, store, listWrittenChunks, listCleanups } = await createTransferFixture();
  hooks.intercept = (call) => (call === 'read-chunk@m1 1' ? outcome : undefined);
  const runner = createRunner();
  await runner.start(RUN);
  expect(await run()).toMatchObject({ state: 'paused' });
  expect(listWrittenChunks()).toBe('000');
  expect(listCleanups()).toEqual([]);
  const stored = JSON.stringify([await run(), store.listTimeline({ run: RUN })]);
  expect(stored).toContain('copying failed on m1');
  expect(stored).not.toContain('SECRET');

  delete hooks.intercept;
  await runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'bob' });
  await runner.settled(RUN);
  expect((await run()).state).toBe('succeeded');
});

test('says how to fix a source that does not allow the step group', async () => {
  const { createRunner, run, hooks } = await createTransferFixture();
  hooks.intercept = (call) =>
    call === 'read-chunk@m1 0' ? rejected('read-chunk', 'reason=not-allowed group=disaster') : undefined;
  await createRunner().start(RUN);
  expect(formatRunEvents((await run()).explanation, SNAP_LXD)).toMatch(/on m1: .*--add-groups disaster/);
});

test('starts the file again after a crash between two chunks', async () => {
  const { createRunner, run, listWrittenChunks } = await createTransferFixture();
  const failpoints = createFailpoints();
  await new Promise<void>((crash) => {
    failpoints.arm('mid-transfer', () => {
      crash();
      return NEVER;
    });
    void createRunner({ failpoints }).start(RUN);
  });
  await createRunner().reconcile();
  expect((await run()).state).toBe('succeeded');
  expect(listWrittenChunks()).toBe('0012');
});

test('stops at the next chunk on shutdown, and the next process completes the run', async () => {
  const { createRunner, run, hooks, listWrittenChunks } = await createTransferFixture();
  const runner = createRunner();
  hooks.intercept = (call) => {
    if (call === 'write-chunk@m3 0') void runner.stop();
    return undefined;
  };
  await runner.start(RUN);
  delete hooks.intercept;
  await createRunner().reconcile();
  expect((await run()).state).toBe('succeeded');
  expect(listWrittenChunks()).toBe('0012');
});

test('stops at the next chunk on an abort, and names a member on which the file may remain', async () => {
  const { createRunner, run, hooks, store, listWrittenChunks, listCleanups } = await createTransferFixture();
  const runner = createRunner();
  hooks.intercept = (call) => {
    if (call === 'write-chunk@m3 0')
      return store.requestAbort({ run: RUN, by: 'console:bob', at: NOW, entries: [] }).then(() => undefined);
    return call === 'remove-transfers@m3' ? { kind: 'unreachable', reason: 'no route' } : undefined;
  };
  await runner.start(RUN);
  const aborted = await run();
  expect(aborted.state).toBe('aborted');
  expect(listWrittenChunks()).toBe('0');
  expect(listCleanups()).toEqual(CLEANUPS);
  expect(formatRunEvents(aborted.explanation, SNAP_LXD)).toContain('may remain on m3.');
});

test('reports the progress of a slow transfer once a minute', async () => {
  const { createRunner, hooks, time, notifications } = await createTransferFixture();
  hooks.intercept = (call) =>
    call.startsWith('write-chunk') ? time.timers.sleep(35_000).then(() => undefined) : undefined;
  await createRunner().start(RUN);
  expect(notifications).toEqual([`Run ${RUN} is copying the certificate from m1 to m3: 8 MiB of 12 MiB.`]);
});
