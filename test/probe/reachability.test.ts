/** Tells a missing or refusing `lockstep-member` from the other ways in which a command can fail. */
import { expect, test } from 'vitest';
import { classifyExecFailure } from '../../src/probe/reachability.ts';

const PROGRAM = '/usr/local/bin/lockstep-member';

test.each([
  [127, 'lockstep-member: not found', 'program-missing'],
  [127, `sh: 1: ${PROGRAM}: not found`, 'program-missing'],
  [127, `bash: line 1: ${PROGRAM}: No such file or directory`, 'program-missing'],
  [127, `zsh:1: no such file or directory: ${PROGRAM}`, 'program-missing'],
  [1, `sudo: ${PROGRAM}: command not found`, 'program-missing'],
  [64, 'lockstep-member: unknown request', 'program-refused'],
  [64, 'sudo: unable to resolve host m1\nlockstep-member: unknown request', 'program-refused'],
  [1, 'sudo: a password is required', 'sudo-refused'],
  [127, `${PROGRAM}: 12: timeout: not found`, 'garbled'],
  [64, 'usage: something else', 'garbled'],
])('classifies exit code %i with %j as %s', (code, text, kind) => {
  const output = { stdout: new Uint8Array(), stderr: Buffer.from(`${text}\n`), truncated: false, durationMs: 1 };
  expect(classifyExecFailure({ kind: 'exited', code, ...output })).toMatchObject({ kind });
});
