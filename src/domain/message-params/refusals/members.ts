/** Reasons against a recovery that lie in who the members are, and whether they could be read. */
import type { MarkerFacts } from '../../observation/observation.ts';
import type { About, Plain } from './about.ts';

export interface MemberRefusals {
  'no-lxd': About;
  'not-the-snap': About;
  'no-cluster': About;
  unread: About & { readonly why: 'host-key-changed' | 'auth-failed' | 'sudo-refused' | 'member-unreachable' };
  'no-table': Plain;
  /** The copy on disk lacks their rows, and the live database was not read. */
  'no-row-in-copy': About;
  'no-row': About;
  /** Rows of members that are not configured. */
  strangers: { readonly rows: number };
  'rows-pending': About;
  'tables-differ': Plain;
  'somebody-else': About;
  'same-host': Plain;
  'certificates-differ': Plain;
  held: About & { readonly markers: readonly Extract<MarkerFacts, { readonly kind: 'held' }>[] };
  'no-marker': About;
}
