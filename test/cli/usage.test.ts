/** The layout of the command-line help in a terminal. */
import { describe, expect, test } from 'vitest';
import { displayWidth } from '../../src/chat/columns.ts';
import { formatCliCommandHelp, formatCliOverview, usageText } from '../../src/cli/usage.ts';
import { SCENARIOS } from '../../src/simulator/scenarios.ts';

const NAMES = [...usageText().matchAll(/^ {2}([a-z]+)/gm)]
  .map(([, name]) => name ?? '')
  .filter((name) => name !== 'help');

describe('the help text', () => {
  test('fits an 80x24 terminal and lists every command and scenario', () => {
    const lines = formatCliOverview(80).trimEnd().split('\n');
    expect(lines.length).toBeLessThan(24);
    expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(80);
    for (const name of [...NAMES, ...SCENARIOS.map((scenario) => scenario.name)])
      expect(formatCliOverview(80)).toContain(name);
  });

  test.each(NAMES)('for %s starts with the usage line and fits the terminal width', (name) => {
    for (const width of [44, 80]) {
      const text = formatCliCommandHelp(name, width) ?? '';
      expect(text).toMatch(new RegExp(`^lockstep ${name}\\b`));
      expect(Math.max(...text.split('\n').map(displayWidth))).toBeLessThanOrEqual(width);
    }
  });

  test('is null for an unknown command', () => {
    expect(formatCliCommandHelp('nosuch', 80)).toBeNull();
  });
});
