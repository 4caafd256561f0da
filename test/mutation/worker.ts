/**
 * The worker that runs the domain tests. Vitest loads it once as a test file, and it then runs the requested tests for
 * one mutant after another. Starting Vitest for each of ten thousand mutants would take most of the time. Test files
 * are reloaded every time; other modules are reloaded only for mutants that run during module loading.
 */
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { BroadcastChannel } from 'node:worker_threads';
import fc from 'fast-check';
import { type RunnerTestFile, type TestRunner, vi } from 'vitest';
import { DomainRunner } from './domain-runner.ts';
import { createTestPrioritizer } from './test-prioritizer.ts';
import {
  type WorkerResponse,
  CHANNEL,
  type Coverage,
  type DryRun,
  type MutantResponse,
  type MutantRun,
  type WorkerRequest,
  type TestOutcome,
} from './protocol.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The global state that Stryker's instrumented code reads and writes. */
interface StrykerState {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number | undefined;
  hitLimit?: number | undefined;
  mutantCoverage?: Coverage | undefined;
}

interface LoadedModule {
  readonly id: string;
  readonly imports: ReadonlySet<string>;
}

/** The part of Vitest's internal worker state that is used here. */
interface WorkerState {
  readonly config: ConstructorParameters<typeof TestRunner>[0];
  readonly evaluatedModules: {
    readonly idToModuleMap: ReadonlyMap<string, LoadedModule>;
    readonly fileToModulesMap: ReadonlyMap<string, ReadonlySet<LoadedModule>>;
    readonly invalidateModule: (module: LoadedModule) => void;
  };
}

type StartTests = (files: readonly string[], runner: DomainRunner) => Promise<readonly RunnerTestFile[]>;

const globals = globalThis as unknown as Record<string, unknown>;
const stryker = (globals['__stryker__'] ??= {}) as StrykerState;
const vitest = globals['__vitest_worker__'] as WorkerState;
const runner = new DomainRunner(vitest.config, reloadFile);
const startTests = await findStartTests();
const prioritizer = createTestPrioritizer();
/** The modules that each test file imported, directly or indirectly, when it was first loaded. */
const importedModules = new Map<string, ReadonlySet<string>>();
/** The maximum number of tests to run per test file for each mutant. Unlimited by default. */
const maxTestsPerFile = Number(process.env['LOCKSTEP_MUTANT_TESTS'] ?? Number.POSITIVE_INFINITY);

await serve();

async function serve(): Promise<void> {
  // A fixed seed makes runs reproducible. Shrinking is skipped, because any failure already kills the mutant.
  fc.configureGlobal({ seed: 20_261_123, endOnFailure: true });
  const channel = new BroadcastChannel(CHANNEL);
  const respond = (response: WorkerResponse): void => channel.postMessage(response);
  await new Promise<void>((resolve) => {
    channel.onmessage = (message: unknown) => {
      // Only the runner in this process posts to the channel, so the cast is safe.
      const { data: request } = message as { readonly data: WorkerRequest };
      if (request.kind === 'stop') resolve();
      else void handleRequest(request).then(respond);
    };
    respond({ kind: 'ready' });
  });
  channel.close();
}

async function handleRequest(request: DryRun | MutantRun): Promise<WorkerResponse> {
  try {
    return request.kind === 'dry-run' ? await runDry() : await runMutant(request);
  } catch (error) {
    return { kind: 'broken', message: String(error instanceof Error ? error.stack : error) };
  }
}

/** Loads `startTests` from the same copy of `@vitest/runner` that Vitest uses. */
async function findStartTests(): Promise<StartTests> {
  const ofVitest = createRequire(createRequire(import.meta.url).resolve('vitest/package.json'));
  const path = ofVitest.resolve('@vitest/runner');
  return ((await import(pathToFileURL(path).href)) as { readonly startTests: StartTests }).startTests;
}

async function reloadFile(file: string): Promise<unknown> {
  const { evaluatedModules } = vitest;
  for (const module of evaluatedModules.fileToModulesMap.get(file) ?? []) evaluatedModules.invalidateModule(module);
  return import(file);
}

