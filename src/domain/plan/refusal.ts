/** Reasons for refusing a request. The codes are part of the public JSON output. */
import type { ClusterName } from '../common/ids.ts';
import type { RichText } from '../common/rich-text.ts';

export const REFUSAL_CODES = [
  'in-step',
  'mixed-binaries',
  'schema-newer',
  'schema-inconsistent',
  'local-schema-newer',
  'quorum-lost',
  'lxd-debug',
  'patch-left-over',
  'recovery-tarball',
  'crossing-tracks',
  'member-unreachable',
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'unknown-version',
  'healing-on',
  'disk-low',
  'inventory-mismatch',
  'not-clustered',
  'lxd-missing',
  'not-a-snap',
  'upgrade-waiting',
  'latent-skew',
  'roll-forward',
  'self-healing-version',
  'crash-loop-other-cause',
  'refresh-in-progress',
  'member-pending',
  'running-differs-from-installed',
  'clock-skew',
  'probe-incomplete',
  'nobody-crash-loops',
  'somebody-serves',
  'somebody-waits',
  'stop-unsafe',
  'extension-bump-env',
  'held-elsewhere',
  'marker-unreadable',
  'raft-damaged',
  'own-row-missing',
  'strategy-not-available',
  'confirm-stop',
  'run-active',
  'not-allowed',
  'own-approval',
  'console-approval-disallowed',
  'already-decided',
  'approval-required',
  'not-admitted',
  'expired',
  'stale',
  'outside-change-window',
  'no-pending-run',
  'ambiguous-run',
  'ambiguous-incident',
  'rollback-not-possible',
  'member-not-dead',
  'several-odd-rows',
  'break-glass-required',
  'not-staged',
  'base-missing',
  'snapd-too-old',
  'local-buckets',
  'certificate-expired',
  'recover-first',
  'zfs-unsupported',
] as const;
export type RefusalCode = (typeof REFUSAL_CODES)[number];

export interface RefusalReason {
  readonly code: RefusalCode;
  readonly text: string;
  /**
   * The configured principals who are allowed to perform the action. Absent if the refusal is not about permissions.
   */
  readonly named?: readonly string[];
}

/** A refusal is an expected result, not an error. It always includes a reason and a next step. */
export interface Refusal {
  readonly cluster: ClusterName | null;
  readonly reasons: readonly RefusalReason[];
  /** The next command or action, as a message for the user. */
  readonly next: RichText;
}
