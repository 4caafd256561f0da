/**
 * An incident tracks a problem with one cluster from its first report until it is resolved. This module defines the
 * record and its timeline entries; the allowed state changes are in `incident-machine.ts`. A cluster has at most one
 * unresolved incident, and later problems join it.
 */
import type { ClusterName, IncidentId, RunId } from '../common/ids.ts';
import type { IncidentEvent } from '../timeline/event-payloads.ts';
import type { Platform } from '../common/person.ts';
import { TIMELINE_KINDS, type UnrenderedEntry } from '../timeline/timeline.ts';
import type { WriteUp } from './write-up.ts';

export const INCIDENT_STATES = ['open', 'acknowledged', 'mitigated', 'resolved'] as const;
export type IncidentState = (typeof INCIDENT_STATES)[number];
export const UNRESOLVED_STATES: readonly IncidentState[] = ['open', 'acknowledged', 'mitigated'];

/** Most severe first. */
export const INCIDENT_SEVERITIES = ['critical', 'major', 'minor'] as const;
export type IncidentSeverity = (typeof INCIDENT_SEVERITIES)[number];

export function isMoreSevere(one: IncidentSeverity, other: IncidentSeverity): boolean {
  return INCIDENT_SEVERITIES.indexOf(one) < INCIDENT_SEVERITIES.indexOf(other);
}

export const INCIDENT_ORIGINS = ['person', 'recover', 'watch'] as const;
export type IncidentOrigin = (typeof INCIDENT_ORIGINS)[number];

/**
 * If one of its problems recurs within this time after an incident was resolved, that incident is reopened instead of creating a
 * new one.
 */
export const REOPEN_GRACE_MS = 30 * 60_000;

/** When an action happened (epoch ms), and the display name of who performed it. */
export interface Attribution {
  readonly at: number;
  readonly by: string;
}

/** The chat location where the incident was opened. Its cards are tracked separately in the database. */
interface IncidentLocation {
  readonly platform: Platform;
  readonly channel: string;
  readonly thread: string | null;
}

/** The incident has the title and the summary itself, because other commands set them too. */
interface StoredWriteUp extends Pick<WriteUp, 'followUps'> {
  /** Null while Lockstep drafts it. */
  readonly cause: string | null;
  /** Set until a user changes the summary in the report. */
  readonly isSummaryDrafted?: true | undefined;
  /** Null while the report is a draft. */
  readonly saved: Attribution | null;
}

export interface NewIncident {
  readonly id: IncidentId;
  readonly cluster: ClusterName;
  readonly title: string;
  readonly severity: IncidentSeverity;
  readonly origin: IncidentOrigin;
  readonly place: IncidentLocation;
  readonly opened: Attribution;
}

export interface Incident extends NewIncident {
  readonly state: IncidentState;
  /** Display name of the incident lead, or null if there is none. */
  readonly lead: string | null;
  readonly acknowledged: Attribution | null;
  readonly mitigated: Attribution | null;
  readonly resolved: Attribution | null;
  /** The number of times the incident was reopened. */
  readonly reopens: number;
  /** The summary that a user gave when resolving the incident. */
  readonly summary: string | null;
  /** Set if a user has replaced its title. */
  readonly isRetitled?: true;
  /** While a less severe relapse lasts, the severity that the incident gets back when it is resolved. */
  readonly earlierSeverity?: IncidentSeverity | undefined;
  /** Absent until a user has edited the report. */
  readonly writeUp?: StoredWriteUp;
  /** Linked runs, oldest first. */
  readonly runs: readonly RunId[];
}

export function createIncident(input: NewIncident): Incident {
  return {
    ...input,
    state: 'open',
    lead: null,
    acknowledged: null,
    mitigated: null,
    resolved: null,
    reopens: 0,
    summary: null,
    runs: [],
  };
}

/**
 * Returns whether a mitigated incident has new impact. It must not stay "mitigated" while the cluster is down. A run
 * that is requested without a critical finding, such as the removal of a dead member, only finishes the repair.
 */
