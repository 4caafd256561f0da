/** What diagnosis says of a cluster: a kind with its values, the evidence, and what to do next. */
import type { MemberName } from '../common/ids.ts';
import type { ActSays } from '../message-params/acts.ts';
import type { Told } from '../message-params/index.ts';
import type { EvidenceSays } from '../message-params/evidence.ts';
import type { Way, WayCommand } from './remediation.ts';
import { FINDING_KINDS } from './finding-kinds.ts';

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
