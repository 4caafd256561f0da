/**
 * Rules for leftovers on a member that change what its next start does: patch files, recovery tarballs, an `lxd.debug`
 * binary and an artificially raised API extension count.
 */
import type { Evidence, Finding } from '../../finding/finding.ts';
import type { LogFact } from '../../observation/observation.ts';
import { isRecentLine, findNewestLine } from '../facts/log-analysis.ts';
import type { ReachableMember, DiagnosisContext } from '../diagnosis-context.ts';
import { snapEvidence, reportIfAny, lineEvidence } from '../rule-helpers.ts';
import { hasUnknownPatch } from '../../cluster/start-patch.ts';
import { getMemberTime } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';

export function leftoverRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkPatchFiles(context),
    ...checkRecoveryTarballs(context),
    ...checkDebugBinary(context),
    ...checkExtensionBump(context),
  ];
}

function checkPatchFiles(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => hasUnknownPatch(node.facts) && !hasClusterEditPatch(node));
  return reportIfAny(affected, {
    kind: 'patch-left-over',
    says: {},
    severity: 'warning',
    evidence: affected.flatMap(patchEvidence),
  });
}

/**
 * Recognizes the patch file written by `lxd cluster edit`, which updates the addresses in the nodes table at the next
 * start.
 */
function hasClusterEditPatch({ facts }: ReachableMember): boolean {
  return (
    /^\s*UPDATE nodes SET address\s*=/i.test(facts.leftovers?.patchGlobal ?? '') && facts.leftovers?.patchLocal !== true
  );
}

function patchEvidence(node: ReachableMember): readonly Evidence[] {
  const { leftovers } = node.facts;
  if (leftovers === null) return [];
  return [
    ...(leftovers.patchGlobal === null
      ? []
      : [snapEvidence(node, { shows: 'patch-file', text: leftovers.patchGlobal })]),
    ...(leftovers.patchLocal ? [snapEvidence(node, { shows: 'file', name: 'patch.local.sql' })] : []),
  ];
}

function checkRecoveryTarballs(context: DiagnosisContext): readonly Finding[] {
  const hasTarball = (node: ReachableMember): boolean => node.facts.leftovers?.recoveryTarball === true;
  const findTarballLine = (node: ReachableMember): LogFact | null => {
    const line = node.phase === 'serving' ? null : findNewestLine(node.facts, ['recovery_tarball']);
    return line !== null && isRecentLine(line, getMemberTime(node.observation)) ? line : null;
  };
  const affected = context.reached.filter(
    (node) => hasTarball(node) || findTarballLine(node) !== null || hasClusterEditPatch(node),
  );
  return reportIfAny(affected, {
    kind: 'recovery-tarball',
    says: {
      edited: memberNames(affected.filter(hasClusterEditPatch)),
      isIdle: context.reached.every(({ phase }) => phase === 'stopped'),
    },
    severity: 'warning',
    evidence: affected.flatMap((node) => [
      ...(hasTarball(node) ? [snapEvidence(node, { shows: 'file', name: 'lxd_recovery_db.tar.gz' })] : []),
      ...(hasClusterEditPatch(node) ? patchEvidence(node) : []),
      ...lineEvidence(node, findTarballLine(node)),
    ]),
  });
}

function checkDebugBinary(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => node.facts.leftovers?.lxdDebug === true);
  return reportIfAny(affected, {
    kind: 'lxd-debug',
    says: {},
    severity: 'warning',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'lxd-debug', exe: node.facts.process?.exe ?? null })),
  });
}

function checkExtensionBump(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => (node.facts.extensionBump ?? 0) !== 0);
  return reportIfAny(affected, {
    kind: 'extension-bump-env',
    says: {},
    severity: 'warning',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'bump', count: node.facts.extensionBump ?? 0 })),
  });
}
