/** The one-line message for the outcome of a step. */
import { expect, test } from 'vitest';
import type { StepNote } from '../../src/domain/message-params/run-details.ts';
import { formatStepNote } from '../../src/messages/runs/step.ts';

const ANSWER: StepNote = { code: 'answer', status: 'done', values: { bytes: '10', consistent: 'yes' } };

test.each<[StepNote, string]>([
  [ANSWER, 'done bytes=10 consistent=yes'],
  [{ code: 'answer', status: 'done', values: {} }, 'done'],
  [
    { code: 'answer', status: 'failed', values: { reason: 'tar', code: '2' } },
    'the database could not be packed (reason=tar code=2)',
  ],
  [{ code: 'exit', exit: 7 }, 'exit code 7'],
  [{ code: 'cut-off' }, 'cut off by its time limit'],
  [{ code: 'signal', signal: 'SIGKILL' }, 'the command was ended by SIGKILL'],
  [{ code: 'no-answer' }, 'no answer in time'],
  [{ code: 'connection-lost' }, 'the connection was lost'],
  [{ code: 'not-sent', why: { code: 'unreachable' } }, 'no connection; nothing was sent'],
  [{ code: 'not-sent', why: { code: 'login-refused' } }, 'SSH refused the login; nothing was sent'],
  [{ code: 'not-sent', why: { code: 'sudo-refused' } }, 'sudo refuses the login user; nothing was sent'],
  [{ code: 'host-key', reason: 'changed' }, 'the host key is changed'],
  [{ code: 'looked', look: { code: 'look', found: 'not-done' } }, 'Looked: not-done'],
  [
    { code: 'looked-in-vain', look: { code: 'look-exit', exit: 3 } },
    'A look did not tell: the look ended with exit code 3',
  ],
  [{ code: 'unseen' }, 'not looked'],
  [{ code: 'attempts', attempts: 3 }, 'not done after 3 attempts'],
  [{ code: 'word', by: 'console:bob' }, 'taken as done by console:bob'],
])('formats the step note %j', (note, expected) => {
  expect(formatStepNote(note)).toBe(expected);
});

test('a code from a newer Lockstep version is shown as is', () => {
  expect(formatStepNote({ code: 'of-tomorrow', much: 1 } as never)).toBe('(of-tomorrow)');
});
