/** A command inside a sentence must reach Slack unchanged. */
import { expect, test } from 'vitest';
import { escapeText } from '../../src/adapters/slack/escape.ts';
import { buildNextCommand } from '../../src/domain/remediation/next-command.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { formatAdvice } from '../../src/messages/remediation-steps.ts';

test.for([
  [{ of: 'reload' }, /systemctl/],
  [{ of: 'fence' }, /Fenced/],
  [{ of: 'release-volumes', names: ['c1'], isShared: true }, /explain command lists/],
])('%j', ([run, shown]) => {
  const lockstep = { role: 'follows', command: buildNextCommand('status', 'prod') };
  const text = richTextToString(
    formatAdvice({ text: 'Do this', commands: [{ member: 'm1', run }], lockstep }, getPackaging({})),
  );
  expect(text).toMatch(shown);
  expect(escapeText(text).replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&')).toBe(text);
});
