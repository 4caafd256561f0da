/** The built console in a real terminal that can do next to nothing. */
import { describe, expect } from 'vitest';
import { scene } from './support/scene.ts';
import { openWindow } from './support/window.ts';

describe.skipIf(process.platform !== 'linux')('a terminal that can’t move its cursor', { tags: 'long' }, () => {
  scene('gets no control sequences, and a prompt below each answer', async ({ home }) => {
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
    await window.shows(/There has been no run yet[^]*bob>$/);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
    expect(window.written()).not.toContain('\u001b');
  });
});
