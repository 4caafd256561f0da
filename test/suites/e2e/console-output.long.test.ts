/**
 * Tests the built console through pipes, JSON lines and exit codes. Kills, aborts and the demo are in
 * console.long.test.ts.
 *
 * @covers src/cli/console/console-command.ts src/adapters/console
 */
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { only, listData } from '../../app/world.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { listDataKinds, launch, parseOutputLines, run } from '../../support/e2e/cli.ts';
import { consoleTest } from '../../support/e2e/console-fixtures.ts';

const linux = process.platform === 'linux';

const ORDER = ['approved', 'running', 'succeeded'];

describe.skipIf(!linux)('the console with its own simulated cluster', () => {
  consoleTest(
    'recovers the cluster when one user requests a run and another approves it in a separate process',
    async ({ home, as }) => {
      const first = await run(as('alice'), 'status', 'recover rehearsal --reason "after the downgrade"', 'approve');
      expect(first.code, first.stderr).toBe(0);
      expect(first.stderr).toContain('NOT production');
      const requestLines = parseOutputLines(first);
      expect(listDataKinds(requestLines)).toEqual(['status', 'explanation', 'plan', 'refusal']);
      expect(only(requestLines, 'status').findings[0]).toMatchObject({
        kind: 'stale-counter',
        members: ['m1', 'm2', 'm3'],
      });
      expect(only(requestLines, 'refusal').reasons[0]?.code).toBe('own-approval');
      const card = requestLines.find((line) => line.data?.kind === 'plan');

      const second = await run(as('bob'), 'approve', 'status', 'timeline rehearsal');
      expect(second.code, second.stderr).toBe(0);
      const approvalLines = parseOutputLines(second);
      const runs = approvalLines.filter((line) => line.data?.kind === 'run');
      expect(runs.every((line) => line.kind === 'edit' && line.id === card?.id)).toBe(true);
      expect(runs.at(-1)?.data).toMatchObject({ state: 'succeeded' });
      const incident = approvalLines.findLast((line) => line.id === card?.thread);
      expect(incident?.message.summary).toMatch(/^rehearsal: incident mitigated after /);
      const states = listData(runs).map((data) => (data.kind === 'run' ? data.state : null));
      expect(states).toEqual([...states].sort((a, b) => ORDER.indexOf(a ?? '') - ORDER.indexOf(b ?? '')));
      for (const member of only(approvalLines, 'status').members) {
        expect(member).toMatchObject({ extensions: 387, row: { schema: 73, apiExtensions: 387 }, daemon: 'serving' });
      }
      expect(only(approvalLines, 'timeline').entries.map((entry) => entry.kind)).toEqual(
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
      // The incident card is a top-level message, and the run card is in its thread.
      expect(card?.thread).toBe(
        requestLines.find((line) => line.thread === null && line.message.summary.includes('approval needed'))?.id,
      );
      const audit = await run(['audit', 'verify', '--data', home.path]);
      expect(audit).toMatchObject({ code: 0, stdout: expect.stringContaining('hash chain is intact:') });
    },
  );
});

/** These tests change nothing, so they share one cluster. It is healthy except for one member's changed host key. */
describe.skipIf(!linux)('the console with an existing cluster', () => {
  const folder = makeTemporaryDirectory();
  let cluster: Simulator;

  beforeAll(async () => {
    cluster = await runSimulator({ scenario: 'host-key-changed', dir: folder.path, idleMs: 0 });
  });

  afterAll(async () => {
    await cluster.close();
    folder.remove();
  });

  consoleTest('exits on SIGTERM while standard input is still open', async ({ as }) => {
    const console = launch(as('alice', '--config', cluster.config), null);
    console.child.stdin?.write('help\n');
    await console.printed(/"kind":"help"/);
    console.child.kill('SIGTERM');
    const result = await console.ended;
    expect(result.code).toBe(130);
    expect(result.stderr).toContain('shutting down');
  });

  consoleTest('tells a second process which process has locked the data directory', async ({ as }) => {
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

  consoleTest('answers each malicious input line with an error and keeps running', async ({ as }) => {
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
    const result = await run(as('alice', '--config', cluster.config), ...hostile, '', '   ', 'help');
    expect(result.code, result.stderr).toBe(0);
    expect(listDataKinds(parseOutputLines(result))).toEqual([...hostile.map(() => 'problem'), 'help']);
  });

  consoleTest(
    'reports a member whose host key changed in status and doctor, and refuses to recover',
    async ({ as }) => {
      const result = await run(as('alice', '--config', cluster.config), 'status', 'doctor', 'recover rehearsal');
      expect(result.code, result.stderr).toBe(0);
      const lines = parseOutputLines(result);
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
    },
  );
});
