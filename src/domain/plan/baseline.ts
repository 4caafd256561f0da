/** What the end of a run is compared with. */
import type { MemberName } from '../common/ids.ts';

export interface MemberTarget {
  readonly member: MemberName;
  readonly rowId: number;
  readonly extensions: number;
  readonly schema: number;
}

/** What verify holds the end against. */
export interface Baseline {
  readonly targets: readonly MemberTarget[];
  readonly databaseSchema: number;
  /** Instance pids per member before the run; each must live on unless the plan says that instances stop. */
  readonly instances: readonly { readonly member: MemberName; readonly pids: readonly number[] }[];
  /** LXCFS processes, each with the pids of the containers that it serves; without them where that is not known, as in older plans. */
  readonly lxcfs: readonly {
    readonly member: MemberName;
    readonly pid: number | null;
    readonly serves?: readonly number[];
  }[];
  /** Ids of snap changes before the run. */
  readonly changes: readonly { readonly member: MemberName; readonly ids: readonly string[] }[];
}
