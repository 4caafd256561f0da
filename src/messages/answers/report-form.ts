/** Text of the form that edits an incident's report, and of the replies to `incident report`. */
import type { IncidentId } from '../../domain/common/ids.ts';
import { toDisplayName } from '../../domain/common/person.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { MAX_FIELD_LENGTHS, type WriteUpText } from '../../domain/incident/write-up-text.ts';
import { WRITE_UP_FIELDS, type WriteUpField } from '../../domain/incident/write-up.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';

export const FIELD_LABELS: Readonly<Record<WriteUpField, string>> = {
  title: 'Title',
  summary: 'Summary',
  cause: 'Cause',
  followUps: 'Follow-ups',
};

const FIELD_HINTS: Readonly<Record<WriteUpField, string>> = {
  title: 'What happened, in one line.',
  summary: 'What users noticed, and what fixed it.',
  cause: 'Why it happened.',
  followUps: 'One per line, with its owner: Replace the PSU (@Ada).',
};

export const REPORT_FORM = {
  button: () => 'Edit report',
  title: (id: IncidentId) => `Report of ${id}`,
  hint: (field: WriteUpField) => `${FIELD_HINTS[field]} Up to ${MAX_FIELD_LENGTHS[field]} characters.`,
  shortenedHint: () => 'Too long to show in full. If you leave it unchanged, the whole text is kept.',
  tooLong: (field: WriteUpField, length: number) =>
    `${FIELD_LABELS[field]}: ${length} characters, and the limit is ${MAX_FIELD_LENGTHS[field]}.`,
  notSaved: () => 'The report was not saved.',
  expired: () => 'The report was not saved, because this form has expired or its incident is no longer available.',
  returned: () => 'Here is the text that was not saved.',
  heading: ({ cluster, id, writeUp }: Incident) =>
    `${cluster}: report of incident ${id} (${writeUp?.saved ? `saved by ${toDisplayName(writeUp.saved.by)}` : 'draft'})`,
  empty: () => 'Not filled in',
  needsOperator: () => 'Only an operator can edit the report.',
  saved: ({ id, cluster, state }: Incident) =>
    `Saved the report of incident ${id} on ${cluster}.${state === 'resolved' ? '' : ' It becomes a draft again when the incident is resolved, and keeps its text.'}`,
  unchanged: ({ id, cluster }: Incident) =>
    `The report of incident ${id} on ${cluster} is already saved with this text.`,
  replaced: (field: WriteUpField, { actor, sequence }: TimelineEntry) =>
    `Your text replaced the ${FIELD_LABELS[field].toLowerCase()} that ${toDisplayName(actor)} wrote, which is kept in entry ${sequence} of the timeline.`,
  reminder: (id: IncidentId) =>
    `The report of incident ${id} is still a draft. Check its summary and cause, add the follow-ups, and save it.`,
} as const;

/** Leaves out the fields that are empty. */
export function formatLabeledFields(texts: Partial<WriteUpText>): string {
  return WRITE_UP_FIELDS.filter((field) => (texts[field] ?? '') !== '')
    .map((field) => `${FIELD_LABELS[field]}: ${texts[field]}`)
    .join('\n');
}
