import { expect, test } from 'vitest';
import { buildCommandForm, buildPromptForm } from '../../../src/adapters/slack/forms.ts';

/** Callers pass the whole event as the origin. Anyone who has its response URL can post in the channel. */
const EVENT = { channel: 'C1', thread: '1.2', responseUrl: 'https://slack.example/respond', triggerId: 't' };

test("a modal's metadata has only what its submission needs", () => {
  const forms = [
    buildCommandForm({ name: 'recover', params: {}, form: [] }, {}, EVENT),
    buildPromptForm('abc', { title: 'Reject', label: 'Reason', required: false }, EVENT),
  ];
  expect(forms.map((form) => JSON.parse(form.private_metadata))).toEqual([
    { channel: 'C1', thread: '1.2', command: 'recover' },
    { channel: 'C1', thread: '1.2', token: 'abc' },
  ]);
});
