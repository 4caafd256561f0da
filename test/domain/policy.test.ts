import { describe, expect, test } from 'vitest';
import {
  getApprovalAction,
  authorize,
  checkChangeWindow,
  isExpired,
  checkBreakGlassReason,
  type PolicyAction,
} from '../../src/domain/policy/policy.ts';
import { aCluster, aPerson, type ClusterOptions } from '../support/observation/cluster.ts';

function checkAccess(
  principal: string,
  action: PolicyAction,
  options: ClusterOptions = {},
  groups: readonly string[] = [],
) {
  const result = authorize({
    person: aPerson(principal, groups),
    action,
    cluster: aCluster(options),
    requestedBy: 'console:alice',
  });
  return result.allowed ? 'allowed' : result.reason.code;
}

const everybody: ClusterOptions = { roles: { operators: ['*'], approvers: ['*'] } };

describe('policy', () => {
  test('keeps the operator and approver roles separate', () => {
    expect(checkAccess('console:alice', 'operate')).toBe('allowed');
    expect(checkAccess('console:bob', 'approve')).toBe('allowed');
    expect(checkAccess('console:bob', 'operate')).toBe('not-allowed');
    expect(checkAccess('console:carol', 'approve')).toBe('not-allowed');
  });

  test('lists the principals who have the required role in a refusal', () => {
    const result = authorize({
      person: aPerson('slack:U1'),
      action: 'approve',
      cluster: aCluster(),
      requestedBy: null,
    });
    expect(result.allowed ? '' : result.reason.named).toContain('console:bob');
  });

  test('makes a cluster read-only if it has only viewers', () => {
    const readOnly: ClusterOptions = { roles: { viewers: ['*'], operators: [], approvers: [] } };
    expect(checkAccess('console:alice', 'view', readOnly)).toBe('allowed');
    expect(checkAccess('console:alice', 'operate', readOnly)).toBe('not-allowed');
    expect(checkAccess('console:alice', 'approve', readOnly)).toBe('not-allowed');
  });

  test('lets operators and approvers view a cluster that restricts its viewers', () => {
    const named: ClusterOptions = { roles: { viewers: ['console:carol'] } };
    expect(checkAccess('console:bob', 'view', named)).toBe('allowed');
    expect(checkAccess('console:alice', 'view', named)).toBe('allowed');
    expect(checkAccess('console:mallory', 'view', named)).toBe('not-allowed');
  });

  test('does not let the requester approve from a linked account on another platform', () => {
    const people = [['console:alice', 'discord:7', 'slack:U7']];
    expect(checkAccess('discord:7', 'approve', { ...everybody, people })).toBe('own-approval');
    expect(checkAccess('discord:7', 'approve', everybody)).toBe('accounts-unlinked');
    expect(checkAccess('discord:8', 'approve', { ...everybody, people })).toBe('allowed');
    expect(checkAccess('discord:7', 'approve', { ...everybody, people, approvals: { allowRequester: true } })).toBe(
      'allowed',
    );
  });

  test('does not grant a role through a linked account', () => {
    const people = [['console:alice', 'discord:7']];
    expect(checkAccess('discord:7', 'operate', { people })).toBe('not-allowed');
  });

  test('grants roles only through groups that the platform reports', () => {
    const grouped: ClusterOptions = {
      roles: { approvers: ['discord:role:42', 'slack:group:S1'] },
      people: [['console:alice', 'discord:1', 'slack:U1']],
    };
    expect(checkAccess('discord:7', 'approve', grouped, ['discord:role:42'])).toBe('allowed');
    expect(checkAccess('slack:U7', 'approve', grouped, ['slack:group:S1'])).toBe('allowed');
    expect(checkAccess('discord:42', 'approve', grouped, ['discord:role:43'])).toBe('not-allowed');
  });

  test('treats the same ID on another platform as a different person', () => {
    expect(checkAccess('slack:bob', 'approve')).toBe('not-allowed');
    expect(checkAccess('console:BOB', 'approve')).toBe('not-allowed');
  });

  test('does not let the requester approve their own run unless the cluster allows it', () => {
    expect(checkAccess('console:alice', 'approve', everybody)).toBe('own-approval');
    expect(checkAccess('console:alice', 'approve', { ...everybody, approvals: { allowRequester: true } })).toBe(
      'allowed',
    );
    expect(checkAccess('console:bob', 'approve', everybody)).toBe('allowed');
  });

  test('can disallow console approvals, including break-glass approvals', () => {
    const strict: ClusterOptions = { approvals: { console: false, breakGlass: ['console:bob', 'slack:U9'] } };
    expect(checkAccess('console:bob', 'approve', strict)).toBe('console-approval-disallowed');
    expect(checkAccess('console:bob', 'break-glass', strict)).toBe('console-approval-disallowed');
    expect(checkAccess('slack:U9', 'break-glass', strict)).toBe('allowed');
  });

  test('allows break-glass only for the listed principals, including the requester', () => {
    const named: ClusterOptions = { approvals: { breakGlass: ['console:alice'] } };
    expect(checkAccess('console:alice', 'break-glass', named)).toBe('allowed');
    expect(checkAccess('console:bob', 'break-glass', named)).toBe('not-allowed');
  });

  test('requires break-glass for some strategies, and a reason for every break-glass approval', () => {
    expect(getApprovalAction({ strategy: 'patch-in-place' }, null)).toBe('approve');
    expect(getApprovalAction({ strategy: 'patch-in-place' }, 'now')).toBe('break-glass');
    expect(getApprovalAction({ strategy: 'unblock-dead-row' }, null)).toBe('break-glass');
    expect(checkBreakGlassReason({ strategy: 'patch-in-place' }, null)).toBeNull();
    expect(checkBreakGlassReason({ strategy: 'patch-in-place' }, ' ')?.code).toBe('break-glass-required');
    expect(checkBreakGlassReason({ strategy: 'unblock-dead-row' }, null)?.code).toBe('break-glass-required');
    expect(checkBreakGlassReason({ strategy: 'unblock-dead-row' }, 'it burnt')).toBeNull();
  });

  test('expires an approval request at its deadline, and only while it is pending', () => {
    expect(isExpired({ state: 'awaiting-approval', expiresAt: 1000 }, 999)).toBe(false);
    expect(isExpired({ state: 'awaiting-approval', expiresAt: 1000 }, 1000)).toBe(true);
    expect(isExpired({ state: 'running', expiresAt: 1000 }, 5000)).toBe(false);
  });

  test('names the change window in a refusal outside it', () => {
    const cluster = aCluster({ changeWindow: { days: ['mon'], from: '01:00', to: '05:00', timezone: 'UTC' } });
    expect(checkChangeWindow(cluster, Date.parse('2026-11-23T02:00:00Z'))).toBeNull();
    const refusal = checkChangeWindow(cluster, Date.parse('2026-11-23T06:00:00Z'));
    expect(refusal?.code).toBe('outside-change-window');
    expect(refusal?.says).toEqual({
      of: 'window',
      cluster: 'prod',
      window: { days: ['mon'], from: '01:00', to: '05:00', timezone: 'UTC' },
    });
    expect(checkChangeWindow(aCluster(), 0)).toBeNull();
  });
});
