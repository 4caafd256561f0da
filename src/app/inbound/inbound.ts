/**
 * The single entry point for chat events: deduplicate, parse, check the user's role, handle and reply. This is the only
 * place that turns an exception into an `internal` problem.
 */
import type { RunId } from '../../domain/common/ids.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { isDiskFullError, StoreError } from '../../ports/store.ts';
import type { Address } from '../../ports/chat.ts';
import {
  formatAskForRoleHint,
  formatInternalError,
  NO_ACTION_TITLE,
  SHUTDOWN_TEXT,
} from '../../messages/answers/inbound.ts';
import { formatRefusedCommandTitle } from '../../messages/answers/refusal-titles.ts';
import { limitReplies } from '../context/audience.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal, visibleClusters } from '../context/role-checks.ts';
import { createCommandContext, type CommandContext } from '../context/command-context.ts';
import { requireCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { loadTokenCommand } from '../button-tokens/command-button.ts';
import { createRateLimiter, rateLimitProblem, type RateLimiter } from './rate-limit.ts';
import { addChatNote, type ChatNote } from '../incident/chat-note.ts';
import { parseFields, type Fields } from '../parser/parse-fields.ts';
import { buildParserHints, parseLine, type ParsedLine } from '../parser/parse.ts';
import { checkLineLength } from '../parser/tokenize.ts';
import { handleButtonClick } from './button-click.ts';
import type { Command } from '../parser/command-definition.ts';
import { NO_IMPLIED_CLUSTER, UNAVAILABLE_THREAD, type Place } from '../context/place.ts';
import { resolvePlace } from '../routing/resolve-place.ts';
import { listTargetClusters, listTargetNames } from './command-targets.ts';
import { bindThreads, findThreadRefusal } from './command-threads.ts';
import { listMentioned, prepareText, prepareValues } from './typed-text.ts';
import { submitReportForm, type TextFormSubmission } from './report-form.ts';
import { findReportTextInFields, findReportTextInLine, returnUnsavedText } from './unsaved-text.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { skipIfInterrupted } from '../context/interruption.ts';
import { trackProgressCards } from './progress-cards.ts';
import { createShutdown, type Shutdown } from './shutdown.ts';
import { formatLabeledFields } from '../../messages/answers/report-form.ts';

export interface Inbound {
  /** The platform's ID for this event. A redelivery has the same ID. */
  readonly deliveryId: string;
  readonly person: Person;
  readonly address: Address;
  /** Whether the user's own message is the root of `address.thread`. */
  readonly startsThread?: boolean;
  /** Whether `address.channel` could not be looked up, so that it may be a thread of any cluster. */
  readonly isChannelUnknown?: boolean;
  /** The `reason` of a line was entered in the form of a command button. */
  readonly body:
    | { readonly kind: 'line'; readonly text: string; readonly reason?: string | null | undefined }
    /** A slash command with named options, or a submitted form. */
    | { readonly kind: 'fields'; readonly command: string; readonly fields: Fields }
    /** A button click. `text` is the user's input if the button prompts for text. */
    | {
        readonly kind: 'press';
        readonly token: string;
        readonly text?: string | null;
        /**
         * ID of the message that contains the button, if the platform provides it. Replies go to that message's thread.
         */
        readonly message?: string | null;
      }
    /** A submitted form that `ChatApi.loadForm` has returned. */
    | ({ readonly kind: 'form' } & TextFormSubmission)
    | { readonly kind: 'note'; readonly note: ChatNote };
  /** Fires when the user stops waiting for the reply. */
  readonly detached: AbortSignal;
}

interface InboundOutcome {
  readonly kind: 'handled' | 'duplicate' | 'threw';
  /** The runs that the command acted on, whose outcome affects the console's exit code. */
  readonly runs: readonly RunId[];
  /** Whether the user passed `--no-wait`, so that a run started by the command continues in the background. */
  readonly background: boolean;
}

export type HandleInbound = (inbound: Inbound) => Promise<InboundOutcome>;

/** What is known about an event once it has been dispatched. */
type Dispatched = Omit<InboundOutcome, 'runs'>;

const HANDLED: Dispatched = { kind: 'handled', background: false };

interface Dispatcher {
  readonly commands: readonly Command[];
  readonly rateLimiter: RateLimiter;
  readonly shutdown: Shutdown;
}

export function createInbound(
  deps: AppDeps,
  commands: readonly Command[],
  shutdown: Shutdown = createShutdown(deps.timers),
): HandleInbound {
  const dispatcher = { commands, rateLimiter: createRateLimiter(deps.clock), shutdown };
  return (received) => shutdown.track(answerEvent(deps, dispatcher, received));
}

async function answerEvent(deps: AppDeps, dispatcher: Dispatcher, received: Inbound): Promise<InboundOutcome> {
  const { shutdown } = dispatcher;
  const runs = new Set<RunId>();
  const base = createCommandContext({
    deps,
    person: { ...received.person, channel: received.address.channel },
    address: received.address,
    detached: received.detached,
    stopping: shutdown.begun,
    trackRun: (run) => runs.add(run),
    parentMessage: getButtonMessageId(received),
  });
  const { close: closeProgress, ...replies } = trackProgressCards(base, shutdown.begun);
  let unsavedText = findReportText(received.body);
  const confirmSaved = (): void => {
    unsavedText = null;
  };
  const ctx = { ...base, ...replies, confirmSaved };
  try {
    const dispatching = skipIfInterrupted(dispatchEvent(ctx, dispatcher, received));
    // An event that arrives during the shutdown is only refused, so it cannot become overdue.
    const dispatched = await (shutdown.begun.aborted ? dispatching : raceWithAbort(dispatching, shutdown.overdue));
    if (dispatched?.kind === 'duplicate') unsavedText = null;
    if (dispatched != null) return { ...dispatched, runs: [...runs] };
    const isOverdue = dispatched === undefined;
    const answer = isOverdue || runs.size > 0 ? SHUTDOWN_TEXT.unfinished : SHUTDOWN_TEXT.notDone;
    await Promise.all([closeProgress(), replyWithProblem(base, { code: 'ending', ...answer })]);
    return { kind: 'handled', runs: [...runs], background: true };
  } catch (error) {
    await reportException(base, error);
    return { kind: 'threw', runs: [...runs], background: false };
  } finally {
    if (unsavedText !== null) await returnUnsavedText(base, unsavedText);
  }
}

/** Resolves to null if the event is refused because Lockstep is shutting down. */
async function dispatchEvent(
  base: CommandContext,
  { commands, rateLimiter, shutdown }: Dispatcher,
  received: Inbound,
): Promise<Dispatched | null> {
  const inbound = expandCommandButton(base.deps, received);
  const claim = await claimDelivery(base.deps, inbound);
  if (claim === 'seen') return { kind: 'duplicate', background: false };
  if (shutdown.begun.aborted) return null;
  const tooLong = received.body.kind === 'press' ? checkLineLength(received.body.text ?? '') : null;
  if (tooLong !== null) {
    await replyWithProblem(base, tooLong);
    return HANDLED;
  }
  const ctx = { ...base, place: resolveInboundPlace(base, inbound) };
  if (claim !== 'new') {
    await handleWithFullDisk(ctx, commands, inbound, claim);
    return HANDLED;
  }
  const { body } = inbound;
  if (body.kind === 'press') {
    await handleButtonClick(ctx, body.token, body.text == null ? null : await prepareText(ctx, body.text));
    return HANDLED;
  }
  if (body.kind === 'note') {
    await addChatNote(ctx, { ...body.note, text: await prepareText(ctx, body.note.text) });
    return HANDLED;
  }
  if (body.kind === 'form') {
    await submitReportForm(ctx, body);
    return HANDLED;
  }
  const parsed = parseCommand(ctx, commands, body);
  if (!(await enforceRateLimit(ctx, body, parsed, rateLimiter))) return HANDLED;
  return { kind: 'handled', background: await handleCommand(ctx, parsed, inbound) };
}

function findReportText(body: Inbound['body']): string | null {
  if (body.kind === 'form') return formatLabeledFields(body.values);
  if (body.kind === 'line') return findReportTextInLine(body.text);
  return body.kind === 'fields' ? findReportTextInFields(body.command, body.fields) : null;
}

function resolveInboundPlace({ deps, address }: CommandContext, { body, isChannelUnknown }: Inbound): Place {
  if (isChannelUnknown === true && deps.clusters.length > 1) return NO_IMPLIED_CLUSTER;
  const notedMessage = body.kind === 'note' ? body.note.messageId : undefined;
  return resolvePlace(deps, { ...address, thread: address.thread ?? notedMessage ?? null });
}

/** Converts a click on a command button into that command, as if the user had typed it. */
function expandCommandButton(deps: AppDeps, inbound: Inbound): Inbound {
  const { body } = inbound;
  if (body.kind !== 'press') return inbound;
  const text = loadTokenCommand(deps, body.token);
  return text === null ? inbound : { ...inbound, body: { kind: 'line', text, reason: body.text } };
}

function getButtonMessageId({ body }: Inbound): string | null {
  return body.kind === 'press' ? (body.message ?? null) : null;
}

/**
 * Records the chat event's delivery ID to detect duplicates. A full-disk error is returned instead of thrown, so that
 * read-only commands keep working.
 */
async function claimDelivery(deps: AppDeps, { deliveryId }: Inbound): Promise<'new' | 'seen' | StoreError> {
  try {
    return (await deps.store.claimDelivery(deliveryId, deps.clock.nowMs())) ? 'new' : 'seen';
  } catch (error) {
    if (isDiskFullError(error)) return error;
    throw error;
  }
}

/**
 * Handles an event while the disk is full. A read-only command runs and is followed by the disk error. Any other event
 * throws that error.
 */
async function handleWithFullDisk(
  ctx: CommandContext,
  commands: readonly Command[],
  inbound: Inbound,
  diskError: StoreError,
): Promise<void> {
  const { body } = inbound;
  const parsed = isCommand(body) ? parseCommand(ctx, commands, body) : null;
  if (parsed?.ok !== true) throw diskError;
  const { role } = parsed.value.command;
  if (role !== null && role !== 'view') throw diskError;
  await handleCommand(ctx, parsed, inbound);
  await replyWithProblem(ctx, diskError.problem);
}

type CommandBody = Extract<Inbound['body'], { kind: 'line' | 'fields' }>;
type ParseResult = ReturnType<typeof parseLine>;

function isCommand(body: Inbound['body']): body is CommandBody {
  return body.kind === 'line' || body.kind === 'fields';
}

function parseCommand(ctx: CommandContext, commands: readonly Command[], body: CommandBody): ParseResult {
  // Parse against only the clusters that the user may view, so that suggestions do not leak the names of other
  // clusters.
  const clusters = visibleClusters(ctx.person, ctx.deps.clusters);
  const names = clusters.map(({ name }) => name);
  const hints = { ...buildParserHints(clusters, ctx.deps.clock.nowMs()), place: ctx.place };
  return body.kind === 'line'
    ? parseLine(body.text, commands, names, hints)
    : parseFields(body.command, body.fields, commands, names, hints);
}

/** Applies the rate limit. Unparsable input counts too, because it also produces a reply. */
async function enforceRateLimit(
  ctx: CommandContext,
  body: CommandBody,
  parsed: ParseResult,
  rateLimiter: RateLimiter,
): Promise<boolean> {
  const commandText = body.kind === 'fields' ? body.command : body.text;
  const rateLimit = rateLimiter(ctx.person, parsed.ok ? parsed.value.command.name : commandText);
  if (rateLimit.kind === 'over') await replyWithProblem(ctx, rateLimitProblem(rateLimit.waitMs));
  return rateLimit.kind === 'admitted';
}

async function handleCommand(ctx: CommandContext, parsed: ParseResult, inbound: Inbound): Promise<boolean> {
  if (await refuseIfThreadUnavailable(ctx, parsed)) return false;
  if (!parsed.ok) {
    await replyWithProblem(ctx, parsed.error);
    return false;
  }
  if (await refuseIfUnauthorized(ctx, parsed.value)) return false;
  const { command, values } = parsed.value;
  const reason = inbound.body.kind === 'line' ? inbound.body.reason : null;
  const prepared = await prepareValues(ctx, command, reason ? { ...values, reason } : values);
  const place = findThreadRefusal(ctx) === null ? ctx.place : UNAVAILABLE_THREAD;
  const limited = limitReplies({ ...ctx, place }, listTargetClusters(ctx, parsed.value));
  await command.run(
    { ...(await bindThreads(limited, parsed.value, inbound)), mentioned: listMentioned(ctx, values) },
    prepared,
  );
  return values['no-wait'] === true;
}

/** Refuses a command that needs the thread's cluster if that is unavailable, and returns true if it did. */
async function refuseIfThreadUnavailable(ctx: CommandContext, parsed: ParseResult): Promise<boolean> {
  const needsThread = parsed.ok
    ? parsed.value.command.role !== null && listTargetNames(parsed.value).length === 0
    : parsed.error.code === 'missing-argument';
  const refusal = needsThread ? findThreadRefusal(ctx) : null;
  if (refusal === null) return false;
  await refuse(ctx, NO_ACTION_TITLE, refusal);
  return true;
}

/**
 * Checks the user's role on the cluster that the command names, and returns true if the command was refused. Commands
 * about a run check the role after resolving the run, and approvals are checked against the full policy.
 */
async function refuseIfUnauthorized(ctx: CommandContext, { command, values }: ParsedLine): Promise<boolean> {
  const cluster = Object.entries(command.params).find(([, param]) => param.type.kind === 'cluster')?.[0];
  const name = cluster === undefined ? null : values[cluster];
  if (command.role === null || command.role === 'approve') return false;
  if (typeof name === 'string') {
    const refusal = findRoleRefusal(ctx.person, command.role, requireCluster(ctx.deps, name));
    if (refusal === null) return false;
    await refuse(ctx, formatRefusedCommandTitle(command.name, name), refusal);
    return true;
  }
  const first = ctx.deps.clusters[0];
  if (visibleClusters(ctx.person, ctx.deps.clusters).length > 0 || first === undefined) return false;
  const reason = { code: 'not-allowed', text: 'You do not have permission to view any cluster here.' } as const;
  await refuse(ctx, formatRefusedCommandTitle(command.name, null), {
    ...buildClusterRefusal(first, [reason], formatAskForRoleHint()),
    cluster: null,
  });
  return true;
}

async function reportException(ctx: CommandContext, error: unknown): Promise<void> {
  ctx.deps.log.error('command failed with an exception', {}, error);
  const problem: Problem = error instanceof StoreError ? error.problem : { code: 'internal', ...formatInternalError() };
  try {
    await replyWithProblem(ctx, problem);
  } catch (replyError) {
    ctx.deps.log.error('failed to send the error reply', {}, replyError);
  }
}
