/** A finding is one result of a diagnosis: a kind with its message params, the evidence and a remediation. */
import type { MemberName } from '../common/ids.ts';
import type { ActionParams, NextCommand } from '../message-params/actions.ts';
import type { EvidenceParams } from '../message-params/evidence.ts';
import type { FindingData } from '../message-params/finding-params.ts';
import type { Remediation } from './remediation.ts';

export type Severity = 'info' | 'warning' | 'critical';

export interface Evidence {
  readonly member: MemberName;
  readonly source: 'log' | 'row' | 'binary' | 'api' | 'snap' | 'ssh';
  /** The log line's own timestamp, or else the time when the evidence was read (epoch ms). Null if unknown. */
  readonly at: number | null;
  readonly says: EvidenceParams;
}

/**
 * A finding's remediation. The action comes from the finding itself, or from the refusal that the suggested command
 * would run into.
 */
export type FindingRemediation = Remediation<FindingData | ActionParams>;

interface FindingDetails {
  readonly severity: Severity;
  /**
   * The members whose state this finding explains, if that differs from `members`: for example, members that wait for
   * those in `members` or would fail too.
   */
  readonly covers?: readonly MemberName[];
  readonly evidence: readonly Evidence[];
  /** For version skew, the API extensions that the older LXD binary lacks, if their names are known. */
  readonly extensionsMissing: readonly string[];
  readonly way: FindingRemediation;
  /** Set if the cluster is otherwise healthy, so that an advisory on its own does not read like an alert. */
  readonly besides?: 'in-step';
}

/** A finding. Its `members` field lists the affected members in configuration order. */
export type Finding = FindingDetails & FindingData;

/** Creates a finding from its data. The remediation consists of the finding's own action, followed by `command`. */
export function createFinding(
  data: FindingData,
  { command, extensionsMissing = [], ...details }: FindingOptions & { readonly command: NextCommand },
): Finding {
  return { ...data, ...details, extensionsMissing, way: { act: data, command } };
}

type FindingOptions = Omit<FindingDetails, 'way' | 'extensionsMissing'> &
  Partial<Pick<FindingDetails, 'extensionsMissing'>>;
