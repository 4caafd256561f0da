/**
 * `lockstep recover`, `lockstep approve` and the other commands that the running service executes. Each is one command
 * of an attached console, with the same roles and approvals, followed by an exit code that a script can act on.
 */
import { connectToService, type AttachedService } from '../../adapters/console/attach.ts';
import { createConsoleChat } from '../../adapters/console/chat.ts';
import { createOutput, type TerminalOutput } from '../../adapters/console/output.ts';
import { createSession } from '../../adapters/console/session.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { findLogin } from '../../config/login.ts';
import { START_SERVICE_COMMAND } from '../../config/messages/locations.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { JsonOutput, RefusalData } from '../../json/data.ts';
import { isEnded, type RunState } from '../../domain/run/run.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import { reportLostOutput } from './console-terminal.ts';
import { acceptName } from './user-name.ts';
import { keepCompiledCode } from '../shared/compiled-code.ts';
import { isSameFile } from '../shared/directory.ts';
import { readVersion } from '../shared/installation.ts';
import { formatJsonReport, toReportError, type ReportError } from '../query/query-report.ts';
import {
  parseServiceRequest,
  SERVICE_COMMANDS,
  type ServiceCommand,
  type ServiceRequest,
} from '../help/service-syntax.ts';
import { defaultsToService, findConfiguration, findDataDir } from '../shared/setup.ts';
import {
  formatConsoleCommand,
  formatCommandWithPaths,
  formatShellHint,
  toShellMessage,
  toShellNext,
  type HintPaths,
} from '../shared/shell-hints.ts';
import { createShutdownSignal } from '../shared/signals.ts';
import { isScreen, outputLayout, writeStdout } from '../shared/terminal.ts';
import { printStderr, reportUsageError, USAGE_EXIT } from '../shared/usage-error.ts';

/** The run is not over: it has paused, or the service has stopped. */
const UNFINISHED_EXIT = 3;
const INTERRUPTED_EXIT = 130;

interface Outcome {
  readonly exitCode: number;
  /** The final version of each card that has data, in order. */
  readonly cards: readonly RenderedMessage[];
  readonly error: ReportError | null;
}

/** Returns the exit code, or null if there is no such command. */
export async function serviceCommand(name: string, args: readonly string[]): Promise<number | null> {
  const command = SERVICE_COMMANDS.find((each) => each.name === name);
  if (command === undefined) return null;
  const isJson = args.includes('--json');
  const { exitCode, cards, error } = await execute(command, args, isJson);
  if (!isJson) {
    if (error !== null) reportUsageError(error);
    return exitCode;
  }
  const summary = error?.text ?? cards.at(-1)?.message.summary ?? '';
  const results = cards.flatMap(({ data }) => data ?? []);
  return (await writeStdout(formatJsonReport({ command: name, health: null, summary, results, error }))) ? exitCode : 1;
}

function fail(exitCode: number, problem: Problem, paths?: HintPaths): Outcome {
  return { exitCode, cards: [], error: toReportError(problem, paths) };
}

async function execute(command: ServiceCommand, args: readonly string[], isJson: boolean): Promise<Outcome> {
  const request = parseServiceRequest(command, args);
  if (!request.ok) return fail(USAGE_EXIT, request.error);
  const { config, data, as, followsRun } = request.value;
  const service = await connect(request.value);
  if (!service.ok) return fail(USAGE_EXIT, service.error);
  const clustersPath = service.value.clustersPath ?? 'clusters.yaml';
  const paths = { config, data, as: acceptName(as, service.value), clustersPath, hasService: true };
  // With --json, standard output is reserved for the document, so progress goes to standard error.
  const output = isJson ? createOutput(process.stderr, false) : createOutput(process.stdout, isScreen());
  const interrupted = createShutdownSignal({ interrupts: true });
  const cards = createCardTracker(isJson && !followsRun ? null : output, paths);
  service.value.forwardTo(cards);
  try {
    const outcome = await converse(service.value, request.value, { cards, paths, interrupted });
    const exitCode = outcome.error === null ? getExitCode(command, outcome.cards, followsRun) : outcome.exitCode;
    return { ...outcome, exitCode: reportLostOutput(output) ? 1 : exitCode };
  } finally {
    service.value.disconnect();
    keepCompiledCode();
  }
}

