/**
 * The messages between the Stryker test runner and the worker that runs the tests. They are two threads of one process.
 */
export const CHANNEL = 'domain-mutants';

/** Hit counts per mutant, in Stryker's format. */
export interface Coverage {
  readonly static: Readonly<Record<string, number>>;
  readonly perTest: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export interface DryRun {
  readonly kind: 'dry-run';
}

export interface MutantRun {
  readonly kind: 'mutant';
  /** Stryker's ID of the mutant. */
  readonly id: string;
  /** The absolute path of the mutated file. */
  readonly file: string;
  /**
   * The tests that cover the mutant. Null for a static mutant, which runs during module loading and can affect any
   * test.
   */
  readonly tests: readonly string[] | null;
  /** More hits than this indicate an infinite loop. */
  readonly hitLimit: number | null;
  /** True if modules must be reloaded, because this mutant or the previous one is active during module loading. */
  readonly reload: boolean;
}

export type WorkerRequest = DryRun | MutantRun | { readonly kind: 'stop' };

export interface TestOutcome {
  readonly id: string;
  readonly name: string;
  readonly file: string;
  readonly ms: number;
  /** The failure message, or null if the test passed. */
  readonly failure: string | null;
}

export interface DryRunResponse {
  readonly kind: 'dry-run';
  readonly tests: readonly TestOutcome[];
  readonly coverage: Coverage;
}

export interface MutantResponse {
  readonly kind: 'mutant';
  readonly ran: number;
  /** The first test that failed. No further tests run after it. */
  readonly killer: TestOutcome | null;
  readonly hits: number;
}

/** Reports an error in the worker itself. */
interface ErrorResponse {
  readonly kind: 'broken';
  readonly message: string;
}

export type WorkerResponse = { readonly kind: 'ready' } | DryRunResponse | MutantResponse | ErrorResponse;
