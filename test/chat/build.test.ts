/** Cards format the commands that Lockstep suggests as code, and no other text. */
import { buildNextCommand } from '../../src/domain/remediation/next-command.ts';
import { formatAdvice } from '../../src/messages/remediation-steps.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { richTextParts } from '../../src/chat/build.ts';
import { problemData, problemMessage } from '../../src/chat/views/answers.ts';
import { progressBlocks } from '../../src/chat/views/run.ts';
import { aRun } from '../support/contract/store-fixtures.ts';
import { alertMessage, eventMessage } from '../../src/chat/views/thread.ts';
import {
  unprefixedCommand,
  lxdCommand,
  richText,
  richTextToString,
  truncateRichText,
} from '../../src/domain/common/rich-text.ts';
import { formatRunFacts } from '../../src/messages/runs/run.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const commandsIn = (parts) => parts.filter(({ kind }) => kind === 'mono').map(({ text }) => text);
const post = (entry) =>
  (entry.kind === 'watch-said' ? alertMessage : eventMessage)(
    { entry: { run: null, actor: 'lockstep', evidence: null, ...entry }, impact: null, actions: [] },
    SNAP_LXD,
  );
const entry = (overrides) => post(overrides).blocks[0].parts;

test('a card adds the /lxd prefix to every command, and the JSON output keeps unprefixed commands as they are', () => {
  const problem = {
    code: 'empty',
    text: 'No.',
    next: richText`${unprefixedCommand('help')}, or ${lxdCommand('status prod')}.`,
  };
  expect(commandsIn(problemMessage(problem).blocks[1].parts)).toEqual(['/lxd help', '/lxd status prod']);
  expect(problemData(problem).next).toBe('help, or /lxd status prod.');
});

test.each(['performs', 'typed', 'follows'])('advice whose command %s formats only that command as code', (role) => {
  const lockstep = { role, command: buildNextCommand('explain', 'prod') };
  const advice = formatAdvice({ text: 'See status prod', commands: [], lockstep }, SNAP_LXD, lxdCommand);
  expect(commandsIn(richTextParts(advice))).toEqual(['/lxd explain prod']);
});

test('text from a member or a user is never formatted as a command', () => {
  const fragments = fc.constantFrom('/lxd ', 'approve r1', 'status prod', ': ', '“', '”', '. ', 'Next: ');
  fc.assert(
    fc.property(fc.string({ unit: fragments }), (text) => {
      const message = formatRunFacts(
        [
          { code: 'not-marked', member: 'm1', why: text },
          { code: 'draft-again', cluster: 'prod' },
        ],
        SNAP_LXD,
      );
      expect(commandsIn(richTextParts(message))).toEqual(['/lxd recover prod']);
      expect(commandsIn(entry({ kind: 'note', text }))).toEqual([]);
      const says = [{ code: 'trouble', advises: 'explain prod' }];
      expect(commandsIn(entry({ kind: 'watch-said', text: `${text}: explain prod`, says }))).toEqual([
        '/lxd explain prod',
      ]);
    }),
  );
});

test('truncation never splits a command', () => {
  const words = richText`Look. Then ${lxdCommand('recover prod --dry-run')}.`;
  expect(richTextToString(truncateRichText(words, 5))).toBe('Look.');
  expect(richTextToString(truncateRichText(words, 28))).toBe('Look. Then /lxd recover prod --dry-run');
});

test('a card reports identical step failures on several members once, using the step title', () => {
  const failedStep = (member, text) => ({
    code: 'step-open',
    id: '1-back-up',
    title: 'Back up',
    state: 'failed',
    member,
    note: { code: 'text', text },
  });
  expect(
    formatRunFacts([failedStep('m1', 'no room'), failedStep('m2', 'no tar'), failedStep('m3', 'no room')], SNAP_LXD),
  ).toBe('"Back up" failed on m1 and m3: no room. "Back up" failed on m2: no tar.');
});

test('a timeline entry that ends with next steps shows their commands on a separate line', () => {
  const says = [{ code: 'nothing-changed' }, { code: 'decide', run: 'r1', canBeDone: false }];
  const { blocks } = post({ kind: 'run-paused', text: '', says });
  expect(commandsIn(blocks.at(-1).parts)).toEqual(['/lxd resume r1 retry', '/lxd abort r1']);
});

test("a long error does not push what a step has left stopped off the run's card", () => {
  const values = { reason: 'restore-failed', error: 'a~b~'.repeat(50), 'error-2': 'c~d~'.repeat(50) };
  const note = { code: 'answer', status: 'failed', values };
  const explanation = [
    { code: 'step-open', id: '2-restore', title: 'Restore m2', state: 'failed', member: 'm2', note },
    { code: 'instances', differing: [], stopped: ['c2'], unread: [] },
  ];
  expect(JSON.stringify(progressBlocks(aRun({ state: 'paused', explanation }), 0))).toContain('Left stopped: c2');
});
