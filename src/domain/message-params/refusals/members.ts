/** Reasons for refusing a recovery because of the members' identity or reachability. */
import type { LockFacts } from '../../observation/observation.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

export interface MemberRefusals {
  'no-lxd': WithMembers;
  'not-the-snap': WithMembers;
  'no-cluster': WithMembers;
  unread: WithMembers & { readonly why: 'host-key-changed' | 'auth-failed' | 'sudo-refused' | 'member-unreachable' };
  'no-table': WithoutMembers;
  /** The dump on disk has no rows for these members, and the live database could not be read. */
  'no-row-in-copy': WithMembers;
  'no-row': WithMembers;
  /** The nodes table has rows for members that are not in the configuration. */
  strangers: { readonly rows: number };
  'rows-pending': WithMembers;
  'tables-differ': WithoutMembers;
  'somebody-else': WithMembers;
  'same-host': WithoutMembers;
  'certificates-differ': WithoutMembers;
  held: WithMembers & { readonly markers: readonly Extract<LockFacts, { readonly kind: 'held' }>[] };
  'no-marker': WithMembers;
}
