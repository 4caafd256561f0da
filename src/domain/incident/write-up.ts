/** The part of an incident's report that a person writes. All of it is untrusted text. */
import { isByLockstep, type TimelineEntry } from '../timeline/timeline.ts';

export interface FollowUp {
  readonly text: string;
  readonly owner: string | null;
}

/** A field that nobody has filled in is empty. The summary and the cause can have several lines. */
export interface WriteUp {
  readonly title: string;
  readonly summary: string;
  readonly cause: string;
  readonly followUps: readonly FollowUp[];
}

export const WRITE_UP_FIELDS = ['title', 'summary', 'cause', 'followUps'] as const;
export type WriteUpField = (typeof WRITE_UP_FIELDS)[number];

/** A follow-up that is added again keeps its place, and gets the owner that it now names. */
export function joinFollowUps(earlier: readonly FollowUp[], added: readonly FollowUp[]): readonly FollowUp[] {
  const isNew = ({ text }: FollowUp): boolean => !earlier.some((followUp) => followUp.text === text);
  const updated = earlier.map((old) => added.find(({ text, owner }) => text === old.text && owner !== null) ?? old);
  return [...updated, ...added.filter(isNew)];
}

/** Returns the last of the entries in which a user wrote the field. */
export function findLastEdit(entries: readonly TimelineEntry[], field: WriteUpField): TimelineEntry | undefined {
  return entries.findLast((entry) => !isByLockstep(entry) && listEditedFields(entry).includes(field));
}

/** Returns the follow-ups that these entries have added to the list. */
export function listAddedFollowUps(entries: readonly TimelineEntry[]): readonly FollowUp[] {
  const payloads = entries.flatMap(({ says = [] }) => says);
  return payloads.flatMap((one) => (one.code === 'incident-report' && one.addsFollowUps ? (one.followUps ?? []) : []));
}

/** Returns a field of the report that still has what a user wrote in this entry. */
export function findFieldInUse(entry: TimelineEntry, current: WriteUp): WriteUpField | undefined {
  const [payload] = entry.says ?? [];
  if (payload === undefined || !('incident' in payload)) return undefined;
  const written: Partial<WriteUp> & { readonly why?: string | null } = { title: '', ...payload };
  return WRITE_UP_FIELDS.find((field) => {
    if (field === 'followUps')
      return written.followUps?.some(({ text }) => current.followUps.some((followUp) => followUp.text === text));
    const text = field === 'summary' ? (written.summary ?? written.why) : written[field];
    return text !== '' && text === current[field];
  });
}

function listEditedFields({ says = [] }: TimelineEntry): readonly WriteUpField[] {
  const [payload] = says;
  if (payload?.code === 'incident-report') return payload.edited;
  if (payload?.code === 'incident-title') return ['title'];
  if (payload?.code === 'incident-summary') return ['summary'];
  return payload?.code === 'incident-resolved' && payload.why !== null ? ['summary'] : [];
}
