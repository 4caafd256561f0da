/** Tests whether approvals stay valid after the configuration or the approvers' groups have changed. */
import { describe, expect, test } from 'vitest';
import type { ApprovalRecord } from '../../src/domain/run/run.ts';
import { toApprovalStatus, evaluateApprovals, type GivenApproval } from '../../src/domain/policy/approval-validity.ts';
import { formatValidApprovalCount } from '../../src/messages/access.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';

const RUN = { plan: { strategy: 'patch-in-place' }, requestedBy: 'slack:UASK' } as never;
const APPROVERS = ['slack:UBEN', 'discord:7', 'slack:group:S1', 'console:carl'];

function approvalBy(by: string, groups: readonly string[] = [], changes: Partial<ApprovalRecord> = {}): GivenApproval {
  const record = { by, describedAs: by, at: 0, decision: 'approve', reason: null, ...changes } as const;
  return { record, person: aPerson(by, groups) };
}

type Options = Parameters<typeof aCluster>[0];

function formatShortfall(options: Options, ...approvals: readonly GivenApproval[]): string | null {
  const cluster = aCluster({ roles: { approvers: APPROVERS }, ...options });
  const shortfall = toApprovalStatus(cluster, evaluateApprovals(cluster, RUN, approvals)).shortfall;
  return shortfall && formatValidApprovalCount(shortfall);
}

test('keeps an approval valid while the approver is still allowed to give it', () => {
  expect(formatShortfall({}, approvalBy('slack:UBEN'))).toBeNull();
  expect(formatShortfall({}, approvalBy('slack:UANN', ['slack:group:S1']))).toBeNull();
  expect(formatShortfall({}, { ...approvalBy('slack:UOLD'), person: null })).toBeNull();
});

describe.each<readonly [string, Options, readonly GivenApproval[], string]>([
  [
    'a person who lost the approver role',
    { roles: { approvers: [] } },
    [approvalBy('slack:UBEN')],
    'slack:UBEN is no longer an approver',
  ],
  ['a person who left the approver group', {}, [approvalBy('slack:UANN')], 'slack:UANN is no longer an approver'],
  [
    'the console, after console approvals were disabled',
    { approvals: { console: false } },
    [approvalBy('console:carl')],
    'approved from the console',
  ],
  [
    'a person who used break-glass and is no longer listed for it',
    { approvals: { breakGlass: [] } },
    [approvalBy('slack:UBEN', [], { reason: 'prod is down' })],
    'no longer a break-glass approver',
  ],
  [
    'a second account that was later linked to the first',
    { approvals: { required: 2 }, people: [['discord:7', 'slack:UBEN']] },
    [approvalBy('slack:UBEN'), approvalBy('discord:7')],
    'discord:7 has already approved from another account',
  ],
  [
    'an account that was later linked to the requester',
    { people: [['slack:UASK', 'discord:7']] },
    [approvalBy('discord:7')],
    'discord:7 requested this run',
  ],
])('an approval from %s', (_what, options, approvals, expected) => {
  test('is invalid, and the message gives the reason', () => {
    const text = formatShortfall(options, ...approvals);
    expect(text).toContain(expected);
    expect(text).toMatch(/does not count\..* \d of \d required\.$/);
  });
});

test('applies a number of required approvals that was raised after the request', () => {
  expect(formatShortfall({ approvals: { required: 2 } }, approvalBy('slack:UBEN'))).toBe(
    'Valid approvals: 1 of 2 required.',
  );
});

test("an invalid approval does not block the same person's approval from another account", () => {
  const options = { approvals: { required: 2 }, people: [['slack:UOLD', 'discord:7']] };
  expect(
    formatShortfall(options, approvalBy('slack:UOLD'), approvalBy('slack:UBEN'), approvalBy('discord:7')),
  ).toBeNull();
});
