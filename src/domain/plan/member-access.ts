/** Message params for the reasons why a cluster's access mode, or a member's policy, program or disk, does not allow a change. */
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { StepGroup } from './step-groups.ts';

interface OnMembers {
  readonly cluster: ClusterName;
  readonly members: readonly MemberName[];
}

export interface AccessRefusals {
  /** `groups`: the step groups that the change needs. Empty if they are not known. */
  'read-only': { readonly cluster: ClusterName; readonly groups: readonly StepGroup[] };
  'program-outdated': OnMembers;
  /** The probe did not say which program the members have, or what it allows. */
  'program-unreported': OnMembers;
  'groups-missing': OnMembers & { readonly groups: readonly StepGroup[] };
  /** The members allow no group, so they cannot be locked. Any group would do, and `group` is the suggested one. */
  'no-group': OnMembers & { readonly group: StepGroup };
  /** The run needs a lock on the members, which their disks cannot take. */
  'disk-unwritable': OnMembers & { readonly isReadOnly: boolean };
}

export type AccessProblem<K extends keyof AccessRefusals = keyof AccessRefusals> = {
  readonly [P in K]: { readonly of: P } & AccessRefusals[P];
}[K];
