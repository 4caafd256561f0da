/** A recovery at the built console in a real terminal: what stands on the screen while it runs, somebody types and the window changes. */
import { describe, expect } from 'vitest';
import { scene } from './support/scene.ts';
import { openWindow } from './support/window.ts';

/** The button of a run that goes on. */
const UNDER_WAY = /after this step/;
const HEALED = /in step again|succeeded/;

describe.skipIf(process.platform !== 'linux')('a recovery on a screen', () => {
  scene.for([
    [80, 24],
    [44, 24],
  ] as const)('of %i columns is one card that changes', async ([columns, rows], { home }) => {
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
    await window.shows(/Nothing was done\.\nbob>$/);
    window.type('approve\r');
    await window.shows(UNDER_WAY);
    window.type('run');
    await window.shows(/bob> run$/);
    window.resize(columns + 20, rows - 4);
    // The card and the line below it may come in two writes.
    await window.shows(HEALED);
    await window.shows(/bob> run$/);
    // What was on the screen before it is whole, and the card of its course is gone.
    expect(terminal.everything).toMatch(/bob> approve\n/);
    expect(terminal.everything).not.toMatch(UNDER_WAY);
    window.type('s\r');
    await window.shows(/bob>$/);
    // The answer may be longer than the window.
    expect(terminal.everything).toMatch(/bob> runs\n/);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
  });

  scene('can be left while it runs, with the next command', async ({ home }) => {
    const window = openWindow(['console', '--data', home.path, '--as', 'alice'], { columns: 80, rows: 40 });
    await window.shows(/alice>$/);
    window.type('recover rehearsal\r');
    await window.shows(/\[1\] Approve/);
    window.type('/as bob\r');
    await window.shows(/bob>$/);
    window.type('approve\r');
    await window.shows(UNDER_WAY);
    window.type('/as alice\r');
    await window.shows(/alice>$/);
    window.type('abort\r');
    await window.shows(/(aborted|stopped by a person)[^]*alice>$/);
    expect(window.terminal.everything).not.toMatch(UNDER_WAY);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
  });
});
