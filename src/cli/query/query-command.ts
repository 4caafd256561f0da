/**
 * `lockstep status` and the other commands in `QUERIES`: run one read-only command and exit. They take no lock
 * and write nothing to the data directory, so any number of them can run beside the service.
 */
import { fstatSync } from 'node:fs';
import { isServiceListening } from '../../adapters/console/socket.ts';
import { EMPTY_STORE } from '../../adapters/sqlite/empty-store.ts';
import type { AppDeps } from '../../app/context/deps.ts';
import type { Command } from '../../app/parser/command-definition.ts';
import type { Fields } from '../../app/parser/parse-fields.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { loadConfig, type Config } from '../../config/load.ts';
import { selectLocations } from '../../config/locations.ts';
import { formatConfigProblems, type ConfigProblem } from '../../config/problem.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { LogsData } from '../../json/data.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { formatConfigErrorCount, formatProbingWithoutDatabase } from '../../messages/cli/query.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { StoreError, type Store } from '../../ports/store.ts';
import { keepCompiledCode } from '../shared/compiled-code.ts';
import { createProgressLine, withProgress } from '../shared/progress-line.ts';
import { expandBundledPaths, readVersion } from '../shared/installation.ts';
import { parseOptions, type OptionTypes, type PathOptions } from '../shared/options.ts';
import {
  buildErrorReport,
  buildReport,
  formatJsonReport,
  formatTextReport,
  getExitCode,
  isPlugin,
  toReportError,
  type Report,
  type ReportError,
} from './query-report.ts';
import { listArguments, probesClusters, QUERIES, runQuery, type QueryName } from './query.ts';
import type { ServiceProber } from './service-prober.ts';
import { formatCommandWithPaths, formatShellHint, toShellNext, type HintPaths } from '../shared/shell-hints.ts';
import { createShutdownSignal } from '../shared/signals.ts';
import { preferSmallHeap } from '../shared/small-heap.ts';
import { outputLayout, writeStdout } from '../shared/terminal.ts';
import { printStderr, reportUsageError } from '../shared/usage-error.ts';

export async function queryCommand(name: QueryName, args: readonly string[]): Promise<number> {
  // Node.js would exit with code 1, which a monitoring system reads as a warning.
  const crashed = new AbortController();
  process.on('uncaughtException', (error) => crashed.abort(error));
  const interrupted = createShutdownSignal({ interrupts: true });
  const exitCode = await runAndPrint(name, args, { interrupted, crashed: crashed.signal });
  // With code 3, it may have ended before most of its code was compiled.
  if (name === 'status' && exitCode !== 3) keepCompiledCode();
  return exitCode;
}

interface StatusOptions {
  readonly config?: string | undefined;
  readonly data?: string | undefined;
  /** Defaults to all clusters. */
  readonly cluster?: string | undefined;
}

/** Runs `lockstep status` as part of another command, and returns its exit code. It installs no signal handlers. */
export function runStatus({ config, data, cluster }: StatusOptions): Promise<number> {
  const args = [
    ...(config === undefined ? [] : [`--config=${config}`]),
    ...(data === undefined ? [] : [`--data=${data}`]),
    ...(cluster === undefined ? [] : [cluster]),
  ];
  const { signal } = new AbortController();
  return runAndPrint('status', args, { interrupted: signal, crashed: signal });
}

interface Signals {
  readonly interrupted: AbortSignal;
  /** Its reason is the uncaught error. */
  readonly crashed: AbortSignal;
}

interface Invocation extends PathOptions {
  readonly name: QueryName;
  readonly command: Command;
  readonly subjects: readonly string[];
  readonly options: Fields;
  /** The file for the members' answers. */
  readonly save: string | undefined;
}

async function runAndPrint(name: QueryName, args: readonly string[], signals: Signals): Promise<number> {
  const warnings: string[] = [];
  const report = await produceReport(name, args, signals, warnings).catch((error: unknown) =>
    buildErrorReport(name, toCrashError(error)),
  );
  // `logs` probes no cluster, so it has no health even after an error.
  const shown = name === 'logs' ? { ...report, health: null } : report;
  const isPrinted = await printReport(shown, args.includes('--json') ? 'json' : 'text', warnings);
  // Warnings come last, so that the summary stays the first line for a caller that merges both streams.
  for (const warning of warnings) printStderr(warning);
  if (isPrinted) return report.results.some(hasReadError) ? 1 : getExitCode(report);
  return isPlugin(name) ? getExitCode({ ...report, health: 'unknown' }) : 1;
}

function hasReadError(result: Report['results'][number]): boolean {
  return 'error' in result && result.error !== null;
}

