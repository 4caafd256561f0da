/**
 * The reporter for all vitest suites. It prints progress, vitest's own report of each failure, a bounded failure
 * report, and a line of counts that `.ci/lib.sh` parses. Use `--reporter=default` to list every file instead.
 *
 * If LOCKSTEP_TEST_RECORD names a file, it gets one line per test file: the result, the seconds and the path, separated by tabs.
 */
import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import { DefaultReporter, type TestCase, type TestModule, type TestSuite } from 'vitest/node';
import { type Failure, formatFailures, truncateLine } from './failure-report.ts';
import { formatMissingPrograms } from './programs.ts';

type TestError = NonNullable<ReturnType<TestCase['result']>['errors']>[number];
type RunEnd = Parameters<DefaultReporter['onTestRunEnd']>;

const PROGRESS_EVERY_MS = 20_000;

export class SummaryReporter extends DefaultReporter {
  readonly #listedSuites: readonly string[];
  #listsTests = false;
  /** The names of the tests to run, for each file of which only some were asked for. */
  #namePatterns = new Map<string, RegExp | undefined>();
  #files = 0;
  #filesDone = 0;
  #testsDone = 0;
  #progressAt = performance.now();

  /** For `listedSuites`, which have a few slow tests, it prints a line for each test and everything that they log. */
  constructor(listedSuites: readonly string[]) {
    super({ summary: false });
    this.#listedSuites = listedSuites;
  }

  override onTestRunStart(specifications: Parameters<DefaultReporter['onTestRunStart']>[0]): void {
    super.onTestRunStart(specifications);
    this.#files = specifications.length;
    this.#filesDone = 0;
    this.#testsDone = 0;
    this.#namePatterns = new Map(specifications.map(({ moduleId, testNamePattern }) => [moduleId, testNamePattern]));
    this.#listsTests = specifications.some(({ project }) => this.#listedSuites.includes(project.name));
    this.silent = this.#listsTests ? false : 'passed-only';
  }

  override onTestCaseResult(test: TestCase): void {
    super.onTestCaseResult(test);
    this.#testsDone += 1;
    this.#printProgress();
    const { state } = test.result();
    // Printed at once, because a suite that is interrupted or times out never reaches its final report.
    if (state === 'failed') {
      const { name, where, message } = this.#failureOf(formatTestName(test), test.result().errors ?? []);
      const lines = message.split('\n').slice(0, this.#listsTests ? undefined : 1);
      this.log([`FAIL ${name}`, lines, where ?? []].flat().map(truncateLine).join('\n     '));
    }
    if (state === 'passed' && this.#listsTests) {
      this.log(`ok   ${formatTestName(test)} (${formatSeconds(test.diagnostic()?.duration ?? 0)})`);
    }
  }

  protected override printTestModule(module: TestModule): void {
    this.#filesDone += 1;
    recordFile(module);
  }

  #printProgress(): void {
    if (this.#listsTests || performance.now() - this.#progressAt < PROGRESS_EVERY_MS) return;
    this.#progressAt = performance.now();
    this.log(`${this.#filesDone} of ${this.#files} test files done, ${this.#testsDone} tests`);
  }

  /** The last line replaces vitest's summary. */
  override reportTestSummary(): void {}

  override onTestRunEnd(...[modules, unhandled, reason]: RunEnd): void {
    super.onTestRunEnd(modules, unhandled, reason);
    const tests = modules.flatMap((module) => [...module.children.allTests()]).filter((test) => this.#isChosen(test));
    const count = (state: string): number => tests.filter((test) => test.result().state === state).length;
    const failures = [
      ...modules.flatMap((module) => this.#failuresIn(module)),
      ...unhandled.map((error) => this.#failureOf('an error outside any test', [error])),
    ];
    const skipped = tests.length - count('passed') - count('failed');
    const notes = skipped > 0 ? formatMissingPrograms() : [];
    this.log(failures.length > 0 ? formatFailures(failures) : ['', ...notes].join('\n'));
    this.log(
      `Ran ${modules.length} test ${modules.length === 1 ? 'file' : 'files'} in ${formatSeconds(this.end - this.start)}.`,
    );
    this.log(`tests: ${count('passed')} passed, ${failures.length} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  }

  /** Vitest reports the tests that a name pattern leaves out as skipped. */
  #isChosen(test: TestCase): boolean {
    return this.#namePatterns.get(test.module.moduleId)?.test(formatMatchedName(test)) ?? true;
  }

  /** Lists the failed tests, and the errors of files or suites that failed to load or had a failing hook. */
  #failuresIn(module: TestModule): readonly Failure[] {
    const broken = [module, ...module.children.allSuites()].filter((suite) => suite.errors().length > 0);
    return [
      ...[...module.children.allTests('failed')].map((test) =>
        this.#failureOf(formatTestName(test), test.result().errors ?? [], test.meta().timeline),
      ),
      ...broken.map((suite) => this.#failureOf(`${formatTestName(suite)} (setup or teardown)`, suite.errors())),
    ];
  }

  #failureOf(name: string, [error]: readonly TestError[], timeline: readonly string[] = []): Failure {
    const frames = (error?.stacks ?? []).filter(({ file }) => !file.includes('node_modules')).slice(0, 3);
    const locations = frames.map(({ file, line }) => `${relative(this.ctx.config.root, file)}:${line}`);
    return {
      name,
      message: `${error?.name ?? 'Error'}: ${error?.message ?? 'no message'}\n${error?.diff ?? ''}`,
      where: locations.length === 0 ? null : `at ${locations.join(', from ')}`,
      timeline,
    };
  }
}

function recordFile(module: TestModule): void {
  const file = process.env['LOCKSTEP_TEST_RECORD'];
  if (file === undefined) return;
  const { collectDuration, duration } = module.diagnostic();
  const seconds = ((collectDuration + duration) / 1000).toFixed(1);
  appendFileSync(file, `${module.ok() ? 'passed' : 'failed'}\t${seconds}\t${module.relativeModuleId}\n`);
}

/** The name that a name pattern is matched against. */
export function formatMatchedName(test: TestCase): string {
  return test.fullName.replaceAll(' > ', ' ');
}

function formatTestName(entity: TestCase | TestSuite | TestModule): string {
  return entity.type === 'module' ? entity.relativeModuleId : `${entity.module.relativeModuleId} > ${entity.fullName}`;
}

function formatSeconds(ms: number): string {
  return `${Math.round(ms / 1000)} s`;
}
