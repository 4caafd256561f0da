/** What a maintainer asks about an unknown failure: what changed before it, and how the working members differ. */
import { getMemberTime } from '../../cluster/freshness.ts';
import { servesDatabase } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import type { BuildDifference, FailureLine } from '../../finding/shared-params.ts';
import { DAY_MS } from '../../time/units.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { findLastRefresh } from './snap-state.ts';

type Change = NonNullable<FailureLine['changed']>;

export function findCircumstances(
  context: DiagnosisContext,
  node: ReachableMember,
): Pick<FailureLine, 'changed' | 'differs'> {
  const changed = findLastChange(node);
  const differs = findBuildDifference(context, node);
  const isAlone =
    changed?.what !== 'boot' &&
    differs !== null &&
    context.reached.every(
      (one) => one.member === node.member || (one.version !== null && one.version !== node.version),
    );
  return { ...(changed !== null && { changed: { ...changed, isAlone } }), ...(differs !== null && { differs }) };
}

/** A boot comes last, because it is usually only the occasion on which an earlier change takes effect. */
function findLastChange({ facts, observation }: ReachableMember): Omit<Change, 'isAlone'> | null {
  const now = getMemberTime(observation);
  const refresh = findLastRefresh(facts);
  const changes: readonly Omit<Change, 'isAlone'>[] = [
    { what: 'refresh', agoMs: now - (refresh?.ended ?? refresh?.begun ?? -Infinity) },
    { what: 'package', agoMs: now - (facts.installedAt ?? -Infinity) },
    { what: 'boot', agoMs: facts.uptimeMs ?? Infinity },
  ];
  return changes.find(({ agoMs }) => agoMs < DAY_MS) ?? null;
}

/** Null if a working member has the same build, or if none works. Revisions differ between architectures. */
export function findBuildDifference(context: DiagnosisContext, node: ReachableMember): BuildDifference | null {
  const working = context.reached.filter(
    (one) => one.member !== node.member && one.row !== null && servesDatabase(one),
  );
  const isSame = ({ version, revision, architecture }: ReachableMember): boolean =>
    version === node.version && (revision === node.revision || architecture !== node.architecture);
  const [first] = working;
  if (first?.version == null || node.version === null || working.some(isSame)) return null;
  const members = memberNames(working.filter(({ version }) => version === first.version));
  return { own: describeBuild(node), working: describeBuild(first), members };
}

function describeBuild({ version, revision }: ReachableMember): string {
  return toSingleLine(revision === null ? `${version}` : `${version} (revision ${revision})`);
}
