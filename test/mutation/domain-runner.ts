/**
 * A Vitest test runner for mutation testing. It runs only the requested tests, can stop at the first failure, reports
 * nothing and writes no snapshots. Activating a mutant is the worker's job.
 */
import { type RunnerTask, type RunnerTestFile, TestRunner } from 'vitest';
import type { TestOutcome } from './protocol.ts';

type Config = ConstructorParameters<typeof TestRunner>[0];

export class DomainRunner extends TestRunner {
  /** Called with the test's ID before each test, and with undefined after it. */
  onTest: (id: string | undefined) => void = () => {};
  private wanted: ReadonlySet<string> | null = null;
  private stopsAtFailure = false;
  private most = Number.POSITIVE_INFINITY;
  private seen: TestOutcome[] = [];
  private readonly load: (file: string) => Promise<unknown>;

  constructor(config: Config, load: (file: string) => Promise<unknown>) {
    super(config);
    this.load = load;
  }

  /** Clears the recorded results. At most `most` tests per file will run, spread evenly over the file. */
  begin(options: { readonly stopsAtFailure: boolean; readonly most: number }): void {
    this.stopsAtFailure = options.stopsAtFailure;
    this.most = options.most;
    this.seen = [];
  }

  /** Selects the tests to run. Pass null to run all of them. */
  want(tests: readonly string[] | null): void {
    this.wanted = tests === null ? null : new Set(tests);
  }

  /** Runs the callback directly, without Vitest's tracing. */
  override trace = <T>(_name: string, attributes: Record<string, unknown> | (() => T), work?: () => T): T => {
    const run = typeof attributes === 'function' ? attributes : work;
    if (run === undefined) throw new Error('nothing to run');
    return run();
  };

  get tests(): readonly TestOutcome[] {
    return this.seen;
  }

  override importFile(file: string): Promise<unknown> {
    return this.load(file);
  }

  onCollected(files: readonly RunnerTestFile[]): void {
    for (const file of files) {
      const tests = listTests(file);
      const wanted = tests.filter((test) => this.wanted === null || this.wanted.has(getTestId(test)));
      const stride = Math.max(1, wanted.length / this.most);
      const chosen = new Set(wanted.filter((_, index) => Math.floor(index % stride) === 0));
      for (const test of tests) if (!chosen.has(test)) test.mode = 'skip';
    }
  }

  override async onBeforeRunTask(test: RunnerTask): Promise<void> {
    if (this.stopsAtFailure && this.seen.at(-1)?.failure != null) test.mode = 'skip';
    await super.onBeforeRunTask(test);
  }

  override onBeforeTryTask(test: RunnerTask): void {
    super.onBeforeTryTask(test);
    this.onTest(getTestId(test));
  }

  override onAfterRunTask(test: RunnerTask): void {
    this.onTest(undefined);
    const failure = test.result?.state === 'fail' ? (test.result.errors?.[0]?.message ?? 'failed') : null;
    this.seen.push({
      id: getTestId(test),
      name: getFullName(test),
      file: test.file.filepath,
      ms: test.result?.duration ?? 0,
      failure,
    });
    super.onAfterRunTask(test);
  }

  /** Overridden so that snapshot files are never written. */
  override async onAfterRunSuite(): Promise<void> {}
}

function listTests(task: RunnerTask): readonly RunnerTask[] {
  return task.type === 'suite' ? task.tasks.flatMap(listTests) : [task];
}

function getTestId(test: RunnerTask): string {
  return `${test.file.name}#${getFullName(test)}`;
}

function getFullName(test: RunnerTask): string {
  const prefix = test.suite === undefined || test.suite.name === '' ? '' : `${getFullName(test.suite)} › `;
  return `${prefix}${test.name}`;
}