/** Returns false if standard output could not be written. A monitoring plugin reports its errors there too. */
async function printReport(report: Report, format: 'json' | 'text', warnings: string[]): Promise<boolean> {
  if (format === 'json') return writeStdout(formatJsonReport(report));
  if (report.file !== null) {
    const isWritten = 'isWritten' in report.file ? report.file.isWritten : await writeStdout(report.file);
    // A run's file only lists its packages. Its card follows, and so stays on the screen.
    if (!isWritten || report.command !== 'runs') return isWritten;
  }
  const [first] = report.results;
  if (first?.kind === 'logs') return printLog(first, warnings);
  const layout = outputLayout();
  // In a pipe, a row stays on one line for `grep`.
  const width = LISTS.has(report.command) && !process.stdout.isTTY ? Infinity : layout.width;
  const text = formatTextReport(report, { ...layout, width });
  if (report.error === null || isPlugin(report.command)) return writeStdout(text);
  process.stderr.write(text);
  return true;
}

const LISTS: ReadonlySet<QueryName> = new Set(['members', 'instances', 'warnings', 'operations']);

/** Standard output gets only the lines of the log. */
async function printLog(data: LogsData, warnings: string[]): Promise<boolean> {
  if (data.error !== null) {
    reportUsageError(data.error);
    return true;
  }
  const { formatLogData, listLogRemarks } = await import('../../chat/views/logs.ts');
  warnings.push(...listLogRemarks(data).map((remark) => `lockstep: ${toVisibleLine(remark)}`));
  return writeStdout(formatLogData(data));
}

async function produceReport(
  name: QueryName,
  args: readonly string[],
  signals: Signals,
  warnings: string[],
): Promise<Report> {
  const parsed = parseInvocation(name, await QUERIES[name](), args);
  if (!parsed.ok) return buildErrorReport(name, toReportError(parsed.error));
  const invocation = parsed.value;
  const { config, data } = invocation;
  const located = selectLocations({ need: 'database', cwd: process.cwd(), config, data });
  if (!located.ok) return buildErrorReport(name, toReportError(located.error));
  const loaded = loadConfig({ ...located.value.sources, clusters: 'required', chats: 'ignore' });
  if (!loaded.ok) return buildErrorReport(name, toConfigError(loaded.error, config));
  const configWarnings = expandBundledPaths(formatConfigProblems(loaded.value.warnings));
  if (configWarnings !== '') warnings.push(configWarnings.trimEnd());
  const hasService = await isServiceListening(loaded.value.dataDir);
  const paths = { config, data, clustersPath: loaded.value.clustersPath ?? 'clusters.yaml', hasService };
  const service = name === 'status' && hasService ? await startServiceProbes(invocation, loaded.value) : null;
  try {
    const store = await openStore(invocation, loaded.value, warnings);
    const report = store.ok
      ? await answer(invocation, { config: loaded.value, store: store.value, service, paths, warnings }, signals)
      : store;
    return report.ok ? report.value : buildErrorReport(name, toReportError(report.error, paths));
  } finally {
    service?.close();
  }
}

/** An argument that is not a cluster's exact name has to be parsed first, so its probe starts later. */
async function startServiceProbes(
  { subjects }: Invocation,
  { clusters, dataDir }: Config,
): Promise<ServiceProber | null> {
  const expected = clusters.filter(({ name }) => subjects.length === 0 || name === subjects[0]);
  return (await import('./service-prober.ts')).connectServiceProber(dataDir, readVersion(), expected);
}

/** Parses the arguments. The command's own options come from its definition, which later validates their values. */
function parseInvocation(name: QueryName, command: Command, args: readonly string[]): Result<Invocation, Problem> {
  const own = Object.entries(command.params).filter(([, { place }]) => place === 'option');
  const types: OptionTypes = {
    ...Object.fromEntries(own.map(([option, { type }]) => [option, type.kind === 'flag' ? 'boolean' : 'string'])),
    ...(name === 'explain' && { save: 'string' }),
    json: 'boolean',
    config: 'string',
    data: 'string',
  };
  const usage = formatShellUsage(name);
  const parsed = parseOptions(args, types, usage);
  if (!parsed.ok) return parsed;
  const values: Readonly<Record<string, string | boolean | undefined>> = parsed.value.values;
  const { rest } = parsed.value;
  const extra = rest[listArguments(command).length];
  if (extra !== undefined)
    return err({ code: 'bad-argument', ...ARGUMENT_ERRORS.unexpectedArgument(name, extra, usage) });
  if (values['json'] === true && values['format'] !== undefined) {
    return err({
      code: 'bad-argument',
      text: '--json and --format cannot be used together.',
      next: 'Use --format json for the full export, or --json for the newest entries.',
    });
  }
  const getText = (option: string): string | undefined => values[option]?.toString();
  return ok({
    name,
    command,
    // An empty argument, as from an unset shell variable, is the same as none.
    subjects: rest.filter((word) => word.trim() !== ''),
    options: Object.fromEntries(own.map(([option]) => [option, values[option] ?? ''])),
    save: getText('save'),
    config: getText('config'),
    data: getText('data'),
  });
}

