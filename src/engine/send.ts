/**
 * Sends one call to one member and converts the transport outcome to a step result. Only an exit code shows what
 * happened. A lost connection or a timeout leaves the outcome unknown, and a failure to connect means that nothing was
 * sent.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { MemberName } from '../domain/common/ids.ts';
import { redactOutput } from '../domain/common/redact-secrets.ts';
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import type { StepNote } from '../domain/timeline/run-details.ts';
import { extendTimeout } from '../domain/observation/cluster-config.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { getStepTraits } from '../domain/plan/step-table.ts';
import type { StepParamsOf } from '../domain/plan/step-type.ts';
import { listCalledMembers, type PlanStep } from '../domain/plan/step.ts';
import type { Run } from '../domain/run/run.ts';
import { mayHaveRun, mayHaveTakenEffect, requireStepRecord, type Step } from '../domain/run/steps.ts';
import { type CallArguments, extendCall, parseCall } from '../lxd/call.ts';
import { buildCheckCall, buildStepCall } from '../lxd/compile.ts';
import { formatLockOwner, type LockOwner } from '../lxd/lock.ts';
import { isSudoRefusal } from '../lxd/parse/sudo.ts';
import { getCodeHash } from '../lxd/program.ts';
import { parseStepProgress, parseStepResult } from '../lxd/step-result.ts';
import { buildRemoveTransfersCall, listTransferMembers } from '../lxd/transfer.ts';
import { formatTransferProgress, formatTransferStopped } from '../messages/runs/transfer.ts';
import type { ExecOutcome, ExecOutput, ExecRequest } from '../ports/transport.ts';
import { loadApprovers } from './approvers.ts';
import type { PostconditionResult } from './deps.ts';
import { findRejection } from './rejection.ts';
import { type CallFailure, relayFile } from './relay-file.ts';
import type { RunContext } from './run-context.ts';

/** Maximum length of the script output that is recorded for a step. */
const MAX_OUTPUT_CHARS = 2_000;
const CHECK_TIMEOUT_MS = 30_000;
/** How often a long file transfer reports its progress in the run's thread. */
const PROGRESS_INTERVAL_MS = 60_000;
const SUDO_REFUSED: StepNote = { code: 'sudo-refused' };

export interface SendResult {
  /**
   * `not-sent` guarantees that nothing ran, which includes a call that the member rejected. If `retriable` is also set,
   * the member may be reachable again shortly.
   */
  readonly kind: 'done' | 'failed' | 'unknown' | 'not-sent';
  readonly retriable: boolean;
  readonly note: StepNote;
  readonly exitCode: number | null;
  readonly output: string | null;
  /** Everything that the call has printed, if it has exited. It is not recorded. */
  readonly stdout?: Uint8Array;
}

/**
 * Sends the step's approved call, adding only the lock that it requires, the approvers for the member's journal and
 * the hash of a copied file. There is no way to send a different one. The caller must have recorded the intent while
 * holding the run's lease, and `run` must be the run from before that.
 */
export async function sendStep(
  context: RunContext,
  run: Run,
  step: Step,
  approvers: readonly string[],
): Promise<SendResult> {
  const sent = await sendCall(context, run, step, approvers);
  const isRepeat = sent.note.code === 'not-sent' && mayHaveTakenEffect(requireStepRecord(run, step));
  return isRepeat ? { ...sent, note: { ...sent.note, wasSentEarlier: true } } : sent;
}

function sendCall(context: RunContext, run: Run, step: Step, approvers: readonly string[]): Promise<SendResult> {
  const text = run.compiled.find(({ id, member }) => id === step.id && member === step.member)?.text;
  const call = text === undefined ? null : parseCall(text);
  if (call === null) throw new Error(`run ${run.id} has no call for step ${step.key}`);
  if (step.call.kind === 'receive-file') return sendFile(context, run, step, { params: step.call, call, approvers });
  const extended = extendCall(call, buildRunArguments(context, approvers));
  return callMembers(step, (member) => send(context, run, step, extended, member), isStillOpen);
}

/** Whether the result of sending a polled step leaves its outcome open. */
export function isStillOpen({ kind, note }: SendResult): boolean {
  return kind === 'unknown' || (note.code === 'answer' && note.status === 'waiting');
}

