/** On a card the commands that Lockstep advises stand out, and nothing else does. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { richTextParts } from '../../src/chat/build.ts';
import { problemData, problemMessage } from '../../src/chat/views/answers.ts';
import { entryMessage } from '../../src/chat/views/timeline.ts';
import {
  unprefixedCommand,
  lxdCommand,
  richText,
  richTextToString,
  truncateRichText,
} from '../../src/domain/common/rich-text.ts';
import { formatRefusalNextStep } from '../../src/messages/acts.ts';
import { formatRunEventsForCard } from '../../src/messages/runs/run.ts';

const commandsIn = (parts) => parts.filter(({ kind }) => kind === 'mono').map(({ text }) => text);
const entry = (more) => entryMessage({ run: null, happenedAt: 0, evidence: null, ...more }).blocks[0].parts;

test('a card shows both kinds of command alike; the JSON line has each as it always had', () => {
  const problem = {
    code: 'empty',
    text: 'No.',
    next: richText`${unprefixedCommand('help')}, or ${lxdCommand('status prod')}.`,
  };
  expect(commandsIn(problemMessage(problem).blocks[1].parts)).toEqual(['/lxd help', '/lxd status prod']);
  expect(problemData(problem).next).toBe('help, or /lxd status prod.');
});

test.each(['see-measurement', 'keep-running', 'see-why', 'see-member', 'nothing'])(
  'of the way %s one copies the command alone',
  (of) => {
    expect(commandsIn(richTextParts(formatRefusalNextStep({ of }, lxdCommand('explain prod'))))).toEqual([
      '/lxd explain prod',
    ]);
  },
);

test('whatever a member or a person wrote stays text', () => {
  const bits = fc.constantFrom('/lxd ', 'approve r1', 'status prod', ': ', '“', '”', '. ', 'Next: ');
  fc.assert(
    fc.property(fc.string({ unit: bits }), (text) => {
      const told = formatRunEventsForCard([
        { code: 'not-marked', member: 'm1', why: text },
        { code: 'draft-again', cluster: 'prod' },
      ]);
      expect(commandsIn(richTextParts(told))).toEqual(['/lxd recover prod']);
      expect(commandsIn(entry({ kind: 'note', text }))).toEqual([]);
      const says = [{ code: 'trouble', advises: 'explain prod' }];
      expect(commandsIn(entry({ kind: 'watch-said', text: `${text}: explain prod`, says }))).toEqual([
        '/lxd explain prod',
      ]);
    }),
  );
});

test('where words are cut, a command is whole or gone', () => {
  const words = richText`Look. Then ${lxdCommand('recover prod --dry-run')}.`;
  expect(richTextToString(truncateRichText(words, 5))).toBe('Look.');
  expect(richTextToString(truncateRichText(words, 28))).toBe('Look. Then /lxd recover prod --dry-run');
});

test('a card tells once of a step that went the same way on several members, and by its title', () => {
  const open = (member, text) => ({
    code: 'step-open',
    id: '1-back-up',
    title: 'Back up',
    state: 'failed',
    member,
    note: { code: 'text', text },
  });
  expect(formatRunEventsForCard([open('m1', 'no room'), open('m2', 'no tar'), open('m3', 'no room')])).toBe(
    '"Back up" failed on m1 and m3: no room. "Back up" failed on m2: no tar.',
  );
});

test('an entry that ends with a way has its commands in a line of their own', () => {
  const says = [{ code: 'nothing-changed' }, { code: 'decide', run: 'r1', canBeDone: false }];
  const { blocks } = entryMessage({ kind: 'run-paused', happenedAt: 0, evidence: null, text: '', says });
  expect(commandsIn(blocks.at(-1).parts)).toEqual(['/lxd resume r1 retry', '/lxd abort r1']);
});
