interface FactValues {
  /** For example `10.0.0.2:22`. */
  address: string;
  build: { readonly version: string; readonly revision: string | null };
  architecture: string;
  /** The API extension count. `extension-names` is a hash of the extension names. */
  extensions: number;
  'extension-names': string;
  schema: number;
  installation: string;
  channel: string;
  /** Whether refreshes are held. */
  held: boolean;
  /** `mark` is a hash of the patch file's content, or null if there is no patch file. */
  'patch-file': { readonly mark: string | null };
  'local-patch-file': boolean;
  'recovery-tarball': boolean;
  'lxd-debug': boolean;
  /** Whether the snap's stop script handles the `crashed` state. */
  'stop-ends-crashed': boolean;
  'database-schema': number;
  /** The member names in the nodes table, in order. */
  rows: readonly string[];
  row: {
    readonly id: number;
    readonly address: string;
    readonly schema: number;
    readonly apiExtensions: number;
    readonly state: string;
  };
  /** `cluster.healing_threshold` in seconds. 0 means that healing is off. */
  healing: number;
}

/**
 * A fact that a plan depends on, as stored with the plan. `of` is the kind of fact and `is` its value. `about` is a
 * member name, or empty for a cluster-wide fact.
 */
export type PlanFact<K extends keyof FactValues = keyof FactValues> = {
  readonly [P in K]: { readonly of: P; readonly about: string; readonly is: FactValues[P] };
}[K];
