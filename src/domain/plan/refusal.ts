/** Why something is not done. The codes are part of the JSON lines. */
import type { ClusterName } from '../common/ids.ts';
import type { Phrase } from '../common/rich-text.ts';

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
  /** Principals who may, as the configuration names them; absent where it is not about who. */
  readonly named?: readonly string[];
}

/** Not an error: an answer. Always with a reason and a way forward. */
export interface Refusal {
  readonly cluster: ClusterName | null;
  readonly reasons: readonly RefusalReason[];
  /** The next command or act, in words. */
  readonly next: Phrase;
}
