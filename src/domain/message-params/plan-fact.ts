/** One fact that a plan rests on, as it is stored with the plan. `src/messages/plans/facts.ts` has the words. */
interface FactValues {
  /** `10.0.0.2:22` */
  address: string;
  build: { readonly version: string; readonly revision: string | null };
  architecture: string;
  /** How many, and the mark of their names. */
  extensions: number;
  'extension-names': string;
  schema: number;
  installation: string;
  channel: string;
  /** Whether refreshes are held. */
  held: boolean;
  /** The mark of its text; null where there is none. */
  'patch-file': { readonly mark: string | null };
  'local-patch-file': boolean;
  'recovery-tarball': boolean;
  'lxd-debug': boolean;
  /** What the snap's stop script can do. */
  'stop-ends-crashed': boolean;
  'database-schema': number;
  /** Names, in their order. */
  rows: readonly string[];
  row: {
    readonly id: number;
    readonly address: string;
    readonly schema: number;
    readonly apiExtensions: number;
    readonly state: string;
  };
  /** `cluster.healing_threshold` in s; 0 where it is off. */
  healing: number;
}

/** `about`: a member's name; empty for what is one for the cluster. */
export type PlanFact<K extends keyof FactValues = keyof FactValues> = {
  readonly [P in K]: { readonly of: P; readonly about: string; readonly is: FactValues[P] };
}[K];
