/** However often an error is shortened on its way to a card, it keeps what failed and why. */
import { expect, test } from 'vitest';
import { truncateSentences, quoteOutput, truncateTitle } from '../../src/text/grammar.ts';
import { shortenError, toSingleLine } from '../../src/domain/common/truncate.ts';
import { clipText } from '../../src/lxd/parse/bytes.ts';

const FILLER = 'while doing something else '.repeat(40);
const CAUSE = 'Disk quota exceeded';
const ERRORS = {
  'a chain of wrapped errors': `Failed backup: ${FILLER}: ${CAUSE}`,
  'a command with many arguments': `Failed backup: Failed to run: tar ${'--exclude=x '.repeat(80)}: exit status 2 (${CAUSE})`,
  'output that goes on after its cause': `Failed backup: ${FILLER}: ${CAUSE}\\n${FILLER}\\ntar: Exiting now`,
};

test.for(Object.entries(ERRORS))('keeps the cause of %s', ([, error]) => {
  const title = `LXD on m1 keeps logging an error: ${quoteOutput(toSingleLine(clipText(error)))}`;
  for (const shown of [title, truncateTitle(title, 150), truncateSentences(`${title}. More.`, 100)])
    expect(shown).toMatch(/“Failed backup.*Disk quota exceeded.*”/);
});

test('keeps a cause in the last line of the output', () => {
  expect(quoteOutput(`Failed backup: ${FILLER}\\n${FILLER}: ${CAUSE}`)).toContain(CAUSE);
});

test.for([...Object.values(ERRORS), '😀'.repeat(900), `a\n${'b'.repeat(900)}`])(
  'never exceeds the length (%#)',
  (error) => {
    for (let length = 20; length < 600; length += 7) {
      expect(shortenError(error, length).length).toBeLessThanOrEqual(length);
      expect(shortenError(error, length).isWellFormed()).toBe(true);
    }
  },
);
