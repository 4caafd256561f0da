/** What approvals are worth after the configuration, or the groups of their givers, have changed. */
import { describe, expect, test } from 'vitest';
import type { ApprovalRecord } from '../../src/domain/run/run.ts';
import { toApprovalStatus, evaluateApprovals, type GivenApproval } from '../../src/domain/policy/approval-validity.ts';
import { formatValidApprovalCount } from '../../src/messages/access.ts';
import { aCluster, aPerson } from '../support/cluster.ts';

const RUN = { plan: { strategy: 'patch-in-place' }, requestedBy: 'slack:UASK' } as never;
const APPROVERS = ['slack:UBEN', 'discord:7', 'slack:group:S1', 'console:carl'];

function given(by: string, groups: readonly string[] = [], changes: Partial<ApprovalRecord> = {}): GivenApproval {
  const record = { by, describedAs: by, at: 0, decision: 'approve', reason: null, ...changes } as const;
  return { record, person: aPerson(by, groups) };
}

type Options = Parameters<typeof aCluster>[0];

function told(options: Options, ...approvals: readonly GivenApproval[]): string | null {
  const cluster = aCluster({ roles: { approvers: APPROVERS }, ...options });
  const lapsed = toApprovalStatus(cluster, evaluateApprovals(cluster, RUN, approvals)).shortfall;
  return lapsed && formatValidApprovalCount(lapsed);
}

test('count as long as their givers could give them now', () => {
  expect(told({}, given('slack:UBEN'))).toBeNull();
  expect(told({}, given('slack:UANN', ['slack:group:S1']))).toBeNull();
  expect(told({}, { ...given('slack:UOLD'), person: null })).toBeNull();
});

describe.each<readonly [string, Options, readonly GivenApproval[], string]>([
  ['who lost the role', { roles: { approvers: [] } }, [given('slack:UBEN')], 'slack:UBEN is no approver of cluster'],
  ['who left the group', {}, [given('slack:UANN')], 'slack:UANN is no approver of cluster'],
  ['a console that does not count now', { approvals: { console: false } }, [given('console:carl')], 'on the console'],
  [
    'who broke the glass and is not named for it now',
    { approvals: { breakGlass: [] } },
    [given('slack:UBEN', [], { reason: 'it burns' })],
    'is not named for break-glass approvals',
  ],
  [
    'two accounts that were linked later',
    { approvals: { required: 2 }, people: [['discord:7', 'slack:UBEN']] },
    [given('slack:UBEN'), given('discord:7')],
    'discord:7 approved already, as another account',
  ],
  [
    'an account that was linked with the requester later',
    { people: [['slack:UASK', 'discord:7']] },
    [given('discord:7')],
    'discord:7 is who asked for this run',
  ],
])('%s', (_what, options, approvals, words) => {
  test('does not count, and the sentence says why', () => {
    const text = told(options, ...approvals);
    expect(text).toContain(words);
    expect(text).toMatch(/so that approval does not count\. Only \d of \d approvals count now\.$/);
  });
});

test('more approvals than were asked for then may be needed now', () => {
  expect(told({ approvals: { required: 2 } }, given('slack:UBEN'))).toBe('Only 1 of 2 approvals count now.');
});

test('an approval that no longer counts does not block the same person’s approval from another account', () => {
  const options = { approvals: { required: 2 }, people: [['slack:UOLD', 'discord:7']] };
  expect(told(options, given('slack:UOLD'), given('slack:UBEN'), given('discord:7'))).toBeNull();
});
