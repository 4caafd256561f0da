import { describe, expect, test } from 'vitest';
import { parseStepCheck, parseStepResult } from '../../src/lxd/step-result.ts';

function bytes(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

describe('step result', () => {
  test('is parsed from the last line if the exit code agrees', () => {
    expect(parseStepResult('start', bytes('noise\nlockstep-result start status=done state=active\n'), 0)).toEqual({
      kind: 'said',
      status: 'done',
      values: { state: 'active' },
    });
  });

  test.each([
    ['a mismatching exit code', 'lockstep-result start status=done\n', 5],
    ['the result of another step', 'lockstep-result back-up status=done\n', 0],
    ['an unknown status', 'lockstep-result start status=fine\n', 0],
    ['output after the result line', 'lockstep-result start status=done\nsegmentation fault\n', 0],
    ['empty output', '', 0],
    ['a timeout', '', 124],
  ])('is unknown for %s', (_, text, code) => {
    expect(parseStepResult('start', bytes(text), code).kind).toBe('unknown');
  });

  test('is unknown for binary output', () => {
    expect(parseStepResult('start', new Uint8Array([0, 255, 254, 10]), 0).kind).toBe('unknown');
  });

  test.each([
    ['lockstep-result start status=done\n', 0, 'done'],
    ['lockstep-result start status=not-done state=failed\n', 0, 'not-done'],
    ['lockstep-result start status=unknown\n', 0, 'cannot-tell'],
    ['lockstep-result start status=done\n', 1, 'cannot-tell'],
    ['', 0, 'cannot-tell'],
  ])('parses the postcondition check output %j with exit code %i as %s', (text, code, verdict) => {
    expect(parseStepCheck('start', bytes(text), code)).toBe(verdict);
  });
});

test('treats exit code 125 from the uutils timeout command as a timeout', () => {
  const parseExit = (code: number) => parseStepResult('start', new Uint8Array(), code);
  expect(parseExit(125)).toEqual(parseExit(124));
  expect(parseExit(126)).not.toEqual(parseExit(124));
});