function isRelapse(incident: Pick<Incident, 'state'>, { severity, origin }: NewIncident): boolean {
  if (incident.state !== 'mitigated') return false;
  return origin === 'watch' || (origin === 'recover' ? severity === 'critical' : severity !== 'minor');
}

export function isResolvedAutomatically({ resolved }: Incident): boolean {
  return resolved?.by === 'lockstep';
}

export function hasUserTitle({ origin, isRetitled }: Incident): boolean {
  return origin === 'person' || isRetitled === true;
}

export function hasEditedSummary({ writeUp }: Incident): boolean {
  return writeUp !== undefined && writeUp.isSummaryDrafted !== true;
}

/** Returns whether a problem at `now` should reopen this resolved incident instead of creating a new one. */
export function isWithinReopenGrace(incident: Incident, now: number, graceMs: number | null): boolean {
  return graceMs !== null && incident.resolved !== null && now - incident.resolved.at <= graceMs;
}

export type IncidentMatch =
  | { readonly kind: 'joins'; readonly incident: Incident }
  | {
      readonly kind: 'reopens';
      readonly incident: Incident;
      readonly attribution: Attribution;
      readonly why: string;
      /** Monitoring's alert says that the incident was reopened. */
      readonly isImplied?: true;
      readonly severity?: IncidentSeverity;
    }
  | { readonly kind: 'new' };

/**
 * Decides whether a new problem joins the cluster's open incident, reopens an incident or needs a new one. `last` is
 * the most recently resolved incident.
 */
export function matchIncident(
  requested: NewIncident,
  { open, last }: { readonly open: Incident | null; readonly last: Incident | null },
  graceMs: number | null,
): IncidentMatch {
  if (open !== null && !isRelapse(open, requested)) return { kind: 'joins', incident: open };
  const previous = open ?? last;
  if (previous === null || (previous !== open && !isWithinReopenGrace(previous, requested.opened.at, graceMs)))
    return { kind: 'new' };
  const implied = requested.origin === 'watch' ? ({ isImplied: true } as const) : {};
  // A user who requests a run has not asked to reopen the incident.
  const attribution = requested.origin === 'person' ? requested.opened : { ...requested.opened, by: 'lockstep' };
  // An alert calls people by its own severity. `incident open` sets one afterward, with a timeline entry of its own.
  const isRaised = requested.origin === 'recover' && isMoreSevere(requested.severity, previous.severity);
  const isOwn = requested.origin === 'watch' && requested.severity !== previous.severity;
  const severity = isRaised || isOwn ? { severity: requested.severity } : {};
  return { kind: 'reopens', incident: previous, attribution, why: requested.title, ...implied, ...severity };
}

/**
 * Builds a timeline entry for an incident change. The store calls this within the transaction that changes the
 * incident, because the outcome is known only there.
 */
export function buildIncidentEntry(
  incident: Incident,
  attribution: Attribution,
  payload: IncidentEvent,
): UnrenderedEntry {
  return {
    happenedAt: attribution.at,
    kind: TIMELINE_KINDS.find((kind) => kind === payload.code) ?? 'note',
    cluster: incident.cluster,
    run: null,
    incident: incident.id,
    member: null,
    actor: attribution.by,
    says: payload,
    evidence: null,
  };
}

/** `leadUp` holds the sequence numbers of the timeline entries that led up to the incident. */
export function buildOpenedEntry(
  incident: Incident,
  leadUp: readonly number[],
  headline: string = incident.title,
): UnrenderedEntry {
  const { id, severity, title } = incident;
  const payload = {
    code: 'incident-opened',
    incident: id,
    severity,
    title,
    ...(headline !== title && { headline }),
  } as const;
  return withLeadUp(buildIncidentEntry(incident, incident.opened, payload), leadUp);
}

export function withLeadUp(entry: UnrenderedEntry, leadUp: readonly number[]): UnrenderedEntry {
  return leadUp.length === 0 ? entry : { ...entry, includes: leadUp };
}
