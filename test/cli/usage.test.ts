/** The help of the command line, as it stands in a window. */
import { describe, expect, test } from 'vitest';
import { displayWidth } from '../../src/chat/columns.ts';
import { formatCliCommandHelp, formatCliOverview, usageText } from '../../src/cli/usage.ts';
import { SCENARIOS } from '../../src/simulator/scenarios.ts';

const NAMES = [...usageText().matchAll(/^ {2}([a-z]+)/gm)]
  .map(([, name]) => name ?? '')
  .filter((name) => name !== 'help');

describe('the help', () => {
  test('fits into a window of 80 by 24 and names everything there is', () => {
    const lines = formatCliOverview(80).trimEnd().split('\n');
    expect(lines.length).toBeLessThan(24);
    expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(80);
    for (const name of [...NAMES, ...SCENARIOS.map((scenario) => scenario.name)])
      expect(formatCliOverview(80)).toContain(name);
  });

  test.each(NAMES)('of %s begins with its usage, and no line is too wide', (name) => {
    for (const width of [44, 80]) {
      const text = formatCliCommandHelp(name, width) ?? '';
      expect(text).toMatch(new RegExp(`^lockstep ${name}\\b`));
      expect(Math.max(...text.split('\n').map(displayWidth))).toBeLessThanOrEqual(width);
    }
  });

  test('of a command that there is not is none', () => {
    expect(formatCliCommandHelp('nosuch', 80)).toBeNull();
  });
});
