/**
 * The incident state machine: the allowed changes and the timeline entry that each one produces. Every incident change
 * goes through this module. A refused change leaves the incident unmodified.
 *
 * `acknowledged` means that a person has answered monitoring's last call, `mitigated` that the impact has ended, and
 * `resolved` that the incident is closed. An incident that is `open` again keeps its lead and its first acknowledgment.
 * Its earlier mitigation and resolution are only in the timeline.
 */
import { assertNever } from '../common/assert-never.ts';
import { err, ok, type Result } from '../common/result.ts';
import type { IncidentEvent } from '../timeline/event-payloads.ts';
import type { UnrenderedEntry } from '../timeline/timeline.ts';
import {
  buildIncidentEntry,
  hasEditedSummary,
  hasUserTitle,
  isMoreSevere,
  type Incident,
  type IncidentSeverity,
  type IncidentState,
  type Attribution,
} from './incident.ts';
import { joinFollowUps, WRITE_UP_FIELDS, type WriteUp } from './write-up.ts';

export type IncidentChange =
  /** `why` is a sentence for the timeline, or null. */
  | { readonly kind: 'acknowledge'; readonly why?: string | null }
  | { readonly kind: 'mitigate'; readonly why: string | null }
  | { readonly kind: 'resolve'; readonly summary: string | null; readonly remaining?: string }
  /** `severity` replaces that of the incident until it is resolved, and afterward too if it is higher. */
  | {
      readonly kind: 'reopen';
      readonly why: string | null;
      readonly isImplied?: true;
      readonly severity?: IncidentSeverity;
    }
  /** Replaces the summary of a resolved incident. */
  | { readonly kind: 'summarize'; readonly summary: string }
  | { readonly kind: 'title'; readonly title: string }
  /** Saves the report. A field that is not in `edits` keeps its stored text, or stays a draft. */
  | {
      readonly kind: 'report';
      readonly edits: Partial<WriteUp>;
      /** The follow-ups in `edits` join the stored ones. */
      readonly addsFollowUps?: boolean;
    }
  /** Lockstep replaces its own title, because it has learned more. */
  | { readonly kind: 'rename'; readonly title: string }
  | { readonly kind: 'lead'; readonly who: string }
  /** Monitoring has called people again, which an earlier acknowledgment does not answer. */
  | { readonly kind: 'unacknowledge' }
  /** Raises the severity for a new problem, whose headline is `why`. That calls people again. */
  | { readonly kind: 'worsen'; readonly severity: IncidentSeverity; readonly why: string }
  /** A user raises or lowers the severity. It can also be corrected after the incident was resolved. */
  | { readonly kind: 'severity'; readonly severity: IncidentSeverity; readonly why: string | null };

/** The states in which each change is allowed. */
export const INCIDENT_TRANSITIONS: Readonly<Record<IncidentChange['kind'], readonly IncidentState[]>> = {
  acknowledge: ['open'],
  mitigate: ['open', 'acknowledged'],
  resolve: ['open', 'acknowledged', 'mitigated'],
  summarize: ['resolved'],
  reopen: ['mitigated', 'resolved'],
  title: ['open', 'acknowledged', 'mitigated', 'resolved'],
  report: ['open', 'acknowledged', 'mitigated', 'resolved'],
  rename: ['open', 'acknowledged', 'mitigated'],
  lead: ['open', 'acknowledged', 'mitigated'],
  unacknowledge: ['acknowledged', 'mitigated'],
  worsen: ['open', 'acknowledged', 'mitigated'],
  severity: ['open', 'acknowledged', 'mitigated', 'resolved'],
};

export interface IncidentTransition {
  readonly incident: Incident;
  readonly entry: UnrenderedEntry;
}

export function transitionIncident(
  incident: Incident,
  change: IncidentChange,
  attribution: Attribution,
): Result<IncidentTransition, { readonly from: IncidentState; readonly change: IncidentChange['kind'] }> {
  if (!INCIDENT_TRANSITIONS[change.kind].includes(incident.state))
    return err({ from: incident.state, change: change.kind });
  return ok(buildTransition(incident, change, attribution));
}

const UNANSWERED = { state: 'open', mitigated: null } as const;

