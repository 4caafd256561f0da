/** A finding is one result of a diagnosis: a kind with its facts, and the evidence. The planner adds the advice. */
import type { MemberName } from '../common/ids.ts';
import type { EvidenceParams } from './evidence.ts';
import { type FindingData, type FindingKind, getKindDefinition } from './finding-kinds.ts';
import type { ProblemId } from '../observation/known-problems.ts';

export type Severity = 'info' | 'warning' | 'critical';

export interface Evidence {
  readonly member: MemberName;
  readonly source: 'log' | 'row' | 'binary' | 'api' | 'snap' | 'ssh';
  /** The log line's own timestamp, or else the time when the evidence was read (epoch ms). Null if unknown. */
  readonly at: number | null;
  readonly says: EvidenceParams;
}

/** One of the things that a finding is about. Without a severity, it has that of the finding. */
export interface FindingSubject extends Omit<ProblemId, 'kind'> {
  readonly severity?: Severity;
  /** See `measureExtent`. */
  readonly extent?: number;
}

interface FindingDetails {
  readonly severity: Severity;
  /** Absent if the finding is about its members themselves. Unlike the lists in `says`, it is never truncated. */
  readonly subjects?: readonly FindingSubject[];
  /**
   * The members whose state this finding explains, if that differs from `members`: for example, members that wait for
   * those in `members` or would fail too.
   */
  readonly covers?: readonly MemberName[];
  readonly evidence: readonly Evidence[];
  /** For version skew, the API extensions that the older LXD binary lacks, if their names are known. */
  readonly extensionsMissing: readonly string[];
  /** Set if the cluster is otherwise healthy, so that an advisory on its own does not read like an alert. */
  readonly besides?: 'in-step';
  /** Set on a warning that is shown as informational, because all of its problems are accepted. */
  readonly isAccepted?: true;
}

/** A finding. Its `members` field lists the affected members in configuration order. */
export type Finding = FindingDetails & FindingData;

export function createFinding(data: FindingData, { extensionsMissing = [], ...details }: FindingOptions): Finding {
  return { ...data, ...details, extensionsMissing };
}

/** See `KindDefinition.risksSecondCopy`. */
export function risksSecondCopy<K extends FindingKind>({ kind, says }: FindingData<K>): boolean {
  return getKindDefinition(kind).risksSecondCopy?.(says) ?? false;
}

/** See `KindDefinition.affectsOnlyClients`. */
export function affectsOnlyClients<K extends FindingKind>({ kind, says }: FindingData<K>): boolean {
  return getKindDefinition(kind).affectsOnlyClients?.(says) ?? false;
}

/** See `FindingTraits.blocksVersionChange`. */
export function blocksVersionChange(finding: FindingData): boolean {
  return getKindDefinition(finding.kind).blocksVersionChange === true && !affectsOnlyClients(finding);
}

/** See `KindDefinition.suggestsRecovery`. */
export function suggestsRecovery<K extends FindingKind>({ kind, says }: FindingData<K>): boolean {
  return getKindDefinition(kind).suggestsRecovery?.(says) ?? false;
}

/** Whether the finding only stands for an open problem that the probe could not see. */
export function isUnverified({ kind, says }: Finding): boolean {
  return kind === 'source-unreadable' && says.of === 'problem';
}

/** Whether this kind of finding says that the cluster is healthy. */
export function isHealthyKind(kind: string | null | undefined): boolean {
  return kind === 'in-step';
}

type FindingOptions = Omit<FindingDetails, 'extensionsMissing'> & Partial<Pick<FindingDetails, 'extensionsMissing'>>;
