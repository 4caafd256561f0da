/** How the cluster is left, for whoever reads of an end that nobody verified. Findings are told by the titles that they have now. */
import type { Finding } from '../../domain/finding/finding.ts';
import type { RunSays } from '../../domain/message-params/run.ts';
import { titleOf } from '../../messages/findings/index.ts';

const SHOWN = 3;

export function foundIn(findings: readonly Finding[]): RunSays {
  const grave = findings.filter(({ severity }) => severity !== 'info');
  const shown = grave.slice(0, SHOWN).map((finding) => ({ title: titleOf(finding), severity: finding.severity }));
  return { code: 'found', findings: shown, more: grave.length - shown.length };
}
