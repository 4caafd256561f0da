import { expect, test } from 'vitest';
import {
  authorize,
  checkChangeWindow,
  checkBreakGlassReason,
  type PolicyAction,
} from '../../src/domain/policy/policy.ts';
import { toAccessRefusalReason, formatAccessDenied } from '../../src/messages/access.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/observation/cluster.ts';

/** Returns the denial message for an action, followed by the principals who may perform it, or `allowed`. */
function formatAuthorization(principal: string, action: PolicyAction, options: ClusterOptions = {}): string {
  const request = { person: aPerson(principal), action, cluster: aCluster(options), requestedBy: 'console:bob' };
  const result = authorize(request);
  if (result.allowed) return 'allowed';
  const { text, named } = toAccessRefusalReason(result.reason);
  return named === undefined ? text : `${text} [${named.join(' ')}]`;
}

test.each<[string, PolicyAction, ClusterOptions, RegExp]>([
  ['slack:U1', 'view', { roles: { viewers: [] } }, /permission to view cluster prod\.$/],
  ['slack:U1', 'intervene', {}, /not an operator or approver of cluster prod\. \[console:alice.*console:bob/],
  ['slack:U1', 'operate', {}, /not an operator of cluster prod\. \[console:alice\]$/],
  ['slack:U1', 'operate', { roles: { operators: [] } }, /not an operator of cluster prod\. .* role to anyone\.$/],
  [
    'slack:U1',
    'approve',
    { roles: { approvers: ['a', 'b', 'c', 'd', 'e'] } },
    /not an approver of cluster prod\. \[a b c d e\]$/,
  ],
  ['console:bob', 'approve', {}, /^You requested this run.* No other approver is configured\.$/],
  [
    'console:bob',
    'approve',
    { roles: { approvers: ['console:bob', 'slack:U1'] } },
    /^You requested this run[^.]*\. \[slack:U1\]$/,
  ],
  ['console:bob', 'approve', { approvals: { console: false } }, /prod .* from the shell or the console\.$/],
  ['slack:U1', 'break-glass', {}, /not a break-glass approver of cluster prod\.$/],
  ['slack:U1', 'break-glass', { approvals: { breakGlass: ['slack:U1'] } }, /^allowed$/],
])('when %s attempts %s with %o, the result matches %s', (principal, action, options, expected) => {
  expect(formatAuthorization(principal, action, options)).toMatch(expected);
});

test('explains that a break-glass approval requires a reason', () => {
  expect(checkBreakGlassReason({ strategy: 'unblock-dead-row' }, null)).toEqual({
    code: 'break-glass-required',
    says: { of: 'takes-glass', what: 'unblock-dead-row' },
  });
  expect(formatAccessDenied({ of: 'takes-glass', what: 'unblock-dead-row' })).toMatch(
    /unblock-dead-row requires break-glass .* reason/,
  );
  expect(checkBreakGlassReason({ strategy: 'sql-live' }, ' ')).not.toBeNull();
  expect(checkBreakGlassReason({ strategy: 'sql-live' }, null)).toBeNull();
});

test('names the change window when it refuses a change outside it', () => {
  const changeWindow = { days: ['tue', 'sat'], from: '09:00', to: '12:30', timezone: 'Europe/Vienna' } as const;
  const refusal = checkChangeWindow(aCluster({ changeWindow }), Date.UTC(2026, 10, 23, 4));
  expect(refusal?.code).toBe('outside-change-window');
  expect(refusal && formatAccessDenied(refusal.says)).toMatch(/cluster prod .*09:00.*12:30.*Europe\/Vienna.*\.$/);
  expect(checkChangeWindow(aCluster({ changeWindow }), Date.UTC(2026, 10, 24, 9))).toBeNull();
  expect(checkChangeWindow(aCluster(), 0)).toBeNull();
});
