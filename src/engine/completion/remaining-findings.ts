/** Describes the findings that remain after a run's last step. The titles are stored as formatted text. */
import type { Finding } from '../../domain/finding/finding.ts';
import { getProblemTraits } from '../../domain/finding/finding-kinds.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { formatFindingName } from '../../advice/finding-advice.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

const MAX_FINDINGS_SHOWN = 3;

export function summarizeFindings(findings: readonly Finding[], pkg: Packaging): RunEvent {
  const significant = findings.filter(({ severity }) => severity !== 'info');
  const shown = significant
    .slice(0, MAX_FINDINGS_SHOWN)
    .map((finding) => ({ title: formatFindingName(finding, pkg), severity: finding.severity }));
  return { code: 'found', findings: shown, more: significant.length - shown.length };
}

/** Whether the finding shows that something is broken now, unlike a risk such as a certificate that will expire. */
export function isFault({ kind, severity }: Finding): boolean {
  if (severity === 'info') return false;
  return severity === 'critical' || getProblemTraits(kind).isFault;
}
