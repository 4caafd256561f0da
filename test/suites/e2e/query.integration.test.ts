/**
 * Tests the commands that run once and exit, as cron, CI and a monitoring system call them: the built program on
 * simulated clusters, judged by its exit code and output.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { runStatus } from '../../../src/cli/query/query-command.ts';
import { useQueryShell } from '../../support/e2e/query-shell.ts';

const { folder, home, shell, query } = useQueryShell();

describe.skipIf(process.platform !== 'linux')('lockstep status', () => {
  test('exits 0 for a healthy cluster, creates no data directory and loads only what it needs', async () => {
    // V8's coverage report lists every script that the process has loaded, with its functions.
    const coverage = join(folder.path, 'coverage');
    const result = await shell('lockstep status', { NODE_V8_COVERAGE: coverage, SLACK_BOT_TOKEN_FILE: 'missing' });
    expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/^OK: prod: healthy\n/), stderr: '' });
    expect(existsSync(join(home, '.local'))).toBe(false);
    const scripts = readdirSync(coverage).flatMap(
      (name) => JSON.parse(readFileSync(join(coverage, name), 'utf8')).result,
    );
    const packages = /node_modules\/(?:@slack|discord\.js|@discordjs|@resvg|prom-client|pino|better-sqlite3)/;
    expect(scripts.map(({ url }) => url).filter((url) => packages.test(url))).toEqual([]);
    const functions = new Set(scripts.flatMap((script) => script.functions.map(({ functionName }) => functionName)));
    const watched = ['showStatus', 'runSimulator', 'findScenario', 'createRunner', 'createOutbox'];
    expect(watched.filter((name) => functions.has(name))).toEqual(['showStatus']);
  });

  test("gives each host's pending updates", async () => {
    const { results } = await query('status');
    const upToDate = { updates: { host: { total: 0 } }, updatesUnknown: null, needsReboot: false };
    expect(results[0].hosts).toMatchObject(['m1', 'm2', 'm3'].map((member) => ({ member, ...upToDate })));
  });

  test('can run as part of another command', async () => {
    const write = vi.spyOn(process.stdout, 'write').mockImplementation((_text, done) => {
      done();
      return true;
    });
    onTestFinished(() => write.mockRestore());
    expect(await runStatus({ config: join(home, 'clusters.yaml'), data: join(home, 'none'), cluster: 'prod' })).toBe(0);
    expect(write.mock.calls[0]?.[0]).toContain('OK: prod: healthy');
  });

  test.each([
    ['status prdo', 'unknown-cluster'],
    ['--config missing.yaml status', 'config-invalid'],
    ['check prod', 'missing-argument'],
  ])('"lockstep %s" exits 3 with one document', async (args, code) => {
    expect(await query(args)).toMatchObject({ code: 3, health: 'unknown', results: [], error: { code } });
  });
});
