/** The expected state against which a finished run is verified. */
import type { MemberName } from '../common/ids.ts';

export interface MemberTarget {
  readonly member: MemberName;
  readonly rowId: number;
  readonly extensions: number;
  readonly schema: number;
}

/**
 * Each member's expected API extension count and schema version, and the pre-run state that verification compares the
 * cluster with. A member has no entry in a list that could not be read from it.
 */
export interface Baseline {
  readonly targets: readonly MemberTarget[];
  readonly databaseSchema: number;
  /** Instance PIDs per member before the run. The run's start record has their names. */
  readonly instances: readonly { readonly member: MemberName; readonly pids: readonly number[] }[];
  /**
   * LXCFS processes. `serves` lists the PIDs of the containers that use the process, and is absent if unknown, as in
   * older plans.
   */
  readonly lxcfs: readonly {
    readonly member: MemberName;
    readonly pid: number | null;
    readonly serves?: readonly number[];
  }[];
  /** IDs of the snapd changes that existed before the run. */
  readonly changes: readonly { readonly member: MemberName; readonly ids: readonly string[] }[];
}
