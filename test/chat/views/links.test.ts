/** Which members the table of links shows when it has no room for all. */
import { expect, test } from 'vitest';
import { linkTableBlocks } from '../../../src/chat/views/links.ts';

function listRows(size: number, isBroken: (from: number, to: number) => boolean): readonly string[] {
  const numbers = Array.from({ length: size }, (_, index) => index + 1);
  const members = numbers.map((number) => ({ member: `m${number}` }));
  const links = numbers.map((from) => numbers.map((to) => (isBroken(from, to) ? 'broken' : 'working')));
  const { rows } = linkTableBlocks(members, links).find(({ kind }) => kind === 'table');
  return rows.map((cells) => cells.join(' '));
}

test('a split shows members of both sides', () => {
  expect(listRows(12, (from, to) => from <= 7 !== to <= 7)).toEqual([
    'm1 - ✓ ✗ ✗ ✗',
    'm2 ✓ - ✗ ✗ ✗',
    'm8 ✗ ✗ - ✓ ✓',
    'm9 ✗ ✗ ✓ - ✓',
    'm10 ✗ ✗ ✓ ✓ -',
  ]);
});

test('two separate broken links are both shown', () => {
  const rows = listRows(12, (from, to) => ['7>12', '9>10'].includes(`${from}>${to}`));
  expect(rows.filter((row) => row.includes('✗'))).toEqual(['m7 ✓ - ✓ ✓ ✗', 'm9 ✓ ✓ - ✗ ✓']);
});
