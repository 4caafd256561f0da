/** The part of an incident's report that a person writes. All of it is untrusted text. */
import type { Attribution } from './incident.ts';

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

/** The incident has the title and the summary itself, because other commands set them too. */
export interface StoredWriteUp extends Pick<WriteUp, 'cause' | 'followUps'> {
  /** Null while the report is a draft. */
  readonly saved: Attribution | null;
}
