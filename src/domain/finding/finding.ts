/**
 * What diagnosis can say. The order of `FINDING_KINDS` is the order in which findings of one severity are shown; the first
 * group is that of the design's table, then the kinds that the recovery rules add.
 */
import type { MemberName } from '../base/ids.ts';
import type { ActSays } from '../says/acts.ts';
import type { Told } from '../says/index.ts';
import type { EvidenceSays } from '../says/evidence.ts';
import type { Way, WayCommand } from './way.ts';

export const FINDING_KINDS = [
  'in-step',
  'database-silent',
  'crash-loop-other-cause',
  'stale-counter',
  'stale-counter-while-serving',
  'mixed-binaries',
  'latent-skew',
  'upgrade-waiting',
  'schema-newer',
  'same-count-different-version',
  'self-healing-version',
  'inventory-mismatch',
  'quorum-lost',
  'heartbeat-stale',
  'daemon-down',
  'socket-missing',
  'member-unreachable',
  'auth-failed',
  'host-key-changed',
  'sudo-refused',
  'lxd-missing',
  'not-clustered',
  'member-evacuated',
  'member-pending',
  'clock-skew',
  'patch-left-over',
  'refresh-in-progress',
  'auto-refresh-not-held',
  'disk-low',
  'probe-incomplete',
  'unknown-version',
  'running-differs-from-installed',
  'dead-row-blocks',
  'refresh-blocked-by-lxd',
  'schema-inconsistent',
  'local-schema-newer',
  'own-row-missing',
  'raft-damaged',
  'healing-on',
  'lxcfs-dead',
  'unit-failed-or-disabled',
  'lxd-debug',
  'recovery-tarball',
  'extension-bump-env',
  'not-a-snap',
  'held-elsewhere',
  'marker-unreadable',
  'newer-in-channel',
  'name-outdated',
  'channel-differs',
  'raft-node-left-over',
  'refresh-failed',
  'reboot-due',
] as const;

export type FindingKind = (typeof FINDING_KINDS)[number];
export type Severity = 'info' | 'warning' | 'critical';

export interface Evidence {
  readonly member: MemberName;
  readonly source: 'log' | 'row' | 'binary' | 'api' | 'snap' | 'ssh';
  /** ms since the epoch, UTC: a log line's own time, else when it was read; null when unknown. */
  readonly at: number | null;
  readonly says: EvidenceSays;
}

/** What to do: as the finding itself says it, or as the refusal to which it would lead. */
export type FindingWay = Way<Told | ActSays>;

interface Details {
  readonly severity: Severity;
  /** Whose trouble it explains, where that is not exactly `members`: who waits for whom, who would fail as well. */
  readonly covers?: readonly MemberName[];
  readonly evidence: readonly Evidence[];
  /** Names of API extensions that the lower binary lacks, when they are known. */
  readonly extensionsMissing: readonly string[];
  readonly way: FindingWay;
  /** Nothing is wrong beside it: advice alone must not read like trouble. */
  readonly besides?: 'in-step';
}

/** `members`, of what it tells: whom it is about, in configuration order. */
export type Finding = Details & Told;

/** The finding that `told` tells; its act is told by itself, and `command` follows it. */
export function findingOf(
  told: Told,
  { command, extensionsMissing = [], ...details }: Known & { readonly command: WayCommand },
): Finding {
  return { ...told, ...details, extensionsMissing, way: { act: told, command } };
}

type Known = Omit<Details, 'way' | 'extensionsMissing'> & Partial<Pick<Details, 'extensionsMissing'>>;

const SEVERITY_RANK: Readonly<Record<Severity, number>> = { critical: 0, warning: 1, info: 2 };

/** Sorted by severity, then as in FINDING_KINDS; stable. */
export function sortFindings(findings: readonly Finding[]): readonly Finding[] {
  return [...findings].sort(
    (a, b) =>
      SEVERITY_RANK[a.severity] - SEVERITY_RANK[b.severity] ||
      FINDING_KINDS.indexOf(a.kind) - FINDING_KINDS.indexOf(b.kind),
  );
}
