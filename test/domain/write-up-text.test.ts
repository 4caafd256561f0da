import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseFollowUps, toWriteUpText } from '../../src/domain/incident/write-up-text.ts';

test.each([
  ['Test the UPS (@Ada)', 'Test the UPS', 'Ada'],
  ['- Test the UPS (@storage team).', 'Test the UPS', 'storage team'],
  ['2) Test the UPS (Owner: @Ada)', 'Test the UPS', 'Ada'],
  ['•Test the UPS – @ada.l', 'Test the UPS', 'ada.l'],
  ['* [ ] @Ada Lovelace: Test the UPS', 'Test the UPS', 'Ada Lovelace'],
  ['@ada test this: the UPS', 'test this: the UPS', 'ada'],
  ['Test the UPS (@Ada, @Ben)', 'Test the UPS', 'Ada, Ben'],
  ['@Zoë: Test the UPS', 'Test the UPS', 'Zoë'],
  ['Test the UPS (@Ada) by 31 Jan', 'Test the UPS by 31 Jan', 'Ada'],
  ['Test the UPS (owner: Ada), then the PDU.', 'Test the UPS, then the PDU.', 'Ada'],
  ['(@Ada): Test the UPS', 'Test the UPS', 'Ada'],
  ['Ada: ask the vendor (@Ben)', 'Ada: ask the vendor', 'Ben'],
])('%s has an owner', (line, text, owner) => {
  expect(parseFollowUps(line)).toEqual([{ text, owner }]);
});

test.each([
  'm2: replace the PSU',
  'Monitoring: alert on the UPS',
  'Ask @Ada',
  '@Ada and @Ben test the UPS',
  'Test the UPS (twice)',
  'Write to ops@example.com',
  '5.21.3 needs a test',
  '-5 °C is too cold',
  '(@Ada)',
])('%s stays as it is', (text) => {
  expect(parseFollowUps(text)).toEqual([{ text, owner: null }]);
});

test('keeps the order of the lines, and drops only empty ones', () => {
  expect(parseFollowUps('b\r\n\r\n- \r\n  a\rb\n').map(({ text }) => text)).toEqual(['b', 'a', 'b']);
});

test('formatted follow-ups parse to the same follow-ups', () => {
  const piece = fc.constantFrom('Ada', 'x', '@', ':', ' ', ' ', '(', ')', '(@', '- ', '1. ', '.', '\n', 'owner:', '•');
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 16, size: 'max' }), (pieces) => {
      const followUps = parseFollowUps(pieces.join(''));
      const text = toWriteUpText({ title: '', summary: '', cause: '', followUps }).followUps;
      expect(parseFollowUps(text)).toEqual(followUps);
    }),
    { seed: 1, numRuns: 5_000 },
  );
});
