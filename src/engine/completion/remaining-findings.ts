/**
 * Summarizes the remaining findings for a run that ended without full verification. The titles are stored as formatted
 * text.
 */
import type { Finding } from '../../domain/finding/finding.ts';
import type { RunEvent } from '../../domain/message-params/event-payloads.ts';
import { formatFindingTitle } from '../../messages/findings/index.ts';

const MAX_FINDINGS_SHOWN = 3;

export function summarizeFindings(findings: readonly Finding[]): RunEvent {
  const significant = findings.filter(({ severity }) => severity !== 'info');
  const shown = significant
    .slice(0, MAX_FINDINGS_SHOWN)
    .map((finding) => ({ title: formatFindingTitle(finding), severity: finding.severity }));
  return { code: 'found', findings: shown, more: significant.length - shown.length };
}
