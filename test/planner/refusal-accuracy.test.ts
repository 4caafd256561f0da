import { findLastCommand, findNextStep } from '../../src/domain/remediation/remediation-step.ts';
import { describe, expect, test } from 'vitest';
import { commandsAfterExplanation, commandsAfterStatus } from '../../src/chat/views/next-commands.ts';
import type { Reachability } from '../../src/domain/observation/observation.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { getPlannedRefusalCodes, downgradedAll, planAndFormat } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';

function getNextStep(planned: ReturnType<typeof planAndFormat>): string {
  return planned.kind === 'refusal' ? planned.refusal.next : '';
}

describe('a cluster with consistent versions', () => {
  test('gets a remediation for a full disk instead of "Nothing to do"', () => {
    const full = { facts: { disk: { databaseBytes: 20_000_000, freeBytes: 1_000_000 } } };
    const planned = planAndFormat(buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, { m2: full }) }));
    expect(getPlannedRefusalCodes(planned)).toEqual(['disk-low']);
    expect(getNextStep(planned)).toContain('Free up disk space');
    expect(getNextStep(planned)).not.toContain('Nothing to do');
  });

  test('gets "Nothing to do" if nothing else is wrong', () => {
    const planned = planAndFormat(buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }));
    expect(getPlannedRefusalCodes(planned)).toEqual(['in-step']);
    expect(getNextStep(planned)).toContain('Nothing to do');
  });
});

test.each<[string, Reachability]>([
  ['host-key-changed', { kind: 'host-key-refused', reason: 'changed', text: 'x' }],
  ['auth-failed', { kind: 'auth-failed', text: 'x' }],
  ['sudo-refused', { kind: 'sudo-refused', text: 'x' }],
  ['member-unreachable', { kind: 'timed-out', text: 'x' }],
  ['member-unreachable', { kind: 'garbled', text: 'x' }],
])('refuses with %s when a member cannot be probed for that reason', (code, reach) => {
  const planned = planAndFormat(downgradedAll({ m2: { reach } }));
  expect(getPlannedRefusalCodes(planned)[0]).toBe(code);
  expect(getNextStep(planned)).not.toBe('');
});

test('reports two reasons when two members are unreachable for different reasons', () => {
  const planned = planAndFormat(
    downgradedAll({
      m2: { reach: { kind: 'sudo-refused', text: 'x' } },
      m3: { reach: { kind: 'unreachable', text: 'x' } },
    }),
  );
  expect(getPlannedRefusalCodes(planned)).toEqual(expect.arrayContaining(['sudo-refused', 'member-unreachable']));
});

test('does not suggest a recovery that would be refused because a member is missing from the configuration', () => {
  const complete = downgradedAll();
  const missing = {
    ...complete,
    configured: complete.configured.slice(0, 2),
    members: complete.members.slice(0, 2),
  };
  const triage = diagnose(missing, RELEASES);
  const { findings } = triage;
  expect(findings.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['stale-counter', 'inventory-mismatch']));
  for (const finding of findings)
    expect(findLastCommand(findNextStep(triage.remediation, finding))?.name).not.toBe('recover');
  const commands = [...commandsAfterStatus('lab', triage), ...commandsAfterExplanation('lab', triage)];
  expect(commands.join()).not.toContain('recover');
});

test.each([
  [{ m1: { build: '5.21.3', daemon: 'waiting' } }, 'm1 is waiting'],
  [{ m1: { build: '5.21.3', daemon: 'waiting' }, m2: { build: '5.21.3', daemon: 'waiting' } }, 'm1 and m2 are waiting'],
] as const)('uses singular or plural to match the number of waiting members', (overrides, expected) => {
  const observation = buildObservation({
    members: threeMemberSpecs({ build: '5.21.2', daemon: 'crash-looping' }, overrides),
    rows: 402,
  });
  const planned = planAndFormat(observation, { strategy: 'patch-in-place' });
  expect(JSON.stringify(planned)).toContain(expected);
});
