/**
 * Builds a minimal finding for code that reads only its kind, severity and members. Its message params are empty, so it
 * cannot be formatted.
 */
import type { Finding, Severity } from '../../../src/domain/finding/finding.ts';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';

export function aFinding(kind: FindingKind, severity: Severity, ...names: readonly string[]): Finding {
  const members = names.map(requireMemberName);
  return {
    kind,
    severity,
    members,
    says: {},
    evidence: [],
    extensionsMissing: [],
  } as Finding;
}