function buildTransition(incident: Incident, change: IncidentChange, attribution: Attribution): IncidentTransition {
  const { id } = incident;
  const apply = (fields: Partial<Incident>, payload: IncidentEvent): IncidentTransition => ({
    incident: { ...incident, ...fields },
    entry: buildIncidentEntry(incident, attribution, payload),
  });
  switch (change.kind) {
    case 'acknowledge':
      return apply(
        {
          state: 'acknowledged',
          acknowledged: incident.acknowledged ?? attribution,
          lead: incident.lead ?? attribution.by,
        },
        { code: 'incident-acknowledged', incident: id, why: change.why ?? null },
      );
    case 'mitigate':
      return apply(
        { state: 'mitigated', mitigated: attribution },
        { code: 'incident-mitigated', incident: id, why: change.why },
      );
    case 'resolve':
      return apply(
        {
          state: 'resolved',
          resolved: attribution,
          summary: chooseSummary(incident, change.summary, attribution),
          severity: getPeakSeverity(incident),
          earlierSeverity: undefined,
          ...revertToDraft(incident),
        },
        {
          code: 'incident-resolved',
          incident: id,
          why: change.summary,
          ...(change.remaining !== undefined && { remaining: change.remaining }),
        },
      );
    case 'reopen':
      return apply(
        {
          ...(change.severity && { severity: change.severity, earlierSeverity: getPeakSeverity(incident) }),
          state: 'open',
          mitigated: null,
          resolved: null,
          reopens: incident.reopens + 1,
          ...revertToDraft(incident),
        },
        {
          code: 'incident-reopened',
          incident: id,
          why: change.why,
          ...(change.severity && { severity: change.severity }),
          ...(change.isImplied && { isImplied: true }),
        },
      );
    case 'summarize':
      return apply({ summary: change.summary }, { code: 'incident-summary', incident: id, why: change.summary });
    case 'title':
      return apply(
        { title: change.title, isRetitled: true },
        { code: 'incident-title', incident: id, title: change.title },
      );
    case 'report': {
      const { edits, addsFollowUps } = change;
      const edited = WRITE_UP_FIELDS.filter((field) => field in edits);
      const payload = { code: 'incident-report', incident: id, ...edits, edited } as const;
      const fields = applyEdits(incident, mergeFollowUps(incident, change), attribution);
      return apply(fields, addsFollowUps === true ? { ...payload, addsFollowUps } : payload);
    }
    case 'rename': {
      // A user may have named the incident since Lockstep read it.
      const title = hasUserTitle(incident) ? incident.title : change.title;
      return apply({ title }, { code: 'incident-title', incident: id, title });
    }
    case 'lead':
      return apply({ lead: change.who }, { code: 'incident-lead', incident: id, who: change.who });
    case 'unacknowledge':
      return apply(UNANSWERED, { code: 'incident-unacknowledged', incident: id });
    case 'worsen': {
      const { severity, why } = change;
      return apply({ ...UNANSWERED, severity }, { code: 'incident-worsened', incident: id, severity, why });
    }
    case 'severity': {
      const { severity, why } = change;
      const code = isMoreSevere(incident.severity, severity) ? 'incident-deescalated' : 'incident-worsened';
      return apply({ severity, earlierSeverity: undefined }, { code, incident: id, severity, why });
    }
    default:
      return assertNever(change);
  }
}

/** Monitoring's sentence does not replace the summary of a report that a user has edited. */
function chooseSummary(incident: Incident, given: string | null, { by }: Attribution): string | null {
  return by === 'lockstep' && hasEditedSummary(incident) ? incident.summary : (given ?? incident.summary);
}

function getPeakSeverity({ severity, earlierSeverity = severity }: Incident): IncidentSeverity {
  return isMoreSevere(earlierSeverity, severity) ? earlierSeverity : severity;
}

/** A report that was saved earlier does not cover how the incident ended. */
function revertToDraft({ writeUp }: Incident): Partial<Incident> {
  return writeUp === undefined ? {} : { writeUp: { ...writeUp, saved: null } };
}

/** The lists are joined here, because another user may have saved a follow-up since the report was read. */
function mergeFollowUps(
  { writeUp }: Incident,
  { edits, addsFollowUps = false }: Extract<IncidentChange, { kind: 'report' }>,
): Partial<WriteUp> {
  if (!addsFollowUps || edits.followUps === undefined) return edits;
  return { ...edits, followUps: joinFollowUps(writeUp?.followUps ?? [], edits.followUps) };
}

function applyEdits(incident: Incident, edits: Partial<WriteUp>, saved: Attribution): Partial<Incident> {
  const {
    title,
    summary,
    cause = incident.writeUp?.cause ?? null,
    followUps = incident.writeUp?.followUps ?? [],
  } = edits;
  const isSummaryDrafted = summary === undefined && !hasEditedSummary(incident);
  return {
    ...(title !== undefined && { title, isRetitled: true }),
    ...(summary !== undefined && { summary: summary === '' ? null : summary }),
    writeUp: { cause, followUps, saved, ...(isSummaryDrafted && { isSummaryDrafted }) },
  };
}
