/** Reasons for refusing a recovery because of the members' state. */
import type { MemberName } from '../../common/ids.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

export interface HealthRefusals {
  'patch-unread': WithMembers;
  'patch-there': WithMembers;
  'tarball-there': WithMembers;
  /** Members whose newest fatal log line does not show version skew as the cause. */
  'not-behind': WithMembers;
  'snapd-at-work': WithMembers;
  'voters-unreached': WithoutMembers;
  'voters-stopped': { readonly stopped: number; readonly voters: number };
  /**
   * Cluster healing is on and cannot be turned off. If `waiting` is empty, the reason is that the live database could
   * not be read.
   */
  healing: { readonly thresholdS: number; readonly waiting: readonly MemberName[] };
  clocks: { readonly spreadMs: number; readonly limitMs: number };
  /** `factor` is the required free space as a multiple of the database size. */
  'disk-low': WithMembers & { readonly factor: number };
  'disk-unread': WithMembers;
  'changes-unread': WithMembers;
  'processes-unread': WithMembers;
  'buckets-unread': WithoutMembers;
  'heartbeat-unread': WithMembers;
  'daemon-unclear': WithMembers;
}
