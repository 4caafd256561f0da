import { describe, expect, test } from 'vitest';
import { STRATEGIES } from '../../src/domain/common/strategy-names.ts';
import { diagnoseWithText } from '../support/decisions/diagnosis.ts';
import { getPlannedRefusalCodes, downgradedAll, planAndFormat } from '../support/decisions/planning.ts';

const OTHER_CERTIFICATE = { facts: { clusterCertificate: 'bad'.padEnd(64, '0') } };

describe('a different cluster certificate', () => {
  test.each(STRATEGIES)('on one member blocks %s even if names and addresses match', (strategy) => {
    const planned = planAndFormat(downgradedAll({ m2: OTHER_CERTIFICATE }), { strategy });
    expect(planned.kind).toBe('refusal');
    if (strategy === 'patch-in-place' || strategy === 'stop-patch-start')
      expect(getPlannedRefusalCodes(planned)).toContain('inventory-mismatch');
  });

  test('is reported with its member, and an unreadable certificate is not a mismatch', () => {
    const finding = diagnoseWithText(downgradedAll({ m2: OTHER_CERTIFICATE })).findings.find(
      ({ kind }) => kind === 'certificate-mismatch',
    );
    expect(finding?.members).toEqual(['m2']);
    expect(finding?.title).toContain('m2 has a different cluster certificate');
    const unread = { facts: { clusterCertificate: null } };
    expect(getPlannedRefusalCodes(planAndFormat(downgradedAll({ m2: unread })))).toEqual([]);
  });
});
