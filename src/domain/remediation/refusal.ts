/** Reasons for refusing a request. The codes are part of the public JSON output. */
import type { RefusalCode } from '../finding/refusal-codes.ts';
import type { ClusterName } from '../common/ids.ts';
import type { RichText } from '../common/rich-text.ts';
import type { RemediationStep } from './remediation-step.ts';
import type { HasPackaging } from '../observation/packaging.ts';

export interface RefusalReason {
  readonly code: RefusalCode;
  readonly text: string;
  /**
   * The configured principals who are allowed to perform the action. Absent if the refusal is not about permissions.
   */
  readonly named?: readonly string[];
}

/** A refusal is an expected result, not an error. It always includes a reason and a next step. */
export interface Refusal extends HasPackaging {
  readonly cluster: ClusterName | null;
  readonly reasons: readonly RefusalReason[];
  /** The next command or action, as a message for the user. */
  readonly next: RichText;
  /** The cluster's remediation list, if its state is the reason. `next` is then the first required step. */
  readonly remediation?: readonly RemediationStep[];
}