/** A probe needs no database, so one that cannot be read only causes a warning there. */
async function openStore(
  { command, options }: Invocation,
  { dataDir }: Config,
  warnings: string[],
): Promise<Result<Store, Problem>> {
  const { openStoreIfPresent } = await import('./query-deps.ts');
  const opened = await openStoreIfPresent(dataDir);
  if (!opened.ok) {
    if (!probesClusters(command)) return opened;
    warnings.push(`lockstep: warning: ${toVisibleLine(formatProbingWithoutDatabase(opened.error.text))}`);
    return ok(EMPTY_STORE);
  }
  const showsHistory = !probesClusters(command) || (command.name === 'status' && (options['since'] ?? '') !== '');
  if (opened.value === null && showsHistory) {
    const { text, next } = STORAGE_ERRORS.absent(dataDir);
    warnings.push(`lockstep: warning: ${toVisibleLine(`${text} ${next}`)}`);
  }
  return ok(opened.value ?? EMPTY_STORE);
}

const INTERRUPTED: Problem = { code: 'ending', text: 'The command was interrupted.', next: 'Run it again.' };

interface Environment {
  readonly config: Config;
  readonly store: Store;
  readonly service: ServiceProber | null;
  readonly paths: HintPaths;
  /** Collects the lines for standard error. */
  readonly warnings: string[];
}

async function answer(
  invocation: Invocation,
  { config, store, service, paths, warnings }: Environment,
  { interrupted, crashed }: Signals,
): Promise<Result<Report, Problem>> {
  const { name, subjects, options, save } = invocation;
  const { createQueryDeps } = await import('./query-deps.ts');
  const opened = await createQueryDeps(config, store, { service, keepsAnswers: save !== undefined });
  const progress = createProgressLine();
  try {
    const wantsImage = String(options['format']).toLowerCase() === 'png';
    if (wantsImage && process.stdout.isTTY) {
      const command = formatShellHint([name, ...subjects, '--format', 'png'].join(' '), paths);
      return err({
        code: 'bad-argument',
        text: 'A PNG image cannot be written to a terminal.',
        next: `${command} > timeline.png`,
      });
    }
    if ((options['format'] ?? '') !== '') await preferSmallHeap();
    const deps = wantsImage ? await withImageRenderer(opened.deps) : opened.deps;
    const stop = AbortSignal.any([interrupted, crashed]);
    const running = runQuery(deps, { ...invocation, interrupted: stop, onProgress: progress.show });
    await raceWithAbort(running, stop);
    crashed.throwIfAborted();
    if (stop.aborted) return err(INTERRUPTED);
    const answers = await running;
    if (!answers.ok) return answers;
    if (save !== undefined) {
      const saved = await (await import('./save-answers.ts')).saveAnswers(save, opened, answers.value);
      if (!saved.ok) return saved;
      warnings.push(toVisibleLine(saved.value));
    }
    const forShell = answers.value.map((each) => ({
      ...each,
      cards: each.cards.map((card) => withShellError(card, paths)),
    }));
    const report = buildReport(name, forShell, paths);
    // It reads from the store, which is closed before the report is printed.
    const streamed = forShell[0]?.cards[0]?.streamedFile;
    if (streamed === undefined) return ok(report);
    // Any other output may reach the terminal, where it would mix with the progress.
    if (!fstatSync(process.stdout.fd).isFile()) progress.clear();
    const isWritten = await writeStdout(withProgress(streamed, progress.show, interrupted));
    return interrupted.aborted ? err(INTERRUPTED) : ok({ ...report, file: { isWritten } });
  } finally {
    progress.clear();
    await opened.close();
  }
}

/** Rewrites the command that the card's data suggests after a failed read. */
function withShellError(card: RenderedMessage, paths: HintPaths): RenderedMessage {
  const { data, message } = card;
  if (data === null || !('error' in data) || data.error === null) return card;
  return { ...card, data: { ...data, error: { ...data.error, next: toShellNext(data.error.next, message, paths) } } };
}

async function withImageRenderer(deps: AppDeps): Promise<AppDeps> {
  return { ...deps, imageRenderer: (await import('../../adapters/image/resvg.ts')).createImageRenderer() };
}

function toConfigError(problems: readonly ConfigProblem[], config: string | undefined): ReportError {
  const errors = problems.filter(({ severity }) => severity === 'error').length;
  const command = formatCommandWithPaths('config validate', { config });
  return {
    code: 'config-invalid',
    text: formatConfigErrorCount(errors),
    next: `Fix ${errors === 1 ? 'it' : 'them'}, then run: ${command}`,
    problems: problems.map((problem) => ({ ...problem, next: expandBundledPaths(problem.next) })),
  };
}

function toCrashError(error: unknown): ReportError {
  if (error instanceof StoreError) return toReportError(error.problem);
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return {
    code: 'internal',
    text: `Internal error: ${details.replaceAll(/\s+/g, ' ')}`,
    next: 'Run "lockstep doctor". If the error persists, report it with this output.',
    problems: [],
  };
}