function testFiles(): readonly string[] {
  return readdirSync(join(ROOT, 'test'), { recursive: true, encoding: 'utf8' })
    .filter((name) => /^(?:domain|procedures|planner)\/.*\.test\.ts$/.test(name))
    .sort()
    .map((name) => join(ROOT, 'test', name));
}

async function runDry(): Promise<WorkerResponse> {
  stryker.mutantCoverage = { static: {}, perTest: {} };
  runner.onTest = (id) => {
    stryker.currentTestId = id;
  };
  runner.begin({ stopsAtFailure: false, most: Number.POSITIVE_INFINITY });
  runner.want(null);
  const broken: TestOutcome[] = [];
  for (const file of testFiles()) broken.push(...findLoadFailures(await runTimed(file)));
  runner.onTest = () => {};
  return { kind: 'dry-run', tests: [...runner.tests, ...broken], coverage: stryker.mutantCoverage };
}

/** Reports each file that failed to load as a failed test, because such a file has no failing test of its own. */
function findLoadFailures(files: readonly RunnerTestFile[]): readonly TestOutcome[] {
  return files
    .filter(({ result }) => result?.state === 'fail' && result.errors !== undefined && result.errors.length > 0)
    .map(({ filepath, name, result }) => {
      const failure = result?.errors?.[0]?.message ?? 'not collected';
      return { id: `${name}#`, name: 'the file itself', file: filepath, ms: 0, failure };
    });
}

async function runMutant({ id, file, tests, hitLimit, reload }: MutantRun): Promise<MutantResponse> {
  if (reload) vi.resetModules();
  Object.assign(stryker, { activeMutant: id, hitCount: 0, hitLimit: hitLimit ?? undefined });
  runner.begin({ stopsAtFailure: true, most: maxTestsPerFile });
  const killer = (await findKiller(file, prioritizer.recent(file, tests))) ?? (await findKiller(file, tests));
  const hits = stryker.hitCount ?? 0;
  Object.assign(stryker, { activeMutant: undefined, hitCount: undefined, hitLimit: undefined });
  if (killer !== null) prioritizer.noticed(file, killer);
  return { kind: 'mutant', ran: runner.tests.length, killer, hits };
}

async function findKiller(mutated: string, tests: readonly string[] | null): Promise<TestOutcome | null> {
  runner.want(tests);
  for (const file of prioritizer.sorted(mutated, listTestFiles(mutated, tests))) {
    const [broken] = findLoadFailures(await runTimed(file));
    const failed = runner.tests.find(({ failure }) => failure !== null) ?? broken;
    if (failed !== undefined) return failed;
  }
  return null;
}

async function runTimed(file: string): Promise<readonly RunnerTestFile[]> {
  const from = performance.now();
  const done = await startTests([file], runner);
  prioritizer.took(file, performance.now() - from);
  if (!importedModules.has(file) && findLoadFailures(done).length === 0)
    importedModules.set(file, collectImports(file));
  return done;
}

function collectImports(file: string): ReadonlySet<string> {
  const { fileToModulesMap, idToModuleMap } = vitest.evaluatedModules;
  const found = new Set<string>();
  const open = [...(fileToModulesMap.get(file) ?? [])];
  for (let module = open.pop(); module !== undefined; module = open.pop()) {
    if (found.has(module.id)) continue;
    found.add(module.id);
    open.push(...[...module.imports].flatMap((id) => idToModuleMap.get(id) ?? []));
  }
  return found;
}

/**
 * Returns the files that contain these tests. Without coverage data, returns all test files that import the mutated
 * file.
 */
function listTestFiles(mutated: string, tests: readonly string[] | null): readonly string[] {
  if (tests === null) return testFiles().filter((file) => importedModules.get(file)?.has(mutated) ?? true);
  return [...new Set(tests.map((id) => join(ROOT, id.slice(0, id.indexOf('#')))))];
}
