/**
 * Tests upgrades from the built console over real SSH to a simulated cluster: a complete upgrade, a scheduled one, and
 * a kill during staging.
 *
 * @covers src/app/upgrade src/procedures/upgrade
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { META_KEYS } from '../../../src/ports/meta-keys.ts';
import { listData, only } from '../../app/world.ts';
import { launch, parseOutputLines, run } from '../../support/e2e/cli.ts';
import { consoleTest } from '../../support/e2e/console-fixtures.ts';

const UPGRADE_DUE = ['--scenario', 'upgrade-due'] as const;

function listStagedMembers(home: string): readonly string[] {
  return ['m1', 'm2', 'm3'].filter((member) =>
    existsSync(join(home, 'rehearsal/members', member, 'var/lib/lockstep/upgrade/staged')),
  );
}

function hasStagingCard(home: string): boolean {
  const database = openDatabase(join(home, 'lockstep.db'), { timeout: 5000 });
  const row = database
    .prepare("SELECT 1 FROM meta WHERE key = ? AND value LIKE '{%'")
    .get(META_KEYS.stagingCard('rehearsal'));
  database.close();
  return row !== undefined;
}

describe.skipIf(process.platform !== 'linux')('an upgrade of a simulated cluster', () => {
  consoleTest('is staged, approved and verified, and leaves nothing on the members', async ({ as, home }) => {
    const result = await run(as('alice', ...UPGRADE_DUE), 'upgrade rehearsal', '/as bob', 'approve', 'status');
    expect(result.code, result.stderr).toBe(0);
    const last = listData(parseOutputLines(result)).findLast((data) => data.kind === 'run');
    expect(last).toMatchObject({ strategy: 'upgrade', state: 'succeeded' });
    const { findings, members } = only(parseOutputLines(result), 'status');
    expect(findings.map(({ kind }) => kind)).toEqual(['in-step']);
    expect(new Set(members.map(({ version }) => version)).size).toBe(1);
    expect(listStagedMembers(home.path)).toEqual([]);
  });

  consoleTest('stays scheduled across a restart, and an abort removes the staged files', async ({ as, home }) => {
    const scheduled = await run(
      as('alice', ...UPGRADE_DUE),
      'upgrade rehearsal --at "in 3 days"',
      '/as bob',
      'approve',
    );
    expect(listData(parseOutputLines(scheduled)).at(-1)).toMatchObject({ kind: 'run', state: 'approved' });
    expect(listStagedMembers(home.path)).toEqual(['m1', 'm2', 'm3']);
    const next = await run(as('alice'), 'runs', 'abort');
    expect(only(parseOutputLines(next), 'runs').runs[0]?.state).toBe('approved');
    expect(listData(parseOutputLines(next)).at(-1)).toMatchObject({ kind: 'run', state: 'aborted' });
    expect(listStagedMembers(home.path)).toEqual([]);
  });

  consoleTest(
    'is cleaned up by the next process after a kill during staging, and the card reports that',
    async ({ as, home }) => {
      const killed = launch(as('alice', ...UPGRADE_DUE), 'upgrade rehearsal\n');
      await killed.printed(/downloading LXD/);
      // The card's ID is stored shortly after the card is printed.
      await expect.poll(() => hasStagingCard(home.path), { timeout: 60_000 }).toBe(true);
      killed.child.kill('SIGKILL');
      await killed.ended;
      const after = await run(as('alice'), 'status');
      expect(only(parseOutputLines(after), 'status').findings.map(({ kind }) => kind)).toEqual(['in-step']);
      expect(after.stdout).toContain('the download was interrupted');
      expect(listStagedMembers(home.path)).toEqual([]);
    },
  );
});
