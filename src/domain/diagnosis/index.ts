/**
 * From an observation to findings: pure, total, and never more certain than the facts. The rules live beside this file, one group
 * each; this one only gathers, sorts, and says `in-step` when no rule had anything to say.
 */
import { traitsOf } from '../finding/finding-kinds.ts';
import { type Finding, sortFindings } from '../finding/finding.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { withOpenWays } from '../planner/resolve-remediation.ts';
import { changeRules } from './changes.ts';
import { contradictionRules } from './contradictions.ts';
import { daemonRules } from './daemon.ts';
import { deadRowRules } from './dead-row.ts';
import { heldRules } from './held.ts';
import { hostRules } from './host.ts';
import { incompleteRules } from './incomplete.ts';
import { inventoryRules } from './inventory.ts';
import { latentRules } from './latent.ts';
import { leftoverRules } from './leftovers.ts';
import { membershipRules } from './membership.ts';
import { mixedRules } from './mixed.ts';
import { quorumRules } from './quorum.ts';
import { reachRules } from './reach.ts';
import { schemaRules } from './schema.ts';
import { currentFatal, type MemberView, type Situation, situationOf } from './situation.ts';
import { snapRules } from './snap.ts';
import { staleRules } from './stale.ts';
import { namesOf } from './text.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';
import { unexplainedDown } from './unexplained.ts';
import { inStep, besidesInStep } from './in-step.ts';
import { isSkewFailure } from './log.ts';

export type { Diagnosis } from './types.ts';

type Rule = (situation: Situation) => readonly Finding[];

const RULES: readonly Rule[] = [
  staleRules,
  mixedRules,
  latentRules,
  schemaRules,
  deadRowRules,
  inventoryRules,
  membershipRules,
  reachRules,
  quorumRules,
  contradictionRules,
  daemonRules,
  leftoverRules,
  heldRules,
  changeRules,
  snapRules,
  hostRules,
  incompleteRules,
];

/** Never throws; the same observation always gives the same answer. */
export function diagnose(observation: ClusterObservation, releases: ReleaseTable): Diagnosis {
  const situation = situationOf(observation, releases);
  const found = RULES.flatMap((rule) => rule(situation));
  const all = [...found, ...unexplainedDown(situation, explainedBy(situation, found))];
  const diagnosis = {
    findings: sortFindings(all.length === 0 ? [inStep(situation)] : all),
    rows: situation.rows,
    members: situation.members.map(assessmentOf),
  };
  const open = withOpenWays({ observation, diagnosis, releases });
  return { ...diagnosis, findings: besidesInStep(open) };
}

/**
 * Members that some finding accounts for. Whom a story of versions only covers is explained by it where versions hold that member up; what
 * is no story explains nobody but those that it says it covers.
 */
function explainedBy(situation: Situation, found: readonly Finding[]): ReadonlySet<string> {
  const held = namesOf(
    situation.reached.filter((view) => view.phase === 'waiting' || isSkewFailure(currentFatal(view))),
  );
  return new Set(
    found.flatMap(({ kind, members, covers = [] }) =>
      traitsOf(kind).role !== 'story' ? covers : [...members, ...covers.filter((one) => held.includes(one))],
    ),
  );
}

function assessmentOf(view: MemberView): MemberAssessment {
  const { observation: _, ...assessment } = view;
  return assessment;
}