/**
 * Calls the step's members in parallel. The step is done if all are. A result that is still open comes before a failure,
 * so that an operator who marks the step as done skips no member that the pause has not named.
 */
async function callMembers<Result extends SendResult | ProgressResult>(
  step: PlanStep,
  callMember: (member: MemberName) => Promise<Result>,
  isOpen: (result: Result) => boolean,
): Promise<Result> {
  const members = listCalledMembers(step);
  if (members.includes(step.member)) return callMember(step.member);
  const results = await Promise.all(members.map(async (member) => ({ member, result: await callMember(member) })));
  const rank = ({ result }: { readonly result: Result }): number =>
    result.kind === 'done' ? 2 : Number(!isOpen(result));
  const [first] = results.sort((a, b) => rank(a) - rank(b));
  if (first === undefined) throw new Error(`step ${step.id} calls no member`);
  const calls = results
    .filter(({ result }) => result.kind !== 'done')
    .map(({ member, result }) => ({ member, note: result.note }));
  return calls.length === 0 ? first.result : { ...first.result, note: { ...first.result.note, calls } };
}

interface FileStep {
  readonly params: StepParamsOf<'receive-file'>;
  readonly call: MemberCall;
  readonly approvers: readonly string[];
}

/** Copying changes only a draft, so a failure counts as a step that was not sent. */
async function sendFile(
  context: RunContext,
  run: Run,
  step: Step,
  { params, call, approvers }: FileStep,
): Promise<SendResult> {
  const { clock, failpoints, notify } = context.deps;
  const runArguments = buildRunArguments(context, approvers);
  let reportedAt = clock.monotonicMs();
  const deadline = reportedAt + step.timeoutMs;
  const copied = await relayFile({
    params,
    to: step.member,
    runArguments: { ...runArguments, code: getCodeHash() },
    exec: (member, request) => exec(context, { member }, request),
    getRemainingMs: () => deadline - clock.monotonicMs(),
    async onProgress(copiedBytes, totalBytes) {
      await failpoints.hit('mid-transfer', step);
      if (copiedBytes < totalBytes && clock.monotonicMs() - reportedAt >= PROGRESS_INTERVAL_MS) {
        reportedAt = clock.monotonicMs();
        notify(run.id, formatTransferProgress({ ...params, to: step.member, copiedBytes, totalBytes }));
      }
      return !context.draining.aborted && context.journal.read().abortRequestedBy === null;
    },
  });
  if (copied.ok) return send(context, run, step, extendCall(call, { ...runArguments, sha256: copied.value }));
  if (copied.error.kind === 'call-failed') return readTransferFailure(context, copied.error);
  const stopped = notSent({ code: 'text', text: formatTransferStopped() }, { retriable: false });
  // After a shutdown, the next process must repeat the step, which it does not do for one that has failed.
  return context.draining.aborted ? { ...stopped, kind: 'unknown' } : stopped;
}

function readTransferFailure(context: RunContext, failure: CallFailure): SendResult {
  const { member, outcome } = failure;
  const retriable = outcome.kind === 'lost' || outcome.kind === 'unreachable';
  return notSent({ code: 'transfer-failed', member, why: describeCallFailure(context, failure) }, { retriable });
}

function describeCallFailure({ cluster }: RunContext, { command, outcome }: CallFailure): StepNote {
  const rejection = findRejection(cluster, command, outcome);
  if (rejection !== null) return { code: 'rejected', rejection, hasNeverRun: true };
  if (outcome.kind !== 'exited') return toStepNote(outcome);
  if (wasRefusedBySudo(outcome)) return SUDO_REFUSED;
  const result = parseStepResult(command, outcome.stdout, outcome.code);
  return result.kind === 'said'
    ? { code: 'answer', status: result.status, values: result.values }
    : toStepNote(outcome);
}

/**
 * Removes the files that the run has published or received, because they hold secrets and can be large. Returns a
 * warning if any may remain. Like all cleanup, it names no code hash.
 */
export async function removeTransferFiles(context: RunContext, run: Run): Promise<readonly RunEvent[]> {
  if (!run.steps.some(mayHaveRun)) return [];
  const call = buildRemoveTransfersCall(run.id);
  const left = await Promise.all(
    listTransferMembers(run.plan).map(async (member) => {
      const outcome = await exec(context, { member }, { call, timeoutMs: CHECK_TIMEOUT_MS });
      const result = outcome.kind === 'exited' ? parseStepResult(call.command, outcome.stdout, outcome.code) : null;
      return result?.kind === 'said' && result.status === 'done' ? [] : [member];
    }),
  );
  const members = left.flat();
  return members.length === 0 ? [] : [{ code: 'copies-left', run: run.id, members }];
}

