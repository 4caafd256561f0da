import { expect, test } from 'vitest';
import { formatSavedAnswers } from '../../src/probe/saved-answers.ts';

const JOURNAL = '2027-01-01T10:00:00+0000 m1 lxd.daemon[7]: ';
const PEM_LINE = 'aB'.repeat(32);

function save(frame: object, context = {}) {
  const cluster = { access: 'read-only', run: null, observation: context, answers: [{ frame }] };
  return JSON.parse(formatSavedAnswers({ version: '1', installation: null }, [cluster])).clusters[0];
}

function savePart(text: string): string {
  const parts = new Map([['any', { code: 0, bytes: Buffer.from(text) }]]);
  return save({ ok: true, value: { parts } }).answers[0].frame.value.parts.any.lines.join('\n');
}

test.each([
  ['a log line', 'msg=Failed token=hunter2 a=b\r\nnext\n', 'msg=Failed token=[redacted] a=b\r\nnext\n'],
  ['an argument', '1/cmdline:password=hunter2\0next\0', '1/cmdline:password=[redacted]\0next\0'],
  ['a JSON field', '{"user.api-key":"hunter2","n":1}', '{"user.api-key":"[redacted]","n":1}'],
  ['a message in JSON', '[["secret=\\"hunter2","next"]]', '[["secret=[redacted]","next"]]'],
  [
    'the short last line of a key in the journal',
    `${JOURNAL}hunter2=\n${JOURNAL}-----END EC PRIVATE KEY-----`,
    `${JOURNAL}[redacted]\n${JOURNAL}-----END EC PRIVATE KEY-----`,
  ],
])('redacts %s, and keeps the structure around it', (_, text, saved) => {
  expect(savePart(text)).toBe(saved);
});

test('keeps a certificate, but not a key in the same file', () => {
  const certificate = `-----BEGIN CERTIFICATE-----\n${PEM_LINE}\n-----END CERTIFICATE-----\n`;
  const saved = savePart(
    `${certificate}-----BEGIN PRIVATE KEY-----\n${PEM_LINE}\nhunter2\n-----END PRIVATE KEY-----\n`,
  );
  expect(saved).toBe(`${certificate}[redacted]\n[redacted]\n[redacted]\n-----END PRIVATE KEY-----\n`);
});

test('redacts the error of an unreachable member and the stored problems, and leaves out the parsed facts', () => {
  const text = 'token=hunter2';
  const saved = save({ ok: false, error: { kind: 'garbled', text } }, { known: [{ text }], members: ['hunter2'] });
  expect(saved.answers[0].frame.error).toEqual({ kind: 'garbled', text: 'token=[redacted]' });
  expect(saved.context).toEqual({ known: [{ text: 'token=[redacted]' }] });
});
