import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  buildConfirmRow,
  parseConfirmation,
  parseCustomId,
  renderButtons,
  toCustomId,
  getFirstStep,
} from '../../../src/adapters/discord/buttons.ts';
import {
  readPromptText,
  buildPromptForm,
  buildCommandForm,
  toFormArgs,
  parseFormSubmission,
  shouldOpenForm,
} from '../../../src/adapters/discord/forms.ts';
import { toAddress, toPerson } from '../../../src/adapters/discord/people.ts';
import { defineCommand, option, requiredArgument } from '../../../src/app/parser/command-definition.ts';
import type { Action } from '../../../src/chat/message.ts';
import { anyText } from './support/message-arbitraries.ts';

const recover = defineCommand({
  name: 'recover',
  summary: 'Plans.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'Which cluster.'),
    strategy: option({ kind: 'enum', values: ['patch-in-place', 'rollback'] }, 'Which way.'),
    reason: option({ kind: 'text', placeholder: 'why' }, 'Why.'),
    'dry-run': option({ kind: 'flag' }, 'Show alone.'),
  },
  discordCommand: 'lxd',
  role: 'operate',
  examples: [],
  form: ['cluster', 'strategy', 'reason', 'dry-run'],
  handle: () => Promise.resolve(),
});

const ACTION: Action = { label: 'Reject', style: 'plain', token: 'T', confirm: null };

describe('buttons', () => {
  test.each([
    [ACTION, { kind: 'press', token: 'T' }],
    [
      { ...ACTION, ask: { title: 'x', label: 'y', required: false } },
      { kind: 'ask', required: false, token: 'T' },
    ],
    [
      { ...ACTION, confirm: { title: 'x', text: 'y' } },
      { kind: 'confirm', asks: 'nothing', token: 'T' },
    ],
    [
      { ...ACTION, confirm: { title: 'x', text: 'y' }, ask: { title: 'x', label: 'y', required: true } },
      { kind: 'confirm', asks: 'required', token: 'T' },
    ],
  ])('encodes the confirmation or prompt in the custom ID so that it survives a restart', (action, step) => {
    expect(getFirstStep(action)).toEqual(step);
    expect(parseCustomId(toCustomId(getFirstStep(action)))).toEqual(step);
  });

  test('encodes the user and the next step in the confirmation button', () => {
    const row = buildConfirmRow('123456789012345678', { kind: 'confirm', asks: 'required', token: 'T' }, 'Stop');
    const [button] = row.components;
    const id = button !== undefined && 'custom_id' in button ? button.custom_id : '';
    expect(parseConfirmation(id)).toEqual({
      user: '123456789012345678',
      next: { kind: 'ask', required: true, token: 'T' },
    });
    expect(parseConfirmation('T')).toBeNull();
  });

  test('omits and reports buttons that Discord would reject', () => {
    const { rows, omitted } = renderButtons([ACTION, ACTION, { ...ACTION, label: 'Long', token: 'x'.repeat(101) }]);
    expect(rows[0]?.components).toHaveLength(1);
    expect(omitted).toEqual(['the button “Reject”', 'the button “Long”']);
  });
});

describe('forms', () => {
  test('opens a form only if the command has one and was given no arguments', () => {
    expect(shouldOpenForm(recover, {})).toBe(true);
    expect(shouldOpenForm(recover, { cluster: 'prod' })).toBe(false);
    expect(shouldOpenForm({ ...recover, form: [] }, {})).toBe(false);
  });

  test('shows a select menu for known values and a text input otherwise', () => {
    const modal = buildCommandForm(recover, { cluster: [{ label: 'prod (Rack A)', value: 'prod' }] }).toJSON();
    expect(modal).toMatchObject({
      custom_id: 'form:recover',
      title: '/lxd recover',
      components: [
        {
          label: 'cluster',
          component: {
            type: 3,
            custom_id: 'cluster',
            required: true,
            options: [{ label: 'prod (Rack A)', value: 'prod' }],
          },
        },
        { label: 'strategy', component: { type: 3, required: false, min_values: 0 } },
        { label: 'reason', component: { type: 4, style: 2, required: false } },
        { label: 'dry-run', component: { type: 3, options: [{ value: 'yes' }] } },
      ],
    });
    expect(buildCommandForm(recover, {}).toJSON().components[0]).toMatchObject({
      component: { type: 4, custom_id: 'cluster' },
    });
  });

  test('returns each submitted field unchanged, without parsing its text as options', () => {
    const fields = new Map<string, string | readonly string[]>([
      ['cluster', ['prod']],
      ['strategy', []],
      ['reason', 'after the refresh\n--strategy rollback'],
      ['dry-run', ['yes']],
    ]);
    expect(toFormArgs(recover, fields)).toEqual({
      cluster: 'prod',
      reason: 'after the refresh\n--strategy rollback',
      'dry-run': true,
    });
    expect(parseFormSubmission('form:recover')).toEqual({ kind: 'command', name: 'recover' });
  });

  test('builds a valid prompt form for any title and label', () => {
    fc.assert(
      fc.property(anyText(), anyText(), fc.boolean(), (title, label, required) => {
        const step = { kind: 'ask', required, token: 'T' } as const;
        const modal = buildPromptForm(step, { title, label, required }).toJSON();
        expect(modal.title.length).toBeLessThanOrEqual(45);
        expect(parseFormSubmission(modal.custom_id)).toEqual({ kind: 'press', token: 'T' });
      }),
      { numRuns: 50 },
    );
    expect(readPromptText(new Map([['words', '  not tonight ']]))).toBe('not tonight');
    expect(readPromptText(new Map([['words', ' ']]))).toBeNull();
  });
});

describe('users and addresses', () => {
  test('maps roles to groups, except for the everyone role', () => {
    const actor = { userId: '5', displayName: 'alice', guildId: '900' };
    const groups = ['discord:role:42', 'discord:role:43'];
    expect(toPerson({ ...actor, roles: ['42', '43'] })).toMatchObject({
      platform: 'discord',
      id: '5',
      groups,
      osUser: null,
    });
    const cache = new Map([
      ['900', {}],
      ['42', {}],
      ['43', {}],
    ]);
    expect(toPerson({ ...actor, roles: { cache } }).groups).toEqual(groups);
  });

  test('addresses a thread by its parent channel and its own ID', () => {
    expect(toAddress({ id: '42', parentId: null })).toEqual({
      platform: 'discord',
      channel: '42',
      user: null,
      thread: null,
    });
    expect(toAddress({ id: '43', parentId: '42' })).toEqual({
      platform: 'discord',
      channel: '42',
      user: null,
      thread: '43',
    });
  });
});
