/** Parses the output of the member command `pending-updates`. */
import type { HostUpdatesAnswer, SecurityLists } from '../../domain/observation/host-updates.ts';
import { clipText, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { listPendingPackages, parseUpdateRecords } from './update-records.ts';

export function parseHostUpdates(parts: ProbeParts): HostUpdatesAnswer {
  return {
    ...(parts.has('apt') ? parseAptAnswer(parts) : { apt: null }),
    outdatedServices: parseOutdatedServices(parts),
  };
}

export function parseOutdatedServices(parts: ProbeParts): readonly string[] | null {
  const text = getPartText(parts, 'outdated');
  return text.ok ? splitLines(text.value).map(clipText) : null;
}

function parseAptAnswer(parts: ProbeParts): Pick<HostUpdatesAnswer, 'apt' | 'installed'> {
  const text = getPartText(parts, 'apt');
  if (!text.ok) return { apt: { kind: 'failed', text: /^E: .*/m.exec(text.error.text)?.[0] ?? text.error.text } };
  const lines = splitLines(text.value);
  const records = parseUpdateRecords(lines);
  return {
    apt: { kind: 'listed', updates: listPendingPackages(records), lists: lines.flatMap(parseLists) },
    installed: new Map(records.flatMap(({ name, allowed }) => (allowed?.from == null ? [] : [[name, allowed.from]]))),
  };
}

function parseLists(line: string): readonly SecurityLists[] {
  const [, dateText = '', validUntilText = ''] = /^lists (.*);(.*)$/.exec(line) ?? [];
  const [date, validUntil] = [Date.parse(dateText), Date.parse(validUntilText)];
  return Number.isNaN(date) ? [] : [{ date, validUntil: Number.isNaN(validUntil) ? null : validUntil }];
}
