/** Chooses the commands to suggest after `status` and `explain`, based on the findings. */
import { getFindingTraits, type FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Severity } from '../../domain/finding/finding.ts';

export interface FindingSummary {
  readonly kind: FindingKind;
  readonly severity: Severity;
}

/**
 * Suggests `timeline` for a healthy cluster, `doctor` if no recovery can fix the finding, and otherwise `explain` and,
 * where it applies, `recover`.
 */
export function commandsAfterStatus(cluster: string, findings: readonly FindingSummary[]): readonly string[] {
  const worst = findings[0];
  if (worst === undefined || worst.kind === 'in-step') return [`timeline ${cluster}`];
  if (getFindingTraits(worst.kind).recoverable === false) return ['doctor', `explain ${cluster}`];
  if (worst.severity === 'info' || hasInventoryMismatch(findings)) return [`explain ${cluster}`];
  return [`explain ${cluster}`, `recover ${cluster}`];
}

export function commandsAfterExplanation(cluster: string, findings: readonly FindingSummary[]): readonly string[] {
  const worst = findings[0];
  if (worst === undefined || worst.kind === 'in-step') return [`timeline ${cluster}`];
  if (getFindingTraits(worst.kind).recoverable === false || hasInventoryMismatch(findings)) return ['doctor'];
  return worst.severity === 'info' ? [`status ${cluster}`] : [`recover ${cluster}`];
}

/**
 * Returns true if the configured hosts do not match the cluster's members. Lockstep refuses every change in that state.
 */
function hasInventoryMismatch(findings: readonly FindingSummary[]): boolean {
  return findings.some(({ kind }) => kind === 'inventory-mismatch');
}
