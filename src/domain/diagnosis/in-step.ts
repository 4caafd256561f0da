/** What is said when no rule has found anything wrong. */
import { type Finding, findingOf } from '../finding/finding.ts';
import { commandTo } from '../finding/remediation.ts';
import type { Situation } from './situation.ts';
import { binaryEvidence, buildOf, namesOf, rowEvidence } from './text.ts';
import { askCommand } from './target.ts';

export function inStep(situation: Situation): Finding {
  const [first] = situation.members;
  if (first === undefined) return nobodyConfigured(situation);
  return findingOf(
    // No rule had anything to say: whatever the first one has, the others have too.
    { kind: 'in-step', members: namesOf(situation.members), says: { runs: buildOf(first) } },
    {
      severity: 'info',
      evidence: [...situation.members.map(binaryEvidence), ...rowEvidence(situation)],
      command: askCommand(situation),
    },
  );
}

/** Not reachable through a checked configuration; still an answer. */
function nobodyConfigured(situation: Situation): Finding {
  return findingOf(
    { kind: 'probe-incomplete', members: [], says: { of: 'nobody' } },
    { severity: 'warning', evidence: [], command: commandTo('status', situation.cluster) },
  );
}

/** The card of a healthy cluster says so in every title. */
export function besidesInStep(findings: readonly Finding[]): readonly Finding[] {
  if (findings.some(({ kind, severity }) => severity !== 'info' || kind === 'in-step')) return findings;
  return findings.map((finding) => ({ ...finding, besides: 'in-step' }));
}
