/**
 * What holds for every observation, also for one that contradicts itself.
 *
 * @module-tag sampled
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkVersionChange } from '../../../src/domain/diagnosis/check-move.ts';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { sortFindings } from '../../../src/domain/finding/finding.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { STRATEGIES } from '../../../src/domain/strategies/index.ts';
import { diagnoseInWords } from '../../support/diagnosing.ts';
import { anySpec } from '../../support/any-observation.ts';
import { livedSpec } from '../../support/lived-observation.ts';
import { observationOf } from '../../support/observation.ts';
import { codesOf, plan } from '../../support/planning.ts';
import { RELEASES } from '../../support/releases.ts';
import { tries } from '../../support/long.ts';

/** Kinds that may name a member that did not answer: about its reach, or about its row in somebody else's table. */
const WITHOUT_ANSWER: ReadonlySet<FindingKind> = new Set([
  'member-unreachable',
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'probe-incomplete',
  'dead-row-blocks',
  'inventory-mismatch',
  'member-evacuated',
  'member-pending',
  'healing-on',
]);

/** Fewer where every change of the domain is judged anew (`npm run mutate`). */
const runs = { numRuns: Number(process.env['LOCKSTEP_PROPERTY_RUNS'] ?? tries(400)) };

function withoutAnswer(observation: ClusterObservation, index: number): ClusterObservation {
  const members = observation.members.map((member, at) =>
    at === index ? { ...member, reach: { kind: 'unreachable' as const, text: 'gone' }, facts: null } : member,
  );
  return { ...observation, members };
}

describe('diagnose, for any observation', () => {
  test('there is at least one finding, in-step only alone, sorted, one per kind and cause', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        const { findings, members } = diagnoseInWords(observation);
        expect(findings.length).toBeGreaterThan(0);
        if (findings.some(({ kind }) => kind === 'in-step')) expect(findings).toHaveLength(1);
        expect(findings).toEqual(sortFindings(findings));
        expect(new Set(findings.map(({ kind, cause }) => `${kind} ${cause}`)).size).toBe(findings.length);
        expect(members.map(({ member }) => member)).toEqual(observation.members.map(({ member }) => member));
      }),
      runs,
    );
  });

  test('texts are there, on one line, and end in a command', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        for (const { title, cause, next, evidence } of diagnoseInWords(observation).findings) {
          expect(title).toMatch(/^\S[^\n]*\S$/);
          expect(cause.length).toBeGreaterThan(40);
          expect(`${title} ${cause} ${next}`).not.toMatch(/undefined|NaN|null|\[object/);
          // `snap start lxd.daemon` only opens the socket, and `snap revert` stops the instances.
          expect(next).not.toMatch(/snap (?:start|revert)/);
          expect(next).toMatch(/(?:: |^)(?:doctor|(?:status|recover|explain|check) prod(?: --\S+(?: \S+)?)?)$/);
          for (const { text } of evidence) expect(text.length).toBeLessThanOrEqual(500);
        }
      }),
      runs,
    );
  });

  test('no way leads to a recovery that is refused, and no refusal back to what was just typed', () => {
    fc.assert(
      fc.property(fc.oneof(anySpec, livedSpec), (spec) => {
        const observation = observationOf(spec);
        for (const { way, next } of diagnoseInWords(observation).findings) {
          if (way.command?.name !== 'recover') continue;
          const { strategy } = way.command.options;
          const named = STRATEGIES.find((one) => one === strategy) ?? null;
          expect(codesOf(plan(observation, { strategy: named })), next).toEqual([]);
        }
        const planned = plan(observation);
        if (planned.kind === 'refusal') expect(planned.refusal.next).not.toMatch(/\/lxd recover prod$/);
      }),
      runs,
    );
  });

  test('beside a plan every critical finding leads to one', () => {
    fc.assert(
      fc.property(livedSpec, (spec) => {
        const observation = observationOf(spec);
        if (plan(observation).kind === 'refusal') return;
        const grave = diagnoseInWords(observation).findings.filter(({ severity }) => severity === 'critical');
        expect(grave.filter(({ way }) => way.command?.name !== 'recover').map(({ title }) => title)).toEqual([]);
      }),
      runs,
    );
  });

  test('members of a finding are configured members in configuration order', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        const order = observation.members.map(({ member }) => member);
        for (const finding of diagnoseInWords(observation).findings) {
          expect(finding.members).toEqual(order.filter((one) => finding.members.includes(one)));
          for (const { member } of finding.evidence) expect(order).toContain(member);
        }
      }),
      runs,
    );
  });

  test('a member that did not answer is named by findings about reach and rows alone', () => {
    fc.assert(
      fc.property(anySpec, fc.nat({ max: 2 }), (spec, index) => {
        const observation = observationOf(spec);
        const seen = withoutAnswer(observation, index);
        const gone = seen.members[index]?.member;
        const claims = diagnoseInWords(seen).findings.filter(
          ({ kind, members }) => !WITHOUT_ANSWER.has(kind) && gone !== undefined && members.includes(gone),
        );
        expect(claims).toEqual([]);
      }),
      runs,
    );
  });

  test('every member that answered and does not serve is named somewhere', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        const { findings, members } = diagnoseInWords(observation);
        const words = findings.map((one) => `${one.title} ${one.cause} ${one.members.join(' ')}`).join(' ');
        for (const one of members) {
          if (one.reachable && one.phase !== 'serving') expect(words).toContain(one.member);
        }
      }),
      runs,
    );
  });

  test('in-step means that every member serves with the count and schema that a live table records', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        const { findings, members, rows } = diagnoseInWords(observation);
        if (findings[0]?.kind !== 'in-step') return;
        expect(rows?.source).toBe('live');
        for (const one of members) {
          expect([one.phase, one.row?.apiExtensions]).toEqual(['serving', one.installed?.extensions]);
        }
      }),
      runs,
    );
  });

  test('a patch story is told only when every member answered, with one count', () => {
    fc.assert(
      fc.property(anySpec, (spec) => {
        const observation = observationOf(spec);
        const { findings, members } = diagnoseInWords(observation);
        if (!findings.some(({ kind }) => kind === 'stale-counter')) return;
        expect(members.every(({ reachable, phase }) => reachable && phase !== 'serving')).toBe(true);
        expect(new Set(members.map(({ installed }) => installed?.extensions)).size).toBe(1);
      }),
      runs,
    );
  });

  test('a check never throws, and is safe only with every member known', () => {
    fc.assert(
      fc.property(anySpec, fc.constantFrom('5.0.1', '5.0.4', '501', '5.21.4', 'x', '6.6'), (spec, to) => {
        const observation = observationOf(spec);
        const diagnosis = diagnoseInWords(observation);
        const answer = checkVersionChange(observation, diagnosis, RELEASES, to);
        if (answer.verdict !== 'safe') {
          expect(answer.order).toEqual([]);
          expect(answer.reasons.length).toBeGreaterThan(0);
          return;
        }
        expect(diagnosis.members.every(({ reachable }) => reachable)).toBe(true);
        expect(answer.order).toEqual(diagnosis.members.map(({ member }) => member));
      }),
      runs,
    );
  });
});
