/** Tests what the cluster certificate's dates mean on each release, with and without ACME. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../src/advice/triage.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { hasRootCause } from '../../src/domain/diagnosis/shared/rule-helpers.ts';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import { findRequest } from '../../src/domain/remediation/remediation-step.ts';
import { DAY_MS, HOUR_MS } from '../../src/domain/time/units.ts';
import { formatPlan } from '../../src/messages/plans/index.ts';
import { planOperation } from '../../src/planner/plan-operation.ts';
import type { PlannerResult } from '../../src/planner/planner-result.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { buildMaintenance } from '../support/observation/maintenance.ts';
import { RELEASES } from '../support/observation/releases.ts';

const CASE = new URL('../tools/cases/incidents/acme-certificate-on-day-65-of-90.json', import.meta.url);

interface Setup {
  readonly lifetimeMs?: number;
  readonly leftMs?: number;
  readonly version?: string;
  readonly hasAcme?: boolean;
  /** Changes the facts of m3. */
  readonly change?: (facts: MemberFacts) => void;
}

/** Three online Incus members. By default, their certificate expired an hour ago. */
function observe(setup: Setup): ClusterObservation {
  const { lifetimeMs = 90 * DAY_MS, leftMs = -HOUR_MS, version = '7.0.0', hasAcme = false, change } = setup;
  const { observation } = JSON.parse(readFileSync(CASE, 'utf8'));
  const notAfter = observation.endedAt + leftMs;
  for (const { facts } of observation.members) {
    facts.certificates.cluster = { notBefore: notAfter - lifetimeMs, notAfter };
    facts.api.version = version;
    facts.package.version = `1:${version}-debian13-202605050102`;
    if (!hasAcme) delete facts.api.acmeDomain;
  }
  change?.(observation.members[2].facts);
  return observation;
}

function listFindings(setup: Setup): readonly string[] {
  return diagnose(observe(setup), RELEASES).findings.map(({ kind, members }) => `${kind} ${members.join()}`.trim());
}

function plan(setup: Setup, name: 'restart' | 'renew-certificate', ...members: readonly string[]): PlannerResult {
  const request = { name, members: members.map(requireMemberName), options: {} };
  return planOperation(aPlanInput(observe(setup), { maintenance: buildMaintenance() }), request);
}

function listRefusals(result: PlannerResult): readonly string[] {
  return result.kind === 'plan' ? [] : result.reasons.map(({ says }) => says.of);
}

describe('the warning with ACME', () => {
  test.each([
    ['90 days, before the renewal of a new Incus', 90 * DAY_MS, 19 * DAY_MS, false],
    ['90 days, three days after it', 90 * DAY_MS, 14.9 * DAY_MS, true],
    ['a year, before the next daily check', 365 * DAY_MS, 29 * DAY_MS, false],
    ['a year, after it', 365 * DAY_MS, 27 * DAY_MS, true],
    ['a day, before the next hourly check', DAY_MS, 3.8 * HOUR_MS, false],
    ['a day, after it', DAY_MS, 2 * HOUR_MS, true],
  ])('for a lifetime of %s', (_, lifetimeMs, leftMs, isOverdue) => {
    const expected = isOverdue ? 'certificate-expiring m1,m2,m3' : 'in-step m1,m2,m3';
    expect(listFindings({ lifetimeMs, leftMs, hasAcme: true })[0]).toBe(expected);
  });

  test('points to the renewal and offers no run', () => {
    const [step] = diagnose(observe({ leftMs: DAY_MS, hasAcme: true }), RELEASES).remediation;
    expect(step.action).toBe('investigate');
    expect(findRequest(step)).toBeNull();
  });

  test('does not delay the warning of a cluster without ACME, or hide the expiry of a very short certificate', () => {
    expect(listFindings({ leftMs: 29 * DAY_MS })[0]).toBe('certificate-expiring m1,m2,m3');
    expect(listFindings({ lifetimeMs: HOUR_MS, leftMs: -60_000, hasAcme: true })).toEqual(['certificate-expired']);
  });
});

describe('an expired cluster certificate', () => {
  test.each(['6.0.6', '6.17', '7.0.0'])('affects only clients on Incus %s', (version) => {
    expect(listFindings({ version })).toEqual(['certificate-expired']);
    expect(hasRootCause(diagnose(observe({ version }), RELEASES).findings)).toBe(false);
    expect(listRefusals(plan({ version }, 'restart', 'm2'))).toEqual([]);
    expect(requirePlan(plan({ version }, 'renew-certificate')).operation.details).toMatchObject({
      method: 'api',
      outage: 'none',
    });
  });

  test.each<[string, Setup]>([
    ['Incus 6.0.5', { version: '6.0.5' }],
    ['Incus 6.16', { version: '6.16' }],
    ['a member that still runs an older daemon', { change: ({ api }) => Object.assign(api, { version: '6.16' }) }],
    ['a member with an older package', { change: (facts) => Object.assign(facts.package, { version: '6.16-1' }) }],
  ])('affects the members with %s', (_, setup) => {
    expect(listFindings(setup)).toContain('certificate-expired m1,m2,m3');
    expect(listRefusals(plan(setup, 'restart', 'm2'))).toContain('restart-certificate-expired');
  });

  test('does not excuse an expired server certificate', () => {
    const change = ({ certificates }: MemberFacts) => Object.assign(certificates, { server: certificates.cluster });
    expect(listFindings({ change })).toContain('certificate-expired m3');
    expect(listRefusals(plan({ change }, 'restart', 'm2'))).toContain('restart-certificate-expired');
  });

  test('is left to ACME where that can still renew it', () => {
    expect(listRefusals(plan({ hasAcme: true }, 'renew-certificate'))).toEqual(['certificate-acme']);
  });

  test('is replaced on an older release, and the card mentions ACME only if it is set', () => {
    const listWarnings = (hasAcme: boolean) =>
      formatPlan(requirePlan(plan({ version: '6.0.5', hasAcme }, 'renew-certificate'))).warnings.join(' ');
    expect(listWarnings(true)).toMatch(/incus\.example\.net.*ACME/);
    expect(listWarnings(false)).not.toMatch(/acme/i);
  });
});
