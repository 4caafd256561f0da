import type { IncidentId } from '../common/ids.ts';

/** A copy of `IncidentSeverity`, which avoids an import cycle. */
type IncidentEventSeverity = 'critical' | 'major' | 'minor';

export type IncidentEvent = { readonly incident: IncidentId } & (
  | { readonly code: 'incident-opened'; readonly severity: IncidentEventSeverity; readonly title: string }
  | {
      readonly code: 'incident-acknowledged' | 'incident-mitigated' | 'incident-resolved' | 'incident-reopened';
      readonly why: string | null;
    }
  | { readonly code: 'incident-lead'; readonly who: string }
  | { readonly code: 'incident-worsened'; readonly severity: IncidentEventSeverity; readonly why: string }
);
