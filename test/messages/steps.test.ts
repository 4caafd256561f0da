/** The one-line message for the outcome of a step. */
import { expect, test } from 'vitest';
import type { StepNote } from '../../src/domain/timeline/run-details.ts';
import { formatStepNote } from '../../src/messages/runs/step.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const NOTES: readonly StepNote[] = [
  { code: 'answer', status: 'done', values: { bytes: '10', consistent: 'yes' } },
  { code: 'answer', status: 'done', values: {} },
  { code: 'answer', status: 'failed', values: { reason: 'tar', code: '2' } },
  { code: 'exit', exit: 7 },
  { code: 'cut-off' },
  { code: 'signal', signal: 'SIGKILL' },
  { code: 'no-answer' },
  { code: 'connection-lost' },
  { code: 'not-sent', why: { code: 'unreachable' } },
  { code: 'not-sent', why: { code: 'login-refused' } },
  { code: 'not-sent', why: { code: 'sudo-refused' } },
  { code: 'host-key', reason: 'changed' },
  { code: 'looked', look: { code: 'look', found: 'not-done' } },
  { code: 'looked-in-vain', look: { code: 'look-exit', exit: 3 } },
  { code: 'unseen' },
  { code: 'attempts', attempts: 3 },
  { code: 'word', by: 'console:bob' },
];

test('formats each step note as one line', async () => {
  const lines = NOTES.map((note) => `${note.code}: ${formatStepNote(note, SNAP_LXD)}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('wording/steps.txt');
});

test('a code from a newer Lockstep version is shown as is', () => {
  expect(formatStepNote({ code: 'of-tomorrow', much: 1 } as never, SNAP_LXD)).toBe('(of-tomorrow)');
});
