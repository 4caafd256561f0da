/**
 * Summarizes the remaining findings for a run that ended without full verification. The titles are stored as formatted
 * text.
 */
import type { Finding } from '../../domain/finding/finding.ts';
import type { RunEvent } from '../../domain/message-params/event-payloads.ts';
import { formatFindingTitle } from '../../messages/findings/index.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

const MAX_FINDINGS_SHOWN = 3;

export function summarizeFindings(findings: readonly Finding[], pkg: Packaging): RunEvent {
  const significant = findings.filter(({ severity }) => severity !== 'info');
  const shown = significant
    .slice(0, MAX_FINDINGS_SHOWN)
    .map((finding) => ({ title: formatFindingTitle(finding, pkg), severity: finding.severity }));
  return { code: 'found', findings: shown, more: significant.length - shown.length };
}