/**
 * Sends a step that only reverts the run's own changes, such as its patch file or upgrade settings, outside the plan's
 * order. The call names no code hash, because cleanup must still work after Lockstep or the member was updated.
 */
export async function sendCleanup(
  context: RunContext,
  run: Run,
  step: Step,
  options: CallArguments,
): Promise<SendResult> {
  const approvers = loadApprovers(context, run);
  const call = extendCall(buildStepCall(step), {
    mode: 'cleanup',
    ...options,
    ...buildRunArguments(context, approvers),
  });
  return send(context, run, step, call);
}

/** The member enforces `lock` only for steps that require it. For the others, it identifies the run in the logs. */
function buildRunArguments(context: RunContext, approvers: readonly string[]): CallArguments {
  return { lock: formatLockOwner(getLockOwner(context)), approver: approvers };
}

function getLockOwner({ deps, id }: RunContext): LockOwner {
  return { installation: deps.leaseClient.installation, run: id };
}

async function send(
  context: RunContext,
  run: Run,
  step: Step,
  call: MemberCall,
  member = step.member,
): Promise<SendResult> {
  const timeoutMs = computeExecTimeoutMs(context, step);
  const { needsNewConnection } = getStepTraits(step.call.kind);
  const request = { call, timeoutMs, startWithinMs: timeoutMs - step.timeoutMs };
  const outcome = await exec(context, { member }, { ...request, ...(needsNewConnection && { needsNewConnection }) });
  const rejection = findRejection(context.cluster, step.call.kind, outcome);
  if (rejection === null || outcome.kind !== 'exited') return readOutcome(context, step, outcome);
  const note = { code: 'rejected', rejection, hasNeverRun: !mayHaveRun(requireStepRecord(run, step)) } as const;
  return { kind: 'not-sent', retriable: false, note, exitCode: outcome.code, output: getOutputTail(outcome) };
}

/** Like cleanup, a check names no code hash. */
export async function checkPostcondition(context: RunContext, step: PlanStep): Promise<PostconditionResult> {
  const timeoutMs = extendTimeout(CHECK_TIMEOUT_MS, context.cluster.ssh);
  const outcome = await exec(context, step, { call: buildCheckCall(step), timeoutMs });
  const rejection = findRejection(context.cluster, step.call.kind, outcome);
  if (rejection !== null) return { kind: 'unknown', note: { code: 'look-rejected', rejection } };
  if (outcome.kind !== 'exited') return { kind: 'unknown', note: toStepNote(outcome) };
  if (wasRefusedBySudo(outcome)) return { kind: 'unknown', note: SUDO_REFUSED };
  return context.deps.catalog.readCheck(step, outcome.stdout, outcome.code);
}

export interface ProgressResult {
  readonly kind: 'done' | 'failed' | 'not-done' | 'open';
  readonly note: StepNote;
  readonly output: string | null;
}

/**
 * Runs the check of a polled step. It may wait on a member for as long as the step itself. A member that is done is added
 * to `finished`, and is not asked again.
 */
export function checkProgress(
  context: RunContext,
  step: PlanStep,
  finished: Map<MemberName, ProgressResult>,
): Promise<ProgressResult> {
  const check = async (member: MemberName): Promise<ProgressResult> => {
    const result = finished.get(member) ?? (await checkMemberProgress(context, { ...step, member }));
    if (result.kind === 'done') finished.set(member, result);
    return result;
  };
  return callMembers(step, check, (result) => result.kind === 'open' && !needsOperator(result.note));
}

export function needsOperator({ code }: StepNote): boolean {
  return code === 'look-rejected' || code === 'host-key';
}

