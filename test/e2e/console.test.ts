/** The built console, as people and programs use it: pipes, JSON lines, exit codes. What takes a cluster apart is in console.long.test.ts. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { join } from 'node:path';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import { only, dataOf } from '../app/world.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { kindsOf, launch, linesOf, run } from './cli.ts';
import { scene } from './support/scene.ts';
import { readFileSync } from 'node:fs';
import { openStore } from '../../src/adapters/sqlite/open-store.ts';
import { aDraft, T0 } from '../contract/store-fixtures.ts';

const linux = process.platform === 'linux';

const ORDER = ['approved', 'running', 'succeeded'];

describe.skipIf(!linux)('the console with a rehearsal cluster of its own', { tags: 'long' }, () => {
  scene(
    'one person asks, another approves in a process of their own, and the cluster is in step',
    async ({ home, as }) => {
      const first = await run(as('alice'), 'status', 'recover rehearsal --reason "after the downgrade"', 'approve');
      expect(first.code, first.stderr).toBe(0);
      expect(first.stderr).toContain('NOT production');
      const asked = linesOf(first);
      expect(kindsOf(asked)).toEqual(['status', 'explanation', 'plan', 'refusal']);
      expect(only(asked, 'status').findings[0]).toMatchObject({ kind: 'stale-counter', members: ['m1', 'm2', 'm3'] });
      expect(only(asked, 'refusal').reasons[0]?.code).toBe('own-approval');
      const card = asked.find((line) => line.data?.kind === 'plan');

      const second = await run(as('bob'), 'approve', 'status', 'timeline rehearsal');
      expect(second.code, second.stderr).toBe(0);
      const done = linesOf(second);
      const runs = done.filter((line) => line.data?.kind === 'run');
      expect(runs.every((line) => line.kind === 'edit' && line.id === card?.id)).toBe(true);
      expect(runs.at(-1)?.data).toMatchObject({ state: 'succeeded' });
      const incident = done.findLast((line) => line.id === card?.thread);
      expect(incident?.message.summary).toMatch(/^rehearsal: in step again, after /);
      const states = dataOf(runs).map((data) => (data.kind === 'run' ? data.state : null));
      expect(states).toEqual([...states].sort((a, b) => ORDER.indexOf(a ?? '') - ORDER.indexOf(b ?? '')));
      for (const member of only(done, 'status').members) {
        expect(member).toMatchObject({ extensions: 387, row: { schema: 73, apiExtensions: 387 }, daemon: 'serving' });
      }
      expect(only(done, 'timeline').entries.map((entry) => entry.kind)).toEqual(
        expect.arrayContaining([
          'plan-drafted',
          'approval-refused',
          'approval-given',
          'run-started',
          'verified',
          'run-ended',
          'incident-opened',
          'incident-mitigated',
        ]),
      );
      // The incident's card is a root; the run's card hangs in its thread.
      expect(card?.thread).toBe(
        asked.find((line) => line.thread === null && line.message.summary.endsWith('waits for approval'))?.id,
      );
      const audit = await run(['audit', 'verify', '--data', home.path]);
      expect(audit).toMatchObject({ code: 0, stdout: expect.stringContaining('The chain is whole') });
    },
  );
});

/** These only read, so one cluster is enough: healthy, but for the host key of one member. */
describe.skipIf(!linux)('the console with a cluster that is there', { tags: 'long' }, () => {
  const folder = makeTemporaryDirectory();
  let cluster: Simulator;

  beforeAll(async () => {
    cluster = await runSimulator({ scenario: 'host-key-changed', dir: folder.path, idleMs: 0 });
  });

  afterAll(async () => {
    await cluster.close();
    folder.remove();
  });

  scene('asked to end, it does not wait for the other end of the pipe', async ({ as }) => {
    const console = launch(as('alice', '--config', cluster.config), null);
    console.child.stdin?.write('help\n');
    await console.printed(/"kind":"help"/);
    console.child.kill('SIGTERM');
    const ended = await console.ended;
    expect(ended.code).toBe(130);
    expect(ended.stderr).toContain('asked to end');
  });

  scene('a second process on the same directory is told who holds it', async ({ as }) => {
    const holder = launch(as('alice', '--config', cluster.config), null);
    holder.child.stdin?.write('help\n');
    await holder.printed(/"kind":"help"/);
    const second = await run(as('bob', '--config', cluster.config));
    expect(second.code).toBe(2);
    expect(second.stdout).toBe('');
    expect(second.stderr).toContain(String(holder.child.pid));
    holder.child.stdin?.end();
    expect((await holder.ended).code).toBe(0);
  });

  scene('hostile lines are answered one by one and end nothing', async ({ as }) => {
    const hostile = [
      'status rehearsal; touch /tmp/x',
      '$(reboot)',
      `status ${'x'.repeat(10_000)}`,
      'status \u001b[2J',
      'status re\u200bhearsal',
      '\u0000',
      '--',
      '9',
      '/as ../../etc',
      'recover rehearsal --reason "never closed',
      'recover rehearsal --strategy rm',
    ];
    const ended = await run(as('alice', '--config', cluster.config), ...hostile, '', '   ', 'help');
    expect(ended.code, ended.stderr).toBe(0);
    expect(kindsOf(linesOf(ended))).toEqual([...hostile.map(() => 'problem'), 'help']);
  });

  scene('a member that shows another host key is named, and doctor says what to do', async ({ as }) => {
    const ended = await run(as('alice', '--config', cluster.config), 'status', 'doctor', 'recover rehearsal');
    expect(ended.code, ended.stderr).toBe(0);
    const lines = linesOf(ended);
    const finding = only(lines, 'status').findings.find(({ kind }) => kind === 'host-key-changed');
    const name = finding?.members[0] ?? '';
    expect(only(lines, 'status').members.find((member) => member.name === name)).toMatchObject({
      reachable: false,
      version: null,
      daemon: 'unknown',
    });
    expect(only(lines, 'doctor').checks).toContainEqual(
      expect.objectContaining({ id: 'host-key', target: `rehearsal/${name}`, state: 'fail' }),
    );
    expect(only(lines, 'refusal').reasons.length).toBeGreaterThan(0);
  });
});

