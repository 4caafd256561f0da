/**
 * A report's fields as the text that a person types, and the limits of that text.
 *
 * Invariant: parsing formatted follow-ups gives the same follow-ups.
 */
import { WRITE_UP_FIELDS, type FollowUp, type WriteUp, type WriteUpField } from './write-up.ts';

export type WriteUpText = Readonly<Record<WriteUpField, string>>;

/** Together they fit in one command line, and each fits in an input of Slack and Discord. */
export const MAX_FIELD_LENGTHS: Readonly<Record<WriteUpField, number>> = {
  title: 200,
  summary: 2_500,
  cause: 2_500,
  followUps: 2_500,
};

export function toWriteUpText({ title, summary, cause, followUps }: WriteUp): WriteUpText {
  return { title, summary, cause, followUps: formatFollowUps(followUps) };
}

/** Removes the differences that a chat client makes to a text that its user has not touched. */
export function normalizeField(field: WriteUpField, text: string): string {
  const lines = text.toWellFormed().replace(/\r\n?/g, '\n').trim();
  return field === 'title' ? lines.replace(/\s+/g, ' ') : lines;
}

export function listTooLongFields(texts: Partial<WriteUpText>): readonly WriteUpField[] {
  return WRITE_UP_FIELDS.filter((field) => (texts[field] ?? '').length > MAX_FIELD_LENGTHS[field]);
}

export function formatFollowUps(followUps: readonly FollowUp[]): string {
  return followUps.map(({ text, owner }) => (owner === null ? text : `${text} (@${owner})`)).join('\n');
}

/** Bullets, numbers and empty checkboxes. */
const LIST_MARKERS = /^(?:(?:[-*+\u2013\u2014]|\d{1,2}[.)]|\[ ?\])(?:\s+|$)|[\u2022\u25e6\u25aa]\s*)+/;

/** The ways to name an owner. The first is the documented one, and the only one that is formatted. */
const OWNER_PATTERNS: readonly RegExp[] = [
  // Replace the PSU (@Ada) by Friday
  /^(?<text>.*)\(@(?<owner>[^()\s][^()]{0,79})\)(?:\.$)?(?<rest>.*)$/,
  // Replace the PSU (owner: Ada) by Friday
  /^(?<text>.*)\(owner:\s*@?(?<owner>[^()\s][^()]{0,79})\)(?:\.$)?(?<rest>.*)$/i,
  // Replace the PSU - @Ada
  /^(?<text>.*\S)\s[-\u2013\u2014]\s@(?<owner>[^()\s]{1,80})$/,
  // @Ada Lovelace: Replace the PSU
  /^@(?<owner>[^():\s]{1,40}(?: [\p{Lu}@][^():\s]{0,38})?):\s+(?<text>.+)$/u,
  // @Ada replace the PSU
  /^@(?<owner>[^():,\s]{1,80}),?\s+(?<text>[^@]+)$/,
];

/** Each line is a follow-up. A line that names no owner is kept as it is, without its list marker. */
export function parseFollowUps(text: string): readonly FollowUp[] {
  return text
    .split(/[\r\n\u2028\u2029]/)
    .map(stripListMarkers)
    .filter((line) => line !== '')
    .map(parseFollowUp);
}

function stripListMarkers(line: string): string {
  return line.trim().replace(LIST_MARKERS, '');
}

function parseFollowUp(line: string): FollowUp {
  for (const pattern of OWNER_PATTERNS) {
    const groups = pattern.exec(line)?.groups;
    const before = groups?.['text']?.trimEnd() ?? '';
    const rest = groups?.['rest'] ?? '';
    const text = stripListMarkers(before === '' ? rest.replace(/^[:,]/, '') : before + rest);
    if (text !== '') return { text, owner: groups?.['owner']?.trim().replace(/(?<=[\s,])@+(?=\p{L})/gu, '') ?? null };
  }
  return { text: line, owner: null };
}
