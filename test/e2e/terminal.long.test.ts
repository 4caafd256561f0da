/**
 * Tests the screen contents of the built console in a real terminal during a recovery, while the user types and resizes
 * the window.
 */
import { describe, expect } from 'vitest';
import { consoleTest } from './support/console-fixtures.ts';
import { openWindow } from './support/window.ts';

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
