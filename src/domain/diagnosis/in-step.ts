/** Builds the `in-step` (healthy) finding, which is used when no rule has produced a finding. */
import { type Finding, createFinding } from '../finding/finding.ts';
import { buildNextCommand } from '../finding/remediation.ts';
import type { DiagnosisContext } from './situation.ts';
import { binaryEvidence, getInstalledBuild, memberNames, rowEvidence } from './text.ts';
import { suggestCheckCommand } from './target.ts';

export function reportHealthy(context: DiagnosisContext): Finding {
  const [first] = context.members;
  if (first === undefined) return reportNoMembers(context);
  return createFinding(
    // No rule found a difference, so the first member's build represents all members.
    { kind: 'in-step', members: memberNames(context.members), says: { runs: getInstalledBuild(first) } },
    {
      severity: 'info',
      evidence: [...context.members.map(binaryEvidence), ...rowEvidence(context)],
      command: suggestCheckCommand(context),
    },
  );
}

/**
 * Handles a cluster without members. A validated configuration cannot produce one, but the diagnosis must always return
 * a finding.
 */
function reportNoMembers(context: DiagnosisContext): Finding {
  return createFinding(
    { kind: 'probe-incomplete', members: [], says: { of: 'nobody' } },
    { severity: 'warning', evidence: [], command: buildNextCommand('status', context.cluster) },
  );
}

/** If all findings are informational, marks them so that each title also states that the cluster is healthy. */
export function markOtherwiseHealthy(findings: readonly Finding[]): readonly Finding[] {
  if (findings.some(({ kind, severity }) => severity !== 'info' || kind === 'in-step')) return findings;
  return findings.map((finding) => ({ ...finding, besides: 'in-step' }));
}
