/** Rules for what the probe reports about itself: the user it ran as, and the version of `lockstep-member`. */
import type { Evidence, Finding } from '../../finding/finding.ts';
import type { EvidenceParams } from '../../finding/evidence.ts';
import type { ProgramFacts } from '../../observation/observation.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { isReady } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { isUnprivileged } from '../../cluster/host-state.ts';
import { reportIfAny, hostEvidence } from '../rule-helpers.ts';

export function programRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkRoot(context), ...checkOutdated(context)];
}

/** The code hash of the program of Lockstep 0.3.0, whose TLS test sends a daemon into an endless loop. */
const HARMFUL_PROGRAM = 'a205fcd61cac3ea0c80edcad14686dec8f4b25539755e12a64a451b13414d38b';

export function hasHarmfulProbe(program: ProgramFacts | undefined): boolean {
  return program?.code === HARMFUL_PROGRAM;
}

function checkRoot(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(isUnprivileged);
  const isInstalled = affected.every(({ facts }) => facts.program?.groups !== null);
  return reportIfAny(affected, {
    kind: 'not-root',
    says: { cluster: context.cluster, isInstalled },
    // Without root, the nodes table may be unreadable although the cluster works.
    severity: context.members.some(isReady) ? 'warning' : 'critical',
    evidence: programEvidence(affected, ({ uid }) => ({ shows: 'uid', uid })),
  });
}

/** An outdated program still answers the probe. See the trait `blocksRuns`. */
function checkOutdated(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts }) => facts.program?.isCurrent === false);
  const unusable = memberNames(affected.filter(({ facts }) => facts.program?.older === undefined));
  const harmful = memberNames(affected.filter(({ facts }) => hasHarmfulProbe(facts.program)));
  return reportIfAny(affected, {
    kind: 'program-outdated',
    says: { cluster: context.cluster, unusable, ...(harmful.length === 0 ? {} : { harmful }) },
    severity: 'info',
    evidence: programEvidence(affected, ({ code }) => ({ shows: 'program', code })),
  });
}

function programEvidence(
  members: readonly ReachableMember[],
  toParams: (program: ProgramFacts) => EvidenceParams,
): readonly Evidence[] {
  return members.flatMap((node) => (node.facts.program ? hostEvidence(node, toParams(node.facts.program)) : []));
}
