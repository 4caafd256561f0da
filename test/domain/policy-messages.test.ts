/** Returns the denial message for an action, followed by the principals who may perform it, or `allowed`. */
import { expect, test } from 'vitest';
import {
  authorize,
  checkChangeWindow,
  checkBreakGlassReason,
  type PolicyAction,
} from '../../src/domain/policy/policy.ts';
import { toAccessRefusalReason, formatAccessDenied } from '../../src/messages/access.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/cluster.ts';

function formatAuthorization(principal: string, action: PolicyAction, options: ClusterOptions = {}): string {
  const request = { person: aPerson(principal), action, cluster: aCluster(options), requestedBy: 'console:bob' };
  const result = authorize(request);
  if (result.allowed) return 'allowed';
  const { text, named } = toAccessRefusalReason(result.reason);
  return named === undefined ? text : `${text} [${named.join(' ')}]`;
}

test.each<[string, PolicyAction, ClusterOptions, string]>([
  ['slack:U1', 'view', { roles: { viewers: [] } }, 'You may not view cluster prod.'],
  ['slack:U1', 'operate', {}, 'You are not an operator of cluster prod. [console:alice]'],
  [
    'slack:U1',
    'operate',
    { roles: { operators: [] } },
    'You are not an operator of cluster prod. Nobody is named for that in the configuration.',
  ],
  [
    'slack:U1',
    'approve',
    { roles: { approvers: ['a', 'b', 'c', 'd', 'e'] } },
    'You are not an approver of cluster prod. [a b c d e]',
  ],
  [
    'console:bob',
    'approve',
    {},
    'You asked for this run, so somebody else has to approve it. Nobody else is named for that in the configuration.',
  ],
  [
    'console:bob',
    'approve',
    { roles: { approvers: ['console:bob', 'slack:U1'] } },
    'You asked for this run, so somebody else has to approve it. [slack:U1]',
  ],
  [
    'console:bob',
    'approve',
    { approvals: { console: false } },
    'Cluster prod takes no approvals from the console, where a name is only asserted. Approve in chat.',
  ],
  ['slack:U1', 'break-glass', {}, 'You are not named for break-glass approvals of cluster prod.'],
  ['slack:U1', 'break-glass', { approvals: { breakGlass: ['slack:U1'] } }, 'allowed'],
])('when %s attempts %s with %o, the result is: %s', (principal, action, options, text) => {
  expect(formatAuthorization(principal, action, options)).toBe(text);
});

test('explains that a break-glass approval requires a reason', () => {
  expect(checkBreakGlassReason({ strategy: 'unblock-dead-row' }, null)).toEqual({
    code: 'break-glass-required',
    says: { of: 'takes-glass', what: 'unblock-dead-row' },
  });
  expect(formatAccessDenied({ of: 'takes-glass', what: 'unblock-dead-row' })).toBe(
    'Approving unblock-dead-row takes break-glass, with a reason in words; it is recorded under your name.',
  );
  expect(checkBreakGlassReason({ strategy: 'sql-live' }, ' ')).not.toBeNull();
  expect(checkBreakGlassReason({ strategy: 'sql-live' }, null)).toBeNull();
});

test('names the change window when it refuses a change outside it', () => {
  const changeWindow = { days: ['tue', 'sat'], from: '09:00', to: '12:30', timezone: 'Europe/Vienna' } as const;
  const refusal = checkChangeWindow(aCluster({ changeWindow }), Date.UTC(2026, 10, 23, 4));
  expect(refusal?.code).toBe('outside-change-window');
  expect(refusal && formatAccessDenied(refusal.says)).toMatch(
    /^Cluster prod may only be changed .*09:00.*12:30.*Europe\/Vienna.*\.$/,
  );
  expect(checkChangeWindow(aCluster({ changeWindow }), Date.UTC(2026, 10, 24, 9))).toBeNull();
  expect(checkChangeWindow(aCluster(), 0)).toBeNull();
});
