/**
 * Tests the screen contents of the built console in a real terminal during a recovery, while the user types and resizes
 * the window.
 *
 * @covers src/adapters/console src/cli/console/console-terminal.ts
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from 'vitest';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { consoleTest } from '../../support/e2e/console-fixtures.ts';
import { openWindow } from '../../support/e2e/window.ts';

/** Matches the abort button, which is shown only while a run is in progress. */
const IN_PROGRESS = /after this step/;
const RECOVERED = /recovered|mitigated after|succeeded/;

describe.skipIf(process.platform !== 'linux')('a recovery in a terminal', () => {
  consoleTest.for([
    [80, 24],
    [44, 24],
  ] as const)('updates a single card in place at %i columns', async ([columns, rows], { home }) => {
    const window = openWindow(['console', '--data', home.path, '--as', 'alice'], { columns, rows });
    const { terminal } = window;
    await window.shows(/alice>$/);
    window.type('recover rehearsal\r');
    await window.shows(/\[1\] Approve/);
    window.type('/as bob\r');
    await window.shows(/bob>$/);
    window.type('1\r');
    await window.shows(/\[y\/N\]$/);
    window.type('n\r');
    await window.shows(/Nothing was run\.\nbob>$/);
    window.type('approve\r');
    await window.shows(IN_PROGRESS);
    window.type('run');
    await window.shows(/bob> run$/);
    window.resize(columns + 20, rows - 4);
    // The card and the prompt below it may arrive in separate writes.
    await window.shows(RECOVERED);
    await window.shows(/bob> run$/);
    // Earlier output is intact, and the progress card has been replaced.
    expect(terminal.everything).toMatch(/bob> approve\n/);
    expect(terminal.everything).not.toMatch(IN_PROGRESS);
    window.type('s\r');
    await window.shows(/bob>$/);
    // Search the scrollback too, because the reply may be taller than the window.
    expect(terminal.everything).toMatch(/bob> runs\n/);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
  });

  consoleTest('accepts further commands and can be aborted while it runs', async ({ home }) => {
    const window = openWindow(['console', '--data', home.path, '--as', 'alice'], { columns: 80, rows: 40 });
    await window.shows(/alice>$/);
    window.type('recover rehearsal\r');
    await window.shows(/\[1\] Approve/);
    window.type('/as bob\r');
    await window.shows(/bob>$/);
    window.type('approve\r');
    await window.shows(IN_PROGRESS);
    window.type('/as alice\r');
    await window.shows(/alice>$/);
    window.type('abort\r');
    await window.shows(/aborted[^]*alice>$/);
    expect(window.terminal.everything).not.toMatch(IN_PROGRESS);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
  });
});

describe.skipIf(process.platform !== 'linux')('the demo in a terminal', () => {
  const SIZE = { columns: 80, rows: 24 };
  const PROMPT = /Press any key to continue, or q to quit\.$/;

  consoleTest(
    'waits for a key after each step, with the command and its whole reply on the screen',
    async ({ home }) => {
      const window = openWindow(['demo', '--data', home.path], SIZE);
      const screens: string[] = [];
      for (const [index, command] of ['status', 'explain', 'recover', 'approve', 'approve', 'status'].entries()) {
        const step = new RegExp(`── ${index + 1} of 7[^]*${PROMPT.source}`);
        await expect.poll(() => window.terminal.everything.trimEnd(), { timeout: 240_000 }).toMatch(step);
        expect(window.terminal.everything).not.toContain(`── ${index + 2} of 7`);
        expect(window.terminal.screen).toContain(`> ${command}`);
        screens.push(window.terminal.screen);
        window.type(index % 2 === 0 ? '\r' : 'x');
      }
      expect(await window.ended).toBe(0);
      expect(screens[2]).toMatch(/approval needed[^]*rolled back after the upgrade[^]*Rollback/);
      expect(window.terminal.screen).toMatch(/bob approved the plan to recover the cluster[^]*healthy again[^]*\.html/);
      expect(window.terminal.everything).not.toContain('Press any key');
    },
  );

  consoleTest.for([
    ['q', 'q'],
    ['Ctrl-C', '\x03'],
  ] as const)('%s ends the wait and stops the simulator', async ([, key], { home }) => {
    const window = openWindow(['demo', '--data', home.path], SIZE);
    await window.shows(PROMPT);
    window.type(key);
    expect(await window.ended).toBe(130);
    expect(window.terminal.everything).toMatch(/^lockstep: the demo was interrupted/m);
    expect(window.terminal.everything).not.toContain('── 2 of');
    const [stamp = ''] = readdirSync(join(home.path, 'demo'));
    expect(await stopSimulator(join(home.path, 'demo', stamp, 'rehearsal'))).toBe(false);
  });

  consoleTest('does not wait if CI is set', async ({ home }) => {
    const window = openWindow(['demo', '--data', home.path], { ...SIZE, environment: { CI: 'true' } });
    await window.shows(/── [2-7] of 7/);
    window.type('q');
    expect(await window.ended).toBe(130);
    expect(window.written()).not.toContain('Press any key');
  });
});