async function connect({ config, data, as }: ServiceRequest): Promise<Result<AttachedService, Problem>> {
  const found = findDataDir({ config, data });
  if (!found.ok) return found;
  const dataDir = found.value;
  const connection = await connectToService({ dataDir, version: readVersion(), login: findLogin(getOsUser()) });
  if (connection.kind === 'problem') return err({ code: 'no-service', ...connection.problem });
  if (connection.kind === 'none') {
    const paths = { config, data, as, clustersPath: findConfiguration() ?? 'clusters.yaml' };
    const start = defaultsToService(paths) ? START_SERVICE_COMMAND : formatCommandWithPaths('start', paths);
    return err({
      code: 'no-service',
      text: `This command needs the Lockstep service, and none is running for the data directory ${dataDir}.`,
      next: `Start one with "${start}", or type the command in "${formatConsoleCommand(paths)}". If it uses another directory, add --data DIR.`,
    });
  }
  const { service } = connection;
  // Another configuration may use the same cluster name for other hosts.
  if (config === undefined || isSameFile(config, service.clustersPath ?? config)) return ok(service);
  service.disconnect();
  return err({
    code: 'no-service',
    text: `The service for the data directory ${dataDir} uses another configuration: ${service.clustersPath ?? ''}.`,
    next: 'Add --data DIR for the service that you mean, or omit --config.',
  });
}

interface Conversation {
  readonly cards: CardTracker;
  readonly paths: HintPaths;
  readonly interrupted: AbortSignal;
}

async function converse(
  service: AttachedService,
  request: ServiceRequest,
  { cards, paths, interrupted }: Conversation,
): Promise<Outcome> {
  const { backend, gone } = service;
  const stop = AbortSignal.any([interrupted, gone]);
  const chat = { ...cards, button: () => null };
  const session = createSession({ ...service, chat, ids: createIds(), name: paths.as, waitsForRuns: false });
  await session.line(request.line, stop);
  await session.settle(stop);
  const run = findRun(cards.list())?.id ?? null;
  const hint = formatShellHint(run === null ? 'runs' : `wait ${run}`, paths);
  const isOpen = (): boolean => !isAtRest(findRun(cards.list())?.state);
  if (run !== null && isOpen() && findRefusal(cards.list()) === undefined && !stop.aborted) {
    if (request.followsRun) {
      await service.follow(run);
      while (isOpen() && !stop.aborted) await raceWithAbort(cards.nextChange(), stop);
      await raceWithAbort(backend.runsIdle(), stop);
      await session.settle(stop);
    } else if (findRun(cards.list())?.state !== 'awaiting-approval')
      printStderr(`Run ${run} continues in the service. To follow it, run: ${hint}`);
  }
  const ended = (exitCode: number, problem: Problem): Outcome => ({ ...fail(exitCode, problem), cards: cards.list() });
  if (interrupted.aborted) {
    return ended(INTERRUPTED_EXIT, {
      code: 'ending',
      text: 'Stopped waiting. The service continues any work in progress.',
      next: hint,
    });
  }
  // The service's own answer comes first, even if the service has stopped right after sending it.
  const problem = cards.list().find(({ data }) => data?.kind === 'problem')?.data;
  if (problem?.kind === 'problem' && problem.code === 'ending') return fail(UNFINISHED_EXIT, problem);
  if (problem?.kind === 'problem') return fail(session.threw ? 1 : USAGE_EXIT, problem);
  if (gone.aborted && cards.list().length === 0) {
    return ended(UNFINISHED_EXIT, {
      code: 'ending',
      text: 'The service has stopped without an answer, so the command may have taken effect.',
      next: `Before you repeat it, start the service and check: ${formatShellHint('timeline', paths)}`,
    });
  }
  if (gone.aborted && isOpen()) {
    return ended(UNFINISHED_EXIT, {
      code: 'ending',
      text: 'The service has stopped. A run in progress continues when it starts again.',
      next: `Start the service, then run: ${hint}`,
    });
  }
  return { exitCode: 0, cards: cards.list(), error: null };
}

function isAtRest(state: RunState | undefined): boolean {
  return state === undefined || state === 'paused' || isEnded(state);
}

