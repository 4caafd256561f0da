import { expect, test } from 'vitest';
import { evaluateShell } from '../support/member/probe.ts';

test.each([
  [String.raw`read tcp 10.0.0.1:58474-\u003e10.0.0.2:6641`, 'read~tcp~10.0.0.1:58474->10.0.0.2:6641'],
  [String.raw`\u003cnil\u003e \u0026 more`, '<nil>~&~more'],
  [String.raw`Failed to stop \"web\":\nbusy\tnow\u001b`, 'Failed~to~stop~"web":~busy~now~'],
  [String.raw`a\\nb`, 'anb'],
  ['plain %s text\non two lines', 'plain~%s~text~on~two~lines'],
  ['', ''],
])('the error %j is quoted as %j', (text, value) => {
  expect(evaluateShell('version', `print_error_values '${text}'`)).toBe(`error=${value}`);
});
