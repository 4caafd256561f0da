/**
 * The rules for files and locks that earlier work has left on a member. The files change what the daemon's next start
 * does. This installation's own locks are not reported.
 */
import { getMemberTime } from '../../cluster/freshness.ts';
import { findForeignLock } from '../../cluster/host-state.ts';
import { hasUnknownPatch } from '../../cluster/start-patch.ts';
import { memberNames } from '../../common/ids.ts';
import type { Evidence, Finding } from '../../finding/finding.ts';
import type { LeftoversParams } from '../../finding/kinds/leftovers.ts';
import type { LogFact } from '../../observation/observation.ts';
import type { DiagnosisContext, ReachableMember } from '../diagnosis-context.ts';
import { findNewestLine, isRecentLine } from '../facts/log-analysis.ts';
import { lineEvidence, reportIfAny, snapEvidence } from '../shared/rule-helpers.ts';
import { has, onMember, PROCESSES, type SourceTable } from '../shared/sources.ts';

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

export function lockRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkForeignLocks(context), ...checkInvalidLocks(context)];
}

function checkForeignLocks(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const lock = findForeignLock(node.facts.marker);
    return lock === null ? [] : [{ ...node, marker: lock }];
  });
  return reportIfAny(affected, {
    kind: 'held-elsewhere',
    says: { cluster: context.cluster, markers: affected.map(({ marker }) => marker) },
    severity: 'warning',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'marker', marker: node.marker })),
  });
}

function checkInvalidLocks(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts }) => facts.marker?.kind === 'unreadable');
  return reportIfAny(affected, {
    kind: 'marker-unreadable',
    says: {},
    severity: 'warning',
    evidence: affected.map((node) => snapEvidence(node, { shows: 'no-marker' })),
  });
}

const FILES = onMember(has('leftovers'));

export const LEFTOVERS_SOURCES: SourceTable<LeftoversParams> = {
  'patch-left-over': FILES,
  'recovery-tarball': FILES,
  'lxd-debug': FILES,
  'extension-bump-env': PROCESSES,
  'held-elsewhere': FILES,
  'marker-unreadable': FILES,
};
