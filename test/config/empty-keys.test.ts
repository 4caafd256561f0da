/** Commenting out the value of a key must not silently turn a restriction into a permissive default. */
import { expect, test } from 'vitest';
import { loadErrors, load } from './support.ts';

const COMMENTED_OUT = `clusters:
  prod:
    members:
      - {name: m1, host: 10.0.0.1}
    ssh: {user: ubuntu, key: ~/.ssh/lockstep, knownHosts: ~/.ssh/known_hosts}
    channels:
      slack: #lxd-prod
    roles:
      viewers:
        # - slack:group:S01OPS
      operators: [slack:U01ALICE]
    changeWindow:
      # from: "01:00"
      # to: "05:00"
`;

test('an empty key that restricts access or names a channel is an error that says what to write', () => {
  const result = load({ yaml: COMMENTED_OUT });
  expect(result.ok ? [] : result.error.map(({ line, text, next }) => `${line} ${text} ${next}`)).toEqual([
    expect.stringMatching(/^7 slack is empty: .*# as a comment.*channel ID/),
    expect.stringMatching(/^9 viewers is empty: .*# as a comment.*\[\].*channel read access/),
    expect.stringMatching(/^12 changeWindow is empty: .*# as a comment.*from: and to:.*at any time/),
  ]);
});

const GOOD = ['clusters:', '  prod:', '    members: [{name: m1, host: 10.0.0.1}]'];
const SSH = '    ssh: {user: ubuntu, key: ~/.ssh/lockstep, knownHosts: ~/.ssh/known_hosts}';

test.each([
  ['    channels:', 'clusters.prod.channels: channels is empty.'],
  ['    channels: {discord: }', 'clusters.prod.channels.discord: discord is empty.'],
  ['    roles:', 'clusters.prod.roles: roles is empty.'],
  ['    roles: {viewers: ~}', 'clusters.prod.roles.viewers: viewers is empty.'],
  ['    approvals:', 'clusters.prod.approvals: approvals is empty.'],
  ['    approvals: {required: }', 'clusters.prod.approvals.required: required is empty.'],
  ['    approvals: {console: }', 'clusters.prod.approvals.console: console is empty.'],
  ['    changeWindow: {days: , from: "01:00", to: "02:00"}', 'clusters.prod.changeWindow.days: days is empty.'],
  [
    '    changeWindow: {timezone: , from: "01:00", to: "02:00"}',
    'clusters.prod.changeWindow.timezone: timezone is empty.',
  ],
  ['people:', 'people: people is empty.'],
  ['people: {alice: }', 'people.alice: alice is empty.'],
])('refuses the empty key in %s', (line, error) => {
  const lines = [...GOOD, SSH, line];
  expect(loadErrors({ yaml: lines.join('\n') })).toEqual([`5 ${error}`]);
});

test('a key may be empty if that means the same as omitting it', () => {
  const lines = [
    '    description:',
    '    roles: {operators: , approvers: }',
    '    approvals: {expires: }',
    '    backups:',
  ];
  expect(loadErrors({ yaml: [...GOOD, SSH, ...lines].join('\n') })).toEqual([]);
});