async function checkMemberProgress(context: RunContext, step: PlanStep): Promise<ProgressResult> {
  const timeoutMs = computeExecTimeoutMs(context, step);
  const outcome = await exec(context, step, { call: buildCheckCall(step), timeoutMs });
  const rejection = findRejection(context.cluster, step.call.kind, outcome);
  if (rejection !== null) return { kind: 'open', note: { code: 'look-rejected', rejection }, output: null };
  if (outcome.kind !== 'exited') return { kind: 'open', note: toStepNote(outcome), output: null };
  const output = getOutputTail(outcome);
  if (wasRefusedBySudo(outcome)) return { kind: 'open', note: SUDO_REFUSED, output };
  const progress = parseStepProgress(step.call.kind, outcome.stdout, outcome.code);
  if (progress === null) return { kind: 'open', note: { code: 'look-exit', exit: outcome.code }, output };
  const { status, values } = progress;
  if (status === 'not-done') return { kind: status, note: { code: 'look', found: status }, output };
  return { kind: status === 'waiting' ? 'open' : status, note: { code: 'answer', status, values }, output };
}

async function exec(
  { deps, cluster }: RunContext,
  step: Pick<PlanStep, 'member'>,
  request: ExecRequest,
): Promise<ExecOutcome> {
  // The member may have been removed from the configuration since the run was planned.
  const member = cluster.members.find(({ name }) => name === step.member);
  if (member === undefined) return { kind: 'unreachable', reason: 'not-configured' };
  return deps.transport.exec({ cluster: cluster.name, member, ssh: cluster.ssh }, request);
}

function readOutcome(context: RunContext, step: PlanStep, outcome: ExecOutcome): SendResult {
  switch (outcome.kind) {
    case 'exited': {
      if (wasRefusedBySudo(outcome)) return notSent(SUDO_REFUSED, { retriable: false });
      const { stdout, code } = outcome;
      const { kind, note } = context.deps.catalog.readStep(step, stdout, code);
      return { kind, retriable: false, note, exitCode: code, output: getOutputTail(outcome), stdout };
    }
    case 'signalled':
    case 'timed-out':
    case 'lost':
      return {
        kind: 'unknown',
        retriable: false,
        note: toStepNote(outcome),
        exitCode: null,
        output: getOutputTail(outcome),
      };
    case 'unreachable':
    case 'auth-failed':
    case 'host-key-refused':
      return notSent(toStepNote(outcome), { retriable: outcome.kind === 'unreachable' });
    default:
      return assertNever(outcome);
  }
}

function notSent(why: StepNote, { retriable }: { readonly retriable: boolean }): SendResult {
  return { kind: 'not-sent', retriable, note: { code: 'not-sent', why }, exitCode: null, output: null };
}

/**
 * Detects that sudo refused to run the call. Steps never call sudo themselves and always print a result to stdout
 * when they finish, so a sudo error with empty stdout means that nothing ran.
 */
function wasRefusedBySudo(outcome: Extract<ExecOutcome, { kind: 'exited' }>): boolean {
  return outcome.code !== 0 && outcome.stdout.length === 0 && isSudoRefusal(decodeUtf8(outcome.stderr));
}

function toStepNote(outcome: ExecOutcome): StepNote {
  switch (outcome.kind) {
    case 'exited':
      return { code: 'exit', exit: outcome.code };
    case 'signalled':
      return { code: 'signal', signal: outcome.signal };
    case 'timed-out':
      return { code: 'no-answer' };
    case 'lost':
      return { code: 'connection-lost' };
    case 'unreachable':
      return { code: outcome.sign === 'host-key' ? 'login-refused' : 'unreachable' };
    case 'auth-failed':
      return { code: 'login-refused' };
    case 'host-key-refused':
      return { code: 'host-key', reason: outcome.reason };
    default:
      return assertNever(outcome);
  }
}

function getOutputTail({ stdout, stderr }: ExecOutput): string | null {
  const both = [decodeUtf8(stdout), decodeUtf8(stderr)].filter((text) => text.trim() !== '').join('\n');
  // Redact before cutting, which could separate a secret from the name by which it is recognized.
  return both === '' ? null : redactOutput(both).slice(-MAX_OUTPUT_CHARS);
}

/** Decodes UTF-8. Invalid bytes become replacement characters. */
function decodeUtf8(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/**
 * Returns the timeout for one exec of a step: the step's own timeout, the connection timeout, and a margin so that the
 * timeout on the member fires first.
 */
export function computeExecTimeoutMs({ cluster }: RunContext, step: PlanStep): number {
  return step.timeoutMs + cluster.ssh.timeoutMs + 2_000;
}
