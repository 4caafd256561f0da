import { expect, test } from 'vitest';
import { getApproverMentions, getIncidentMentions } from '../../src/app/run/render-card.ts';
import { goodYaml, requireConfig } from '../config/support.ts';

const cluster = {
  notify: ['slack:group:S1'],
  people: [['slack:U1', 'discord:1']],
};

test('an incident mentions the users in notify, and no one if notify is not set', () => {
  expect(getIncidentMentions(cluster)).toEqual(['slack:group:S1']);
  expect(getIncidentMentions({})).toEqual([]);
  expect(getIncidentMentions(undefined)).toEqual([]);
});

test('a plan mentions its approvers, except for the requester, the wildcard and console users', () => {
  const approvers = ['*', 'console:bob', 'slack:U1', 'discord:1', 'slack:U2', 'discord:role:7'];
  expect(getApproverMentions(cluster, { requestedBy: 'slack:U1' }, { approvers })).toEqual([
    'slack:U2',
    'discord:role:7',
  ]);
});

test('at most ten approvers are mentioned', () => {
  const approvers = Array.from({ length: 40 }, (_, n) => `slack:U${n}`);
  expect(getApproverMentions(cluster, { requestedBy: 'console:ada' }, { approvers })).toHaveLength(10);
});

test('the mention limit applies per platform, and the configuration warns about entries beyond it', () => {
  const notify = [...Array.from({ length: 11 }, (_, n) => `slack:U0000000${n}`), 'discord:role:123456789012345678'];
  expect(getIncidentMentions({ notify })).toEqual([...notify.slice(0, 10), notify[11]]);
  const { warnings } = requireConfig({ yaml: `${goodYaml()}    notify: [${notify.join(', ')}]\n` });
  expect(warnings.filter(({ where }) => where.endsWith('notify'))).toMatchObject([
    { text: expect.stringContaining(notify[10]) },
  ]);
});
