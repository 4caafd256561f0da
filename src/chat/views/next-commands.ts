/** What one could type after a look at a cluster. Pure; chooses a command, judges nothing. */
import { getFindingTraits, type FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Severity } from '../../domain/finding/finding.ts';

export interface FindingSummary {
  readonly kind: FindingKind;
  readonly severity: Severity;
}

/** Nothing wrong: the history. Something that Lockstep can't reach: doctor. Otherwise the explanation, then the recovery. */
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

/** Which host is which member is not settled: every change would be refused, whatever else is found. */
function hasInventoryMismatch(findings: readonly FindingSummary[]): boolean {
  return findings.some(({ kind }) => kind === 'inventory-mismatch');
}