/** Returns the run that the command created or acted on, in its latest state. */
function findRun(cards: readonly RenderedMessage[]): { readonly id: string; readonly state: RunState } | undefined {
  const data = cards.findLast((card) => card.data?.kind === 'run' || card.data?.kind === 'plan')?.data;
  if (data?.kind === 'run') return { id: data.run, state: data.state };
  return data?.kind === 'plan' && data.run !== null ? { id: data.run, state: 'awaiting-approval' } : undefined;
}

function findRefusal(cards: readonly RenderedMessage[]): RefusalData | undefined {
  return cards.flatMap(({ data }) => (data?.kind === 'refusal' ? [data] : []))[0];
}

function getExitCode({ name }: ServiceCommand, cards: readonly RenderedMessage[], followsRun: boolean): number {
  const refusal = findRefusal(cards);
  if (refusal !== undefined) return isNothingToDo(refusal) ? 0 : 1;
  if (!followsRun) return 0;
  const state = findRun(cards)?.state;
  // Only a dry run and `abort --staging` succeed without a run.
  const isDryRun = cards.some(({ data }) => data?.kind === 'plan' || data?.kind === 'upgrade-preview');
  if (state === undefined) return isDryRun || name === 'abort' ? 0 : 1;
  if (state === 'paused') return UNFINISHED_EXIT;
  return state === (name === 'abort' ? 'aborted' : 'succeeded') ? 0 : 1;
}

/**
 * A job such as `reboot --needed` from cron has succeeded if the cluster is already as requested. `in-step` only says
 * that the versions are right: `recover` also gives it for a fault that it cannot repair, with a required step.
 */
function isNothingToDo({ reasons, remediation = [] }: RefusalData): boolean {
  const needsNoStep = remediation.every(({ optional }) => optional);
  return reasons.every(({ code }) => code === 'nothing-to-do' || (code === 'in-step' && needsNoStep));
}

/** The only button of such a run aborts it, which must not be offered as the next command. */
function isUnderway(data: JsonOutput | null): boolean {
  return data?.kind === 'run' && (data.state === 'approved' || data.state === 'running');
}

interface CardTracker extends ChatPort {
  /** Returns the latest version of each card that has data, with the most recently changed one last. */
  list(): readonly RenderedMessage[];
  nextChange(): Promise<void>;
}

/** Remembers the cards and prints them with commands for the shell. An input error is left to the caller to report. */
function createCardTracker(output: TerminalOutput | null, paths: HintPaths): CardTracker {
  const printer =
    output === null ? null : createConsoleChat({ output, clock: createClock(), json: false, layout: outputLayout });
  const cards = new Map<string, RenderedMessage>();
  const hidden = new Set<string>();
  let notify = (): void => undefined;
  const receive = async (
    kind: 'post' | 'edit',
    address: Address,
    id: string,
    { message, data }: RenderedMessage,
  ): Promise<DeliveryResult> => {
    const hasNext = data?.kind === 'problem' || data?.kind === 'refusal';
    const card = {
      message: toShellMessage(isUnderway(data) ? { ...message, actions: [] } : message, paths),
      data: hasNext ? { ...data, next: toShellNext(data.next, message, paths) } : data,
    };
    // A run can have a second card, such as the reply of `wait`.
    const key = data?.kind === 'run' || data?.kind === 'plan' ? (data.run ?? id) : id;
    if (data !== null) {
      cards.delete(key);
      cards.set(key, card);
    }
    // An incident's card repeats the plan of its run, which follows.
    if (data === null && message.actions.some(({ command }) => command?.startsWith('approve '))) hidden.add(id);
    if (data?.kind !== 'problem' && !hidden.has(id)) {
      const place = data === null ? address : { ...address, thread: null };
      await (kind === 'post' ? printer?.post(place, card, id) : printer?.edit(place, id, card));
    }
    notify();
    return { kind: 'delivered', externalId: id };
  };
  return {
    platform: 'console',
    post: (address, rendered, id) => receive('post', address, id, rendered),
    edit: (address, id, rendered) => receive('edit', address, id, rendered),
    list: () => [...cards.values()],
    nextChange: () =>
      new Promise((resolve) => {
        notify = resolve;
      }),
  };
}
