/** Sentences about findings that no situation of the goldens shows. */
import { expect, test } from 'vitest';
import { createFinding, type Severity } from '../../src/domain/finding/finding.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { buildNextCommand } from '../../src/domain/finding/remediation.ts';
import { summarizeFindings } from '../../src/engine/completion/remaining-findings.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';

test('findings are told, the worst first and the rest counted', () => {
  const found = (name: string, severity: Severity) =>
    createFinding(
      { kind: 'lxd-missing', members: [requireMemberName(name)], says: {} },
      { severity, evidence: [], command: buildNextCommand('status') },
    );
  const grave = ['m1', 'm2', 'm3', 'm4', 'm5'].map((name) => found(name, 'critical'));
  expect(formatRunEvents([summarizeFindings([...grave, found('m6', 'info')])])).toBe(
    'Found on the cluster now: LXD is not installed on m1 (critical); LXD is not installed on m2 (critical); ' +
      'LXD is not installed on m3 (critical); and 2 more.',
  );
  expect(formatRunEvents([summarizeFindings([found('m6', 'info')])])).toBe(
    'A look finds no trouble on the cluster now.',
  );
});
