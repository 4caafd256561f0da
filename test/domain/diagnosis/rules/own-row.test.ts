/** Tests the detection of a member whose cluster address is in no row of the nodes table. */
import { describe, expect, test } from 'vitest';
import type { MemberFacts } from '../../../../src/domain/observation/observation.ts';
import { requireSingleFinding, summarizeSpecFindings } from '../../../support/decisions/diagnosis.ts';
import type { ObservationSpec } from '../../../support/observation/observation-spec.ts';
import { logLine, threeMemberSpecs } from '../../../support/observation/observation.ts';

describe('own-row-missing', () => {
  const MISMATCH = logLine('address_mismatch', 'fatal_refuse', 'updated 0 rows instead of 1');

  test('is reported for one or several members, with the address and the log line', () => {
    const members = threeMemberSpecs(
      {},
      { m2: { daemon: 'crash-looping', facts: { log: [MISMATCH], clusterAddress: '10.9.9.9' } } },
    );
    const finding = requireSingleFinding({ members }, 'own-row-missing');
    expect(finding.title).toContain('m2 cannot find its own row');
    expect(finding.evidence.map(({ text }) => text)).toEqual([
      'local cluster address 10.9.9.9',
      'updated 0 rows instead of 1',
    ]);
    const two = threeMemberSpecs({ facts: { clusterAddress: null } }, { m1: {} });
    const readdressed = two.map((one, index) =>
      index === 0 ? one : { ...one, facts: { clusterAddress: `10.9.9.${index}`, raft: null } },
    );
    expect(requireSingleFinding({ members: readdressed }, 'own-row-missing').title).toContain(
      'm2 and m3 cannot find their own rows',
    );
  });

  test('omits an unknown address and unrelated log lines from the evidence', () => {
    const evidenceTexts = (facts: Partial<MemberFacts>): readonly string[] =>
      requireSingleFinding(
        { members: threeMemberSpecs({}, { m2: { daemon: 'crash-looping', facts } }) },
        'own-row-missing',
      ).evidence.map(({ text }) => text);
    expect(evidenceTexts({ log: [MISMATCH], clusterAddress: null })).toEqual(['updated 0 rows instead of 1']);
    const behind = logLine('behind_fatal', 'fatal', 'version is behind');
    expect(evidenceTexts({ log: [behind], clusterAddress: '10.9.9.9', raft: null })).toEqual([
      'local cluster address 10.9.9.9',
    ]);
  });

  test.each<readonly [string, Partial<MemberFacts>, Partial<ObservationSpec>]>([
    ['the address is unknown', { clusterAddress: null }, {}],
    ['the nodes table comes from a dump on disk', { clusterAddress: '10.9.9.9' }, { source: 'disk' }],
    ['the nodes table could not be read', { clusterAddress: '10.9.9.9' }, { rows: null }],
    ['the server is not clustered', { clusterAddress: '10.9.9.9', clustered: false }, {}],
    ['the member is online despite an old log line', { log: [MISMATCH] }, {}],
  ])('is not reported when %s', (_, facts, spec) => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, { m2: { facts } }), ...spec }).join()).not.toContain(
      'own-row-missing',
    );
  });
});
