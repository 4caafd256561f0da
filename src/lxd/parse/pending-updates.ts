/** Parses the output of the member command `pending-updates`. */
import type { AptAnswer, HostUpdatesAnswer, SecurityLists } from '../../domain/observation/host-updates.ts';
import { clipText, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { listPendingPackages, parseUpdateRecords } from './update-records.ts';

export function parseHostUpdates(parts: ProbeParts): HostUpdatesAnswer {
  return { apt: parts.has('apt') ? parseAptAnswer(parts) : null, outdatedServices: parseOutdatedServices(parts) };
}

export function parseOutdatedServices(parts: ProbeParts): readonly string[] | null {
  const text = getPartText(parts, 'outdated');
  return text.ok ? splitLines(text.value).map(clipText) : null;
}

function parseAptAnswer(parts: ProbeParts): AptAnswer {
  const text = getPartText(parts, 'apt');
  if (!text.ok) return { kind: 'failed', text: /^E: .*/m.exec(text.error.text)?.[0] ?? text.error.text };
  const lines = splitLines(text.value);
  return { kind: 'listed', updates: listPendingPackages(parseUpdateRecords(lines)), lists: lines.flatMap(parseLists) };
}

function parseLists(line: string): readonly SecurityLists[] {
  const [, dateText = '', validUntilText = ''] = /^lists (.*);(.*)$/.exec(line) ?? [];
  const [date, validUntil] = [Date.parse(dateText), Date.parse(validUntilText)];
  return Number.isNaN(date) ? [] : [{ date, validUntil: Number.isNaN(validUntil) ? null : validUntil }];
}
