/** Reasons against a recovery that lie in the state of the members. */
import type { MemberName } from '../../common/ids.ts';
import type { About, Plain } from './about.ts';

export interface HealthRefusals {
  'patch-unread': About;
  'patch-there': About;
  'tarball-there': About;
  /** Whose failure no fatal line explains by the version. */
  'not-behind': About;
  'snapd-at-work': About;
  'voters-unreached': Plain;
  'voters-stopped': { readonly stopped: number; readonly voters: number };
  /** Nobody waits: the live database could not be read. */
  healing: { readonly thresholdS: number; readonly waiting: readonly MemberName[] };
  clocks: { readonly spreadMs: number; readonly limitMs: number };
  /** So many times the size of the database must be free. */
  'disk-low': About & { readonly factor: number };
  'disk-unread': About;
  'changes-unread': About;
  'processes-unread': About;
  'buckets-unread': Plain;
  'heartbeat-unread': About;
  'daemon-unclear': About;
}
