/** What the guided tour shows of each answer. */
import { expect, test } from 'vitest';
import { code, heading, message, text } from '../../src/chat/build.ts';
import { onStage } from '../../src/cli/demo-cards.ts';
import type { Data } from '../../src/domain/json-output.ts';
import type { Rendered } from '../../src/ports/chat.ts';

const ANSWER = { thread: null, isEdit: false, isScreen: false };
const BUTTON = { label: 'Approve', style: 'primary', token: 't', confirm: null } as const;
const explanation: Data = { kind: 'explanation', cluster: 'prod', findings: [] };

function card(data: Data | null): Rendered {
  return { message: message('m', 'info', [heading('m'), text('why'), code('log', null)], [BUTTON]), data };
}

function run(state: 'running' | 'succeeded'): Data {
  return { kind: 'run', run: 'r1', cluster: 'prod', strategy: 'sql-live', state, steps: [] };
}

test('an answer is shown without evidence and buttons', () => {
  expect(onStage(card(explanation), ANSWER)?.message).toEqual(message('m', 'info', [heading('m'), text('why')], []));
});

test('an explanation is its first three sentences', () => {
  const blocks = ['what', 'why', 'what to do', 'details'].map((words) => text(words));
  const shown = onStage({ message: message('m', 'info', blocks), data: explanation }, ANSWER);
  expect(shown?.message.blocks).toEqual(blocks.slice(0, 3));
});

test('what another card says is left out', () => {
  expect(onStage(card(null), ANSWER)).toBeNull();
  expect(onStage(card(explanation), { ...ANSWER, thread: 'status' })).toBeNull();
  expect(onStage({ ...card(null), interim: true }, { ...ANSWER, thread: 'incident' })).toBeNull();
});

test('a run that goes on is a card on a screen and a line elsewhere, and its end is a card', () => {
  const edit = { ...ANSWER, thread: 'incident', isEdit: true };
  expect(onStage(card(run('running')), { ...edit, isScreen: true })?.data).toEqual(run('running'));
  expect(onStage(card(run('running')), edit)?.data).toBeNull();
  expect(onStage(card(run('succeeded')), edit)?.data).toEqual(run('succeeded'));
});

test('progress of a look is shown where the next line replaces it', () => {
  const progress = { message: message('asking…', 'neutral', []), data: null };
  expect(onStage(progress, ANSWER)).toBeNull();
  expect(onStage(progress, { ...ANSWER, isScreen: true })).toEqual(progress);
});
