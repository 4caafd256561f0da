/**
 * Tests the built console in a real terminal with `TERM=dumb`.
 *
 * @covers src/adapters/console src/cli/console/console-terminal.ts
 */
import { describe, expect } from 'vitest';
import { consoleTest } from '../../support/e2e/console-fixtures.ts';
import { openWindow } from '../../support/e2e/window.ts';

describe.skipIf(process.platform !== 'linux')('a terminal without cursor movement', () => {
  consoleTest('receives no control sequences, and a prompt after each reply', async ({ home }) => {
    const environment = { TERM: 'dumb' };
    const window = openWindow(['console', '--data', home.path, '--as', 'alice'], {
      columns: 80,
      rows: 24,
      environment,
    });
    await window.shows(/alice>$/);
    window.type('/as bob\r');
    await window.shows(/bob>$/);
    window.type('runs\r');
    await window.shows(/No runs have been recorded[^]*bob>$/);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
    expect(window.written()).not.toContain('\u001b');
  });
});
