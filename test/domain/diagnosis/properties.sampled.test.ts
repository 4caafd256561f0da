/** Invariants of the diagnosis that hold for every observation, including self-contradictory ones. */
import { findFirstStepOperation } from '../../../src/advice/shared/first-step.ts';
import { findPerformingCommand } from '../../../src/domain/remediation/remediation-step.ts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { STRATEGIES } from '../../../src/domain/common/strategy-names.ts';
import { checkVersionChange } from '../../../src/domain/diagnosis/version-change/check-version-change.ts';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { sortByCause } from '../../../src/domain/finding/checks.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { arbitraryObservationSpec } from '../../support/observation/arbitrary-observation.ts';
import { diagnoseWithText } from '../../support/decisions/diagnosis.ts';
import { propertyRuns } from '../../support/runner/sampling.ts';
import { buildObservation } from '../../support/observation/observation.ts';
import { getPlannedRefusalCodes, planAndFormat } from '../../support/decisions/planning.ts';
import { realisticObservationSpec } from '../../support/observation/realistic-observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

/**
 * Finding kinds that may name an unreachable member, because they concern connectivity or the member's row as read from
 * another member.
 */
const KINDS_FOR_UNREACHABLE: ReadonlySet<FindingKind> = new Set([
  'member-unreachable',
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'probe-incomplete',
  'dead-row-blocks',
  'row-ahead',
  'stale-entry',
  'inventory-mismatch',
  'member-evacuated',
  'member-pending',
  'healing-on',
]);

const runs = { numRuns: propertyRuns(400) };

function makeUnreachable(observation: ClusterObservation, index: number): ClusterObservation {
  const members = observation.members.map((member, at) =>
    at === index ? { ...member, reach: { kind: 'unreachable' as const, text: 'gone' }, facts: null } : member,
  );
  return { ...observation, members };
}

