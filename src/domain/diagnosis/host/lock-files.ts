/**
 * Rules for lock files: another Lockstep installation has locked the cluster, or a member has an invalid lock file.
 * This installation's own locks are not reported.
 */
import { type Finding, createFinding } from '../../finding/finding.ts';
import type { DiagnosisContext } from '../diagnosis-context.ts';
import { snapEvidence } from '../rule-helpers.ts';
import { memberNames } from '../../common/ids.ts';
import { findForeignLock } from '../../cluster/host-state.ts';

export function lockRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkForeignLocks(context), ...checkInvalidLocks(context)];
}

function checkForeignLocks(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.flatMap((node) => {
    const lock = findForeignLock(node.facts.marker);
    return lock === null ? [] : [{ ...node, marker: lock }];
  });
  if (affected.length === 0) return [];
  return [
    createFinding(
      {
        kind: 'held-elsewhere',
        members: memberNames(affected),
        says: { cluster: context.cluster, markers: affected.map(({ marker }) => marker) },
      },
      {
        severity: 'warning',
        evidence: affected.map((node) => snapEvidence(node, { shows: 'marker', marker: node.marker })),
      },
    ),
  ];
}

function checkInvalidLocks(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter(({ facts }) => facts.marker?.kind === 'unreadable');
  if (affected.length === 0) return [];
  return [
    createFinding(
      { kind: 'marker-unreadable', members: memberNames(affected), says: {} },
      {
        severity: 'warning',
        evidence: affected.map((node) => snapEvidence(node, { shows: 'no-marker' })),
      },
    ),
  ];
}
