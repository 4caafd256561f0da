/**
 * From an observation to findings: pure, total, and never more certain than the facts. The rules live beside this file, one group
 * each; this one only gathers, sorts, and says `in-step` when no rule had anything to say.
 */
import { traitsOf } from '../finding/finding-kinds.ts';
import { type Finding, findingOf, sortFindings } from '../finding/finding.ts';
import type { ClusterObservation } from '../facts/observation.ts';
import type { ReleaseTable } from '../facts/release.ts';
import { withOpenWays } from '../planner/way-past.ts';
import { commandTo } from '../finding/way.ts';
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
import { binaryEvidence, buildOf, namesOf, rowEvidence } from './text.ts';
import { askCommand } from './target.ts';
import type { Diagnosis, MemberAssessment } from './types.ts';
import { unexplainedDown } from './unexplained.ts';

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
    situation.reached.filter((view) => view.phase === 'waiting' || currentFatal(view)?.pattern === 'behind_fatal'),
  );
  return new Set(
    found.flatMap(({ kind, members, covers = [] }) =>
      traitsOf(kind).role !== 'story' ? covers : [...members, ...covers.filter((one) => held.includes(one))],
    ),
  );
}

/** The card of a healthy cluster says so in every title. */
function besidesInStep(findings: readonly Finding[]): readonly Finding[] {
  if (findings.some(({ kind, severity }) => severity !== 'info' || kind === 'in-step')) return findings;
  return findings.map((finding) => ({ ...finding, besides: 'in-step' }));
}

function inStep(situation: Situation): Finding {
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

function assessmentOf(view: MemberView): MemberAssessment {
  const { observation: _, ...assessment } = view;
  return assessment;
}
