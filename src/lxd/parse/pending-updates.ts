/** Parses the output of the member command `pending-updates`. */
import {
  type AptAnswer,
  type HostUpdatesAnswer,
  type PendingPackage,
  type SecurityLists,
  UPDATE_SCOPES,
} from '../../domain/observation/host-updates.ts';
import { clipText, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';

export function parseHostUpdates(parts: ProbeParts): HostUpdatesAnswer {
  return { apt: parts.has('updates') ? parseAptAnswer(parts) : null, outdatedServices: parseOutdatedServices(parts) };
}

export function parseOutdatedServices(parts: ProbeParts): readonly string[] | null {
  const text = getPartText(parts, 'outdated');
  return text.ok ? splitLines(text.value).map(clipText) : null;
}

/** apt's warnings are sent in place of an empty list, so other lines are ignored. */
function parseAptAnswer(parts: ProbeParts): AptAnswer {
  const text = getPartText(parts, 'updates');
  if (!text.ok) return { kind: 'failed', text: /^E: .*/m.exec(text.error.text)?.[0] ?? text.error.text };
  const lines = splitLines(text.value);
  return { kind: 'listed', packages: lines.flatMap(parsePackage), lists: lines.flatMap(parseLists) };
}

function parsePackage(line: string): readonly PendingPackage[] {
  const [, name, origin, scopeName] = /^update (\S{1,200}) (security|other) (\S+)$/.exec(line) ?? [];
  const scope = UPDATE_SCOPES.find((known) => known === scopeName);
  return name === undefined || scope === undefined ? [] : [{ name, isSecurity: origin === 'security', scope }];
}

function parseLists(line: string): readonly SecurityLists[] {
  const [, dateText = '', validUntilText = ''] = /^lists (.*);(.*)$/.exec(line) ?? [];
  const [date, validUntil] = [Date.parse(dateText), Date.parse(validUntilText)];
  return Number.isNaN(date) ? [] : [{ date, validUntil: Number.isNaN(validUntil) ? null : validUntil }];
}
