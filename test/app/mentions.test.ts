import { describe, expect, test } from 'vitest';
import { people as formatPeople } from '../../src/chat/build.ts';
import { listRemainingApprovers } from '../../src/domain/policy/policy.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { getApproverMentions, getIncidentMentions } from '../../src/app/run/mentions.ts';
import { goodYaml, requireConfig } from '../config/support.ts';

const cluster = {
  notify: ['slack:group:S1'],
  people: [['slack:U1', 'discord:1']],
};

const plan = { strategy: 'patch-in-place' };
const withApprovers = (approvers, approvals = {}) => ({ ...aCluster({ roles: { approvers }, approvals }), ...cluster });
const mention = (approvers, requestedBy) => getApproverMentions(withApprovers(approvers), { requestedBy, plan });

describe('the approvers that a card asks', () => {
  const approvers = ['slack:U1', 'discord:1', 'console:bob', 'slack:U2', 'discord:2', 'slack:U3'];
  const linked = [...cluster.people, ['slack:U2', 'discord:2'], ['console:bob']];
  const list = (platform, given = [], approvals = {}, people = linked) =>
    listRemainingApprovers(
      { ...withApprovers(approvers, approvals), people },
      { requestedBy: 'discord:1', plan },
      given,
      platform,
    );

  test("are other people than the requester, each once, with the platform's own first", () => {
    expect(list('discord')).toEqual(['discord:2', 'console:bob', 'slack:U3']);
    expect(list('slack')).toEqual(['slack:U2', 'slack:U3', 'console:bob']);
  });

  test('leave out a person who has approved from another account', () => {
    expect(list('discord', [{ by: 'slack:U2' }])).toEqual(['console:bob', 'slack:U3']);
  });

  test('leave out a login that could be the requester', () => {
    expect(list('console', [], {}, linked.slice(0, -1))).toEqual(['slack:U2', 'slack:U3']);
  });

  test('leave out console users if the console may not approve', () => {
    expect(list('console', [], { console: false })).toEqual(['slack:U2', 'slack:U3']);
  });

  test('include the requester if the cluster allows that', () => {
    expect(list('discord', [], { allowRequester: true })[0]).toBe('discord:1');
  });

  test('are only counted if they are on another platform', () => {
    expect(formatPeople(list('discord'))).toEqual([
      { kind: 'user', principal: 'discord:2', name: 'discord:2' },
      ' or ',
      '2 others',
    ]);
  });
});

test("an incident mentions the users in notify, or else the operators' chat accounts", () => {
  const operators = ['*', 'slack:U1', 'discord:role:7', 'console:ben', 'console:unlinked'];
  const unset = { ...aCluster({ roles: { operators } }), people: [['console:ben', 'slack:U2']] };
  expect(getIncidentMentions({ ...unset, ...cluster })).toEqual(['slack:group:S1']);
  expect(getIncidentMentions(unset)).toEqual(['slack:U1', 'discord:role:7', 'slack:U2']);
  expect(getIncidentMentions({ ...unset, notify: [] })).toEqual([]);
  expect(getIncidentMentions(undefined)).toEqual([]);
});

test('a plan mentions its approvers, except for the requester, the wildcard and console users', () => {
  const approvers = ['*', 'console:bob', 'slack:U1', 'discord:1', 'slack:U2', 'discord:role:7'];
  expect(mention(approvers, 'slack:U1')).toEqual(['slack:U2', 'discord:role:7']);
});

test('at most ten approvers are mentioned', () => {
  const approvers = Array.from({ length: 40 }, (_, n) => `slack:U${n}`);
  expect(mention(approvers, 'console:ada')).toHaveLength(10);
});

test('the mention limit applies per platform, and the configuration warns about entries beyond it', () => {
  const notify = [...Array.from({ length: 11 }, (_, n) => `slack:U0000000${n}`), 'discord:role:123456789012345678'];
  expect(getIncidentMentions({ notify })).toEqual([...notify.slice(0, 10), notify[11]]);
  const { warnings } = requireConfig({ yaml: `${goodYaml()}    notify: [${notify.join(', ')}]\n` });
  expect(warnings.filter(({ where }) => where.endsWith('notify'))).toMatchObject([
    { text: expect.stringContaining(notify[10]) },
  ]);
});
