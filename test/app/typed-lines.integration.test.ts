/** What people type, line by line. `typed-lines.txt` lists each line with the command that it runs or suggests. */
import { readFileSync } from 'node:fs';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { formatCommandLine, isReadOnlyCommand } from '../../src/app/parser/command-definition.ts';
import { parseLine } from '../../src/app/parser/parse.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';

const NOW = Date.parse('2026-12-26T16:00Z');
const ONE_CLUSTER: Record<string, readonly string[]> = { prod: ['m1', 'm2', 'm3'] };

function parse(line: string, members = ONE_CLUSTER): ReturnType<typeof parseLine> {
  return parseLine(line, COMMANDS, Object.keys(members), { listMembers: (name) => members[name] ?? [], now: NOW });
}

function describeOutcome(line: string, members = ONE_CLUSTER): string {
  const parsed = parse(line, members);
  if (parsed.ok) return `runs: ${formatCommandLine(parsed.value.command, parsed.value.values)}`;
  const { code, next } = parsed.error;
  return typeof next === 'string' ? `refused: ${code}` : `suggests: ${richTextToString(next)}`;
}

const LINES = readFileSync(new URL('typed-lines.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => line.split(/\s+=> /) as [typed: string, outcome: string]);

test.each(LINES)('%s => %s', (typed, outcome) => {
  expect(describeOutcome(typed)).toBe(outcome);
});

test('every suggested line without a placeholder is accepted as it stands', () => {
  const suggested = LINES.flatMap(([, outcome]) => /^suggests: ([^<[]*)$/.exec(outcome)?.[1] ?? []);
  expect(suggested.filter((line) => !parse(line).ok)).toEqual([]);
});

test.each([
  ['n2', /^runs: status lab/],
  ['why n2', /^runs: explain lab$/],
  ['why lab m1', /^runs: explain lab$/],
  ['why m1', /^suggests: status prod$/],
  ['why lab m2', /^suggests: /],
  ['fix --reason "it hangs"', /^suggests: recover <cluster> --reason "it hangs"$/],
  ['upgrade n2 --to 5.21.4', /^suggests: upgrade lab --to 5.21.4$/],
  ['recover --reason late lab', /^runs: recover lab --reason late$/],
  ['approve --break-glass it is lab', /^refused: /],
])('with two clusters, %s => %s', (typed, outcome) => {
  expect(describeOutcome(typed, { ...ONE_CLUSTER, lab: ['m1', 'n2'] })).toMatch(outcome);
});

test('a line changes something only if it starts with that command and does not end with a lone question mark', () => {
  const phrases = COMMANDS.flatMap(({ name, synonyms = [] }) => [name, ...synonyms.flat()]);
  const others = ['prod', 'm2', 'r4k2x9a', 'please', 'can you', 'should I', 'not', 'the', 'is', '2h', 'retry', 'off'];
  const words = fc.array(fc.oneof(fc.constantFrom(...phrases), fc.constantFrom(...others)), {
    minLength: 1,
    maxLength: 4,
  });
  fc.assert(
    fc.property(words, fc.boolean(), (typed, isQuestion) => {
      const line = `${typed.join(' ')}${isQuestion ? '?' : ''}`;
      const parsed = parse(line);
      if (!parsed.ok || isReadOnlyCommand(parsed.value.command, parsed.value.values)) return;
      const { command, values } = parsed.value;
      expect(line.startsWith(command.name) || line.startsWith('-')).toBe(true);
      // Only a note or a reason may end with a question mark.
      if (isQuestion && values['act'] !== 'note') expect(values['text'] ?? values['why']).toMatch(/\?$/);
    }),
    { numRuns: 1500 },
  );
});
