/** Tests the fallback findings for members that are down and that no other diagnosis rule explains. */
import { describe, expect, test } from 'vitest';
import { buildDiagnosisContext } from '../../../src/domain/diagnosis/diagnosis-context.ts';
import { checkUnexplainedOffline } from '../../../src/domain/diagnosis/unexplained.ts';
import { withOwnStep } from '../../support/decisions/diagnosis.ts';
import type { ObservationSpec } from '../../support/observation/observation-spec.ts';
import { logLine, buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';

function unexplained(spec: ObservationSpec, ...named: readonly string[]) {
  const findings = checkUnexplainedOffline(buildDiagnosisContext(buildObservation(spec), RELEASES), new Set(named));
  return findings.map((finding) => withOwnStep(finding, buildObservation(spec)));
}

function titles(spec: ObservationSpec, ...named: readonly string[]): readonly string[] {
  return unexplained(spec, ...named).map(({ severity, kind, title }) => `${severity} ${kind}: ${title}`);
}

describe('member that is down without an explanation', () => {
  test('is reported unless another rule names it, it is online or it has no LXD', () => {
    const members = threeMemberSpecs({ daemon: 'stopped' }, { m1: { daemon: 'serving' } });
    const prefix = 'warning probe-incomplete: The state of LXD on';
    expect(titles({ members, source: 'live' })).toEqual([`${prefix} m2 and m3 is unknown`]);
    expect(titles({ members, source: 'live' }, 'm2')).toEqual([`${prefix} m3 is unknown`]);
    expect(titles({ members, source: 'live' }, 'm2', 'm3')).toEqual([]);
    const absent = threeMemberSpecs({ daemon: 'stopped', facts: { install: 'absent' } });
    expect(titles({ members: absent })).toEqual([]);
    const waiting = threeMemberSpecs({ daemon: 'waiting', facts: { install: 'absent' } });
    expect(titles({ members: waiting })).toEqual([]);
  });

  test('is reported as unclear if stopped or in an unknown state, unless LXD is not a snap', () => {
    const unresponsive = { daemon: 'waiting', facts: { ready: 'no-answer', log: [] } } as const;
    expect(
      unexplained({ members: threeMemberSpecs({}, { m2: { daemon: 'stopped' }, m3: unresponsive }) }),
    ).toMatchObject([
      {
        kind: 'probe-incomplete',
        members: ['m2', 'm3'],
        title: 'The state of LXD on m2 and m3 is unknown',
        cause: expect.stringContaining('m2 and m3 responded'),
        next: expect.stringMatching(/^Wait a minute\. If this has lasted for over 10 min, .*status prod$/),
      },
    ]);
    const notASnap = { ...unresponsive, facts: { ...unresponsive.facts, install: 'not-a-snap' } } as const;
    expect(titles({ members: threeMemberSpecs({}, { m3: notASnap }) })).toEqual([]);
  });

  test('is reported as failing with "version is behind" when the other members\' versions are unknown', () => {
    const members = threeMemberSpecs({ daemon: 'crash-looping' }, { m1: { daemon: 'serving' } });
    expect(titles({ members })).toEqual([
      expect.stringContaining('warning probe-incomplete: m2 and m3 fail the version check at startup'),
    ]);
    expect(titles({ members }, 'm3')[0]).toContain('m2 fails the version check');
    expect(titles({ members: threeMemberSpecs({ daemon: 'crash-looping' }) })[0]).toMatch(/^critical /);
  });

  test('is reported separately depending on whether its log gives a cause', () => {
    const members = threeMemberSpecs(
      { daemon: 'crash-looping' },
      { m1: { daemon: 'serving' }, m3: { daemon: 'crash-looping', facts: { log: [] } } },
    );
    expect(titles({ members })).toEqual([
      expect.stringContaining('warning probe-incomplete: m2 fails the version check at startup'),
      expect.stringMatching(/^warning crash-loop-other-cause: .* on m3: cause unknown/),
    ]);
    const both = threeMemberSpecs(
      { daemon: 'crash-looping', facts: { log: [] } },
      { m1: { daemon: 'serving', facts: {} } },
    );
    expect(titles({ members: both })).toEqual([
      expect.stringMatching(/^warning crash-loop-other-cause: .* on m2 and m3: cause unknown/),
    ]);
  });

  test('is reported as not ready yet or as searching for a leader', () => {
    const cause = (...patterns: readonly (string | null)[]): string => {
      const specs = patterns.map((pattern, index) => {
        const log = pattern === null ? [] : [logLine(pattern, 'blocked', 'x')];
        return { name: `m${index + 1}`, daemon: 'waiting', facts: { log } } as const;
      });
      return unexplained({ members: specs })[0]?.cause ?? '';
    };
    expect(cause(null)).toMatch(/on m1 is running .*just started/);
    expect(cause('ahead_wait_old')).toContain('just started');
    expect(cause('no_leader')).toMatch(/on m1 is running .*database leader/);
    expect(cause(null, 'no_leader')).toMatch(/on m1 and m2 .*database leader/);
  });

  test('includes the unit state and the log as evidence', () => {
    const members = threeMemberSpecs({}, { m2: { daemon: 'crash-looping' } });
    const [finding] = unexplained({ members });
    expect(finding?.evidence.map(({ source }) => source)).toEqual(['log', 'snap']);
  });
});
