/**
 * Turns a cluster observation into findings. The diagnosis is pure and claims nothing that the facts do not support.
 * Each group of rules has its own file in this folder. This module runs them, sorts their findings, and reports
 * `in-step` (healthy) if there are none.
 */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { type Finding, sortFindings } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { resolveRemediations } from '../planner/resolve-remediation.ts';
import { snapChangeRules } from './changes.ts';
import { contradictionRules } from './contradictions.ts';
import { daemonRules } from './daemon.ts';
import { deadRowRules } from './dead-row.ts';
import { lockRules } from './held.ts';
import { hostRules } from './host.ts';
import { incompleteRules } from './incomplete.ts';
import { inventoryRules } from './inventory.ts';
import { latentSkewRules } from './latent.ts';
import { leftoverRules } from './leftovers.ts';
import { membershipRules } from './membership.ts';
import { mixedVersionRules } from './mixed.ts';
import { quorumRules } from './quorum.ts';
import { connectivityRules } from './reach.ts';
import { schemaRules } from './schema.ts';
import { findCurrentFatal, type MemberContext, type DiagnosisContext, buildDiagnosisContext } from './situation.ts';
import { snapRules } from './snap.ts';
import { staleCountRules } from './stale.ts';
import { memberNames } from './text.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';
import { checkUnexplainedOffline } from './unexplained.ts';
import { reportHealthy, markOtherwiseHealthy } from './in-step.ts';
import { isSkewFailure } from './log.ts';

export type { Diagnosis } from './types.ts';

type Rule = (context: DiagnosisContext) => readonly Finding[];

const RULES: readonly Rule[] = [
  staleCountRules,
  mixedVersionRules,
  latentSkewRules,
  schemaRules,
  deadRowRules,
  inventoryRules,
  membershipRules,
  connectivityRules,
  quorumRules,
  contradictionRules,
  daemonRules,
  leftoverRules,
  lockRules,
  snapChangeRules,
  snapRules,
  hostRules,
  incompleteRules,
];

/** Diagnoses a cluster. Deterministic, and never throws. */
export function diagnose(observation: ClusterObservation, releases: ReleaseTable): Diagnosis {
  const context = buildDiagnosisContext(observation, releases);
  const ruleFindings = RULES.flatMap((rule) => rule(context));
  const all = [...ruleFindings, ...checkUnexplainedOffline(context, getExplainedMembers(context, ruleFindings))];
  const diagnosis = {
    findings: sortFindings(all.length === 0 ? [reportHealthy(context)] : all),
    rows: context.rows,
    members: context.members.map(toAssessment),
  };
  const withRemediations = resolveRemediations({ observation, diagnosis, releases });
  return { ...diagnosis, findings: markOtherwiseHealthy(withRemediations) };
}

/**
 * Returns the members whose state is explained by a finding. A root-cause finding explains its own members, plus the
 * members in its `covers` list that are blocked by version skew. Any other finding explains only the members in its
 * `covers` list.
 */
function getExplainedMembers(context: DiagnosisContext, ruleFindings: readonly Finding[]): ReadonlySet<string> {
  const blockedBySkew = memberNames(
    context.reached.filter((node) => node.phase === 'waiting' || isSkewFailure(findCurrentFatal(node))),
  );
  return new Set(
    ruleFindings.flatMap(({ kind, members, covers = [] }) =>
      getFindingTraits(kind).role !== 'story'
        ? covers
        : [...members, ...covers.filter((one) => blockedBySkew.includes(one))],
    ),
  );
}

function toAssessment(node: MemberContext): MemberAssessment {
  const { observation: _, ...assessment } = node;
  return assessment;
}