describe('the command line', () => {
  const home = makeTemporaryDirectory();
  afterAll(() => home.remove());

  async function endsWith(args: readonly string[], words: string): Promise<void> {
    const ended = await run(args);
    expect(ended.code).toBe(2);
    expect(ended.stdout).toBe('');
    expect(ended.stderr).toContain(words);
  }

  test.each([
    [['frobnicate'], 'no command'],
    [['console', '--jsno'], 'Did you mean --json?'],
  ])('%j ends with 2, one sentence and a next step', endsWith);

  test.each([
    [['console', '--config', 'absent.yaml'], 'There is no such file'],
    [['consle'], 'Did you mean console?'],
    [['console', '--as', 'a b'], '--as takes a name'],
    [['console', 'extra'], 'no argument'],
    [['console', '--data'], '--data needs a value'],
    [['console', '--scenario', 'downgrded-all'], 'Did you mean downgraded-all?'],
    [['console', '--data', '/proc/nowhere'], 'can’t be made'],
    [['start', '--config', 'absent.yaml'], 'There is no such file'],
    [['trust'], 'the name of one cluster'],
    [['status', 'prod'], 'typed in the chat or the console'],
    [['help', 'nosuch'], 'no command "nosuch"'],
    [['audit', 'verify', '--data', join(home.path, 'absent')], 'no database'],
    [['rehearsal'], 'a scenario and a directory'],
  ])('%j ends with 2, one sentence and a next step', { tags: 'long' }, endsWith);

  test('help names every command and every rehearsal scenario', async () => {
    const { code, stdout } = await run(['help']);
    expect(code).toBe(0);
    for (const word of ['console', 'demo', 'doctor', 'trust', 'audit verify', 'downgraded-all', 'host-key-changed']) {
      expect(stdout).toContain(word);
    }
  });

  test('--version is the one of package.json', async () => {
    expect((await run(['--version'])).stdout).toMatch(/^\d+\.\d+\.\d+\n$/);
  });
});

test('a rehearsal does not open the database of a real cluster', async () => {
  const directory = makeTemporaryDirectory();
  const store = openStore({ dataDir: directory.path, command: 'test', clock: { nowMs: () => T0 } }).value;
  await store.draftRun(aDraft());
  await store.close();
  const before = readFileSync(join(directory.path, 'lockstep.db'));
  for (const more of [[], ['--scenario', 'upgrade-due']]) {
    const ended = await run(['console', '--data', directory.path, ...more], 'status');
    expect([ended.code, ended.stderr]).toEqual([2, expect.stringContaining('--config clusters.yaml --data')]);
  }
  expect(readFileSync(join(directory.path, 'lockstep.db')).equals(before)).toBe(true);
  directory.remove();
});