describe('diagnosis of any observation', () => {
  test('returns at least one finding, sorted and unique by kind and cause, with in-step only on its own', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        const { findings, members } = diagnoseWithText(observation);
        expect(findings.length).toBeGreaterThan(0);
        if (findings.some(({ kind }) => kind === 'in-step')) expect(findings).toHaveLength(1);
        expect(findings).toEqual(sortByCause(findings));
        expect(new Set(findings.map(({ kind, cause }) => `${kind} ${cause}`)).size).toBe(findings.length);
        expect(members.map(({ member }) => member)).toEqual(observation.members.map(({ member }) => member));
      }),
      runs,
    );
  });

  test('produces complete messages with a one-line title and a next step that ends in a command', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        for (const { title, cause, next, evidence } of diagnoseWithText(observation).findings) {
          expect(title).toMatch(/^\S[^\n]*\S$/);
          expect(cause.length).toBeGreaterThan(40);
          expect(`${title} ${cause} ${next}`).not.toMatch(/undefined|NaN|(?<!\/dev\/)null|\[object/);
          // Never suggest these commands: `snap start lxd.daemon` only opens the socket, and `snap revert` stops the
          // instances.
          expect(next).not.toMatch(/snap (?:start|revert)/);
          expect(next).toMatch(
            /(?:: |^)(?:doctor|(?:status|recover|explain|check) prod(?: --\S+(?: \S+)?)?|(?:remove|resync) prod m\d+|renew-certificate prod(?: m\d+)?)$/,
          );
          for (const { text } of evidence) expect(text.length).toBeLessThanOrEqual(500);
        }
      }),
      runs,
    );
  });

  test('never suggests a recovery that would be refused, and no refusal suggests the same command again', () => {
    fc.assert(
      fc.property(fc.oneof(arbitraryObservationSpec, realisticObservationSpec), (spec) => {
        const observation = buildObservation(spec);
        for (const { step, next } of diagnoseWithText(observation).findings) {
          const command = step?.action === 'recover' ? findPerformingCommand(step) : null;
          if (command === null) continue;
          const { strategy } = command.options;
          const named = STRATEGIES.find((one) => one === strategy) ?? null;
          expect(getPlannedRefusalCodes(planAndFormat(observation, { strategy: named })), next).toEqual([]);
        }
        const planned = planAndFormat(observation);
        // Plain `recover` goes on to plan the operation for the first step, if there is one.
        const plansOperation = findFirstStepOperation(diagnoseWithText(observation).remediation) !== null;
        if (planned.kind === 'refusal' && !plansOperation)
          expect(planned.refusal.next).not.toMatch(/\/lxd recover prod$/);
      }),
      runs,
    );
  });

  test('suggests recover in every critical finding when a plan exists', () => {
    fc.assert(
      fc.property(realisticObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        if (planAndFormat(observation).kind === 'refusal') return;
        const criticalFindings = diagnoseWithText(observation).findings.filter(
          ({ severity }) => severity === 'critical',
        );
        expect(
          criticalFindings.filter(({ step }) => step.lockstep.command.name !== 'recover').map(({ title }) => title),
        ).toEqual([]);
      }),
      runs,
    );
  });

  test('lists only configured members in a finding, in configuration order', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        const order = observation.members.map(({ member }) => member);
        for (const finding of diagnoseWithText(observation).findings) {
          expect(finding.members).toEqual(order.filter((one) => finding.members.includes(one)));
          for (const { member } of finding.evidence) expect(order).toContain(member);
        }
      }),
      runs,
    );
  });

  test('names an unreachable member only in findings about connectivity and rows', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, fc.nat({ max: 2 }), (spec, index) => {
        const observation = buildObservation(spec);
        const modified = makeUnreachable(observation, index);
        const unreachableName = modified.members[index]?.member;
        const claims = diagnoseWithText(modified).findings.filter(
          ({ kind, members }) =>
            !KINDS_FOR_UNREACHABLE.has(kind) && unreachableName !== undefined && members.includes(unreachableName),
        );
        expect(claims).toEqual([]);
      }),
      runs,
    );
  });

  test('mentions every reachable member that is not online', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        const { findings, members } = diagnoseWithText(observation);
        const allText = findings.map((one) => `${one.title} ${one.cause} ${one.members.join(' ')}`).join(' ');
        for (const one of members) {
          if (one.reachable && one.phase !== 'serving') expect(allText).toContain(one.member);
        }
      }),
      runs,
    );
  });

  test('reports in-step only if every member is online with the count recorded in the live nodes table', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        const { findings, members, rows } = diagnoseWithText(observation);
        if (findings[0]?.kind !== 'in-step') return;
        expect(rows?.source).toBe('live');
        for (const one of members) {
          expect([one.phase, one.row?.apiExtensions]).toEqual(['serving', one.installed?.extensions]);
        }
      }),
      runs,
    );
  });

  test('reports stale-counter only if all members are reachable, not online and have the same count', () => {
    fc.assert(
      fc.property(arbitraryObservationSpec, (spec) => {
        const observation = buildObservation(spec);
        const { findings, members } = diagnoseWithText(observation);
        if (!findings.some(({ kind }) => kind === 'stale-counter')) return;
        expect(members.every(({ reachable, phase }) => reachable && phase !== 'serving')).toBe(true);
        expect(new Set(members.map(({ installed }) => installed?.extensions)).size).toBe(1);
      }),
      runs,
    );
  });

  test('never throws in a version change check, and rates a change as safe only if all members are reachable', () => {
    fc.assert(
      fc.property(
        arbitraryObservationSpec,
        fc.constantFrom('5.0.1', '5.0.4', '501', '5.21.4', 'x', '6.6'),
        (spec, to) => {
          const observation = buildObservation(spec);
          const diagnosis = diagnoseWithText(observation);
          const result = checkVersionChange(observation, diagnosis, RELEASES, to);
          if (result.verdict !== 'safe') {
            expect(result.order).toEqual([]);
            expect(result.reasons.length).toBeGreaterThan(0);
            return;
          }
          expect(diagnosis.members.every(({ reachable }) => reachable)).toBe(true);
          expect(result.order).toEqual(diagnosis.members.map(({ member }) => member));
        },
      ),
      runs,
    );
  });
});
