/** Which parts of each reply the guided demo shows. */
import { expect, test } from 'vitest';
import { code, fields, heading, message, text } from '../../../src/chat/build.ts';
import { trimForDemo } from '../../../src/cli/console/demo-cards.ts';
import type { JsonOutput } from '../../../src/json/data.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import { explanationMessage, FULL_DEPTH } from '../../../src/chat/views/explanation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import { consoleVisible } from '../../support/e2e/visible-text.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';

const ANSWER = { thread: null, isEdit: false, isScreen: false };
const BUTTON = { label: 'Approve', style: 'primary', token: 't', confirm: null } as const;
const explanation: JsonOutput = { kind: 'explanation', cluster: 'prod', findings: [] };

function card(data: JsonOutput | null): RenderedMessage {
  return { message: message('m', 'info', [heading('m'), text('why'), code('log', null)], [BUTTON]), data };
}

function run(state: 'running' | 'succeeded'): JsonOutput {
  return { kind: 'run', run: 'r1', cluster: 'prod', strategy: 'sql-live', state, steps: [] };
}

test('a reply is shown without evidence and buttons', () => {
  expect(trimForDemo(card(run('succeeded')), ANSWER)?.message).toEqual(
    message('m', 'info', [heading('m'), text('why')], []),
  );
});

test('the explanation shows the cause, its effect, one next step and evidence, in that order', () => {
  const full = explanationMessage('prod', diagnose(downgradedAll(), releaseTable), FULL_DEPTH);
  const shown = consoleVisible(trimForDemo({ message: full, data: explanation }, ANSWER).message).replace(/\s+/g, ' ');
  expect(shown).toMatch(
    /^✗ prod: Version skew .* exits at every start, .* API is down .* Now: .* Evidence .* version is behind/,
  );
  expect(shown.match(/\/lxd \w+/g)).toEqual(['/lxd recover']);
  expect(shown).toContain('m1 [log] ');
});

test('the timeline is shown without its chart and its next steps', () => {
  const [title, events] = [heading('Timeline'), fields([['04:40', 'bob approved the recovery']])];
  const blocks = [title, { kind: 'image', alt: 'Chart', file: 'chart.png' } as const, events, text('Next')];
  const files = [{ name: 'chart.png', mime: 'image/png', bytes: new Uint8Array() }];
  const data: JsonOutput = { kind: 'timeline', entries: [] };
  const shown = trimForDemo({ message: message('Timeline', 'neutral', blocks), data, files }, ANSWER);
  expect([shown.message.blocks, shown.files]).toEqual([[title, events], undefined]);
});

test('messages that repeat another card are omitted', () => {
  expect(trimForDemo(card(null), ANSWER)).toBeNull();
  expect(trimForDemo(card(null), { ...ANSWER, thread: 'incident' })).toBeNull();
  expect(trimForDemo(card(explanation), { ...ANSWER, thread: 'status' })).toBeNull();
  expect(trimForDemo({ ...card(null), interim: true }, { ...ANSWER, thread: 'incident' })).toBeNull();
});

test('a run in progress is a card on a terminal and a single line otherwise, and a finished run is always a card', () => {
  const edit = { ...ANSWER, thread: 'incident', isEdit: true };
  expect(trimForDemo(card(run('running')), { ...edit, isScreen: true })?.data).toEqual(run('running'));
  expect(trimForDemo(card(run('running')), edit)?.data).toBeNull();
  expect(trimForDemo(card(run('succeeded')), edit)?.data).toEqual(run('succeeded'));
});

test('probe progress is shown only on a terminal, where the next line replaces it', () => {
  const progress = { message: message('asking…', 'neutral', []), data: null };
  expect(trimForDemo(progress, ANSWER)).toBeNull();
  expect(trimForDemo(progress, { ...ANSWER, isScreen: true })).toEqual(progress);
});
