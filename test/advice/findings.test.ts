/** Messages about findings that no golden file covers. */
import { expect, test } from 'vitest';
import { createFinding, type Severity } from '../../src/domain/finding/finding.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { buildNextCommand } from '../../src/domain/remediation/next-command.ts';
import { summarizeFindings } from '../../src/engine/completion/remaining-findings.ts';
import { explainCrash } from '../../src/advice/shared/startup-errors.ts';
import { formatRunEvents } from '../../src/messages/runs/run.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

test('the most severe findings are listed and the rest are counted', () => {
  const buildFinding = (name: string, severity: Severity) =>
    createFinding(
      { kind: 'lxd-missing', members: [requireMemberName(name)], says: {} },
      { severity, evidence: [], command: buildNextCommand('status') },
    );
  const critical = ['m1', 'm2', 'm3', 'm4', 'm5'].map((name) => buildFinding(name, 'critical'));
  expect(formatRunEvents([summarizeFindings([...critical, buildFinding('m6', 'info')], SNAP_LXD)], SNAP_LXD)).toMatch(
    / 5 problems\. [^.]* m1 \(critical\)\. [^.]* m2 \(critical\)\. [^.]* m3 \(critical\)\.$/,
  );
  expect(formatRunEvents([summarizeFindings([buildFinding('m6', 'info')], SNAP_LXD)], SNAP_LXD)).toContain(
    'no problems',
  );
});

test('a crash names its stack frame only if the log has one', () => {
  expect(explainCrash('main.startDaemon', 1)).toMatch(/^the daemon crashes in \S*main\.startDaemon/);
  expect(explainCrash(null, 1)).toMatch(/^the daemon crashes\. /);
});
