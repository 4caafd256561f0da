/** What becomes of an incident, stored with its entries. `why` and titles are words of whoever did it. */
import type { IncidentId } from '../common/ids.ts';

/** The same as `IncidentSeverity`, which knows these. */
type Severity = 'critical' | 'major' | 'minor';

export type IncidentSays = { readonly incident: IncidentId } & (
  | { readonly code: 'incident-opened'; readonly severity: Severity; readonly title: string }
  | {
      readonly code: 'incident-acknowledged' | 'incident-mitigated' | 'incident-resolved' | 'incident-reopened';
      readonly why: string | null;
    }
  | { readonly code: 'incident-lead'; readonly who: string }
  | { readonly code: 'incident-worsened'; readonly severity: Severity; readonly why: string }
);
