/**
 * Rules for lock files: another Lockstep installation has locked the cluster, or a member has an invalid lock file.
 * This installation's own locks are not reported.
 */
import type { Finding } from '../../finding/finding.ts';
import type { DiagnosisContext } from '../diagnosis-context.ts';
import { snapEvidence, reportIfAny } from '../rule-helpers.ts';
import { findForeignLock } from '../../cluster/host-state.ts';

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
