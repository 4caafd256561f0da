/**
 * Timeline entry types. The timeline is append-only and hash-chained, and each entry has both an event time and a
 * recording time. `timeline-chain.ts` computes and verifies the chain.
 */
import type { MemberState } from '../cluster/member-state.ts';
import type { ClusterName, IncidentId, MemberName, RunId } from '../common/ids.ts';
import type { FindingKind } from '../finding/finding-kinds.ts';
import type { EntryPayload, IncidentEvent, RunEvent } from './event-payloads.ts';

export const TIMELINE_KINDS = [
  'finding-appeared',
  'finding-cleared',
  'status-read',
  'plan-drafted',
  'plan-refused',
  'approval-asked',
  'approval-given',
  'approval-refused',
  'rejected',
  'expired',
  'run-started',
  'run-stale',
  'step-started',
  'step-done',
  'step-failed',
  'step-unknown',
  'verified',
  'verify-failed',
  'run-paused',
  'run-resumed',
  'run-ended',
  'abort-asked',
  'lockstep-started',
  'incident-opened',
  'incident-acknowledged',
  'incident-mitigated',
  'incident-resolved',
  'incident-reopened',
  'incident-lead',
  'incident-worsened',
  'incident-deescalated',
  'member-state',
  'revision-changed',
  'not-seen',
  'watch-said',
  'note',
] as const;
export type TimelineKind = (typeof TIMELINE_KINDS)[number];

/** The prefix of a break-glass approval's text, which makes it stand out. */
export const BREAK_GLASS_PREFIX = 'BREAK-GLASS';

/** Optional entry fields. They are omitted rather than null, so that the hashes of older entries stay valid. */
export interface TimelineExtras {
  /**
   * For a change detected by a probe, the last time that the previous state was observed (epoch ms). The change
   * happened between `since` and `happenedAt`. Absent if the exact time is known (a log line, or an action by Lockstep
   * or a user) or there is no earlier observation.
   */
  readonly since?: number;
  /** The sequence number of the entry that this entry corrects. */
  readonly corrects?: number;
  /**
   * The new state of `member`. Set on `member-state` entries, and on `step-done` entries if the step observed the
   * state.
   */
  readonly state?: MemberState;
  /**
   * Set on `finding-appeared` and `finding-cleared` entries, together with `members`. It is `quorum-lost` on the
   * `member-state` entry of a member that is waiting for a quorum.
   */
  readonly finding?: FindingKind;
  readonly members?: readonly MemberName[];
  /**
   * Set on `incident-opened` and `incident-reopened` entries: the sequence numbers of the earlier entries that led up
   * to the incident. The incident's timeline includes them.
   */
  readonly includes?: readonly number[];
  /**
   * The structured payloads behind `text`. Code must base decisions on these, not on the text. Absent in legacy entries
   * and in entries whose content no code inspects.
   */
  readonly says?: readonly EntryPayload[];
  /** The author of the message that a note quotes. Untrusted. */
  readonly author?: string;
  /** A link to the message that a note quotes. Untrusted. */
  readonly link?: string;
}

export interface NewTimelineEntry extends TimelineExtras {
  /** When the event happened (epoch ms). */
  readonly happenedAt: number;
  readonly kind: TimelineKind;
  readonly cluster: ClusterName | null;
  readonly run: RunId | null;
  readonly incident: IncidentId | null;
  readonly member: MemberName | null;
  /** The display name of the acting principal, or `lockstep`. */
  readonly actor: string;
  /** One or two sentences. */
  readonly text: string;
  /** Output from a member or a quoted chat message, at most 2 kB. Untrusted. */
  readonly evidence: string | null;
}

/**
 * An entry whose text has not been rendered yet. The store renders it, because the outcome is known only within the
 * store's transaction.
 */
export interface UnrenderedEntry extends Omit<NewTimelineEntry, 'text' | 'says'> {
  readonly says: RunEvent | IncidentEvent;
}

export interface TimelineEntry extends NewTimelineEntry {
  /** Consecutive, starting at 1. */
  readonly sequence: number;
  readonly recordedAt: number;
  /** Hex SHA-256 of the previous hash and the canonical JSON of this entry. */
  readonly hash: string;
  readonly previousHash: string;
  /** Set if its user's text has been taken back, and is left out here. The hash covers the original text. */
  readonly isWithheld?: true;
}

/** Builds an entry in which Lockstep itself reports on a cluster. It names no run, incident or member. */
export function buildOwnEntry(
  cluster: ClusterName | null,
  kind: TimelineKind,
  happenedAt: number,
  text: string,
): NewTimelineEntry {
  return {
    happenedAt,
    kind,
    cluster,
    run: null,
    incident: null,
    member: null,
    actor: 'lockstep',
    text,
    evidence: null,
  };
}

export function isByLockstep({ actor }: Pick<NewTimelineEntry, 'actor'>): boolean {
  return actor === 'lockstep';
}

/** Whether the entry shows a text that a correction takes back: a user's note, or what a user said of an incident. */
export function hasUserText(entry: TimelineEntry): boolean {
  const [payload] = entry.says ?? [];
  if (isByLockstep(entry) || entry.isWithheld === true) return false;
  if (payload === undefined) return entry.kind === 'note';
  if (payload.code === 'incident-report') return payload.edited.length > 0;
  return 'incident' in payload && ('title' in payload || ('why' in payload && payload.why !== null));
}

/** Returns the member state that the entry reports, as observed by a probe or a step. Null if it reports none. */
export function getReportedState({ kind, member, state }: TimelineEntry): MemberState | null {
  if (member === null || state === undefined) return null;
  return kind === 'member-state' || kind === 'step-done' ? state : null;
}

/** Returns the optional fields that are set on an entry. */
export function pickExtras(entry: TimelineExtras): TimelineExtras {
  const { since, corrects, state, finding, members, includes, says, author, link } = entry;
  return {
    ...(since === undefined ? {} : { since }),
    ...(corrects === undefined ? {} : { corrects }),
    ...(state === undefined ? {} : { state }),
    ...(finding === undefined ? {} : { finding }),
    ...(members === undefined ? {} : { members }),
    ...(includes === undefined ? {} : { includes }),
    ...(says === undefined ? {} : { says }),
    ...(author === undefined ? {} : { author: author.toWellFormed() }),
    ...(link === undefined ? {} : { link: link.toWellFormed() }),
  };
}
