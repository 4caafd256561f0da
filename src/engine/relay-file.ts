/**
 * Copies a file from one member to another for the step `receive-file`. Only one chunk is in memory at a time. The
 * content is secret, so nothing that the source printed is kept except a well-formed result line.
 */
import { err, ok, type Result } from '../domain/common/result.ts';
import type { MemberName } from '../domain/common/ids.ts';
import type { StepParamsOf } from '../domain/plan/step-type.ts';
import { type CallArguments, extendCall } from '../lxd/call.ts';
import { parseStepResult } from '../lxd/step-result.ts';
import { buildChunkCall, parseTransferInfo, splitChunkOutput, TRANSFER_CHUNK_BYTES } from '../lxd/transfer.ts';
import type { ExecOutcome, ExecRequest } from '../ports/transport.ts';

export interface Relay {
  readonly params: StepParamsOf<'receive-file'>;
  readonly to: MemberName;
  /** Returns what is added to every call: the approved code, the lock and the approvers. */
  readonly runArguments: CallArguments;
  readonly exec: (member: MemberName, request: ExecRequest) => Promise<ExecOutcome>;
  /** Returns the time that is left for copying. Copying fails when there is none. */
  readonly getRemainingMs: () => number;
  /** Called after each chunk was written. Copying stops if it resolves to false and more chunks remain. */
  readonly onProgress: (copiedBytes: number, totalBytes: number) => Promise<boolean>;
}

export type RelayFailure = CallFailure | { readonly kind: 'stopped' };

export interface CallFailure {
  readonly kind: 'call-failed';
  readonly member: MemberName;
  readonly command: string;
  /** Free of the file's content. */
  readonly outcome: ExecOutcome;
}

const NO_OUTPUT = { stdout: new Uint8Array(), stderr: new Uint8Array(), truncated: false, durationMs: 0 };
const INCOMPLETE = { kind: 'lost', reason: 'incomplete-chunk', ...NO_OUTPUT } as const;
const MAX_RESULT_LINE_BYTES = 1024;

/** Resolves to the hash that the source recorded, against which the receiving member then checks its copy. */
export async function relayFile(relay: Relay): Promise<Result<string, RelayFailure>> {
  for (let chunk = 0; ; chunk += 1) {
    const read = await callMember(relay, relay.params.from, 'read-chunk', chunk);
    if (!read.ok) return read;
    const { bytes, values } = read.value;
    const info = parseTransferInfo(values);
    if (info === null || bytes.length !== Math.min(TRANSFER_CHUNK_BYTES, info.size - chunk * TRANSFER_CHUNK_BYTES)) {
      return err({ kind: 'call-failed', member: relay.params.from, command: 'read-chunk', outcome: INCOMPLETE });
    }
    const written = await callMember(relay, relay.to, 'write-chunk', chunk, bytes);
    if (!written.ok) return written;
    const copiedBytes = chunk * TRANSFER_CHUNK_BYTES + bytes.length;
    const mayContinue = await relay.onProgress(copiedBytes, info.size);
    if (copiedBytes === info.size) return ok(info.sha256);
    if (!mayContinue) return err({ kind: 'stopped' });
  }
}

interface ChunkResponse {
  readonly bytes: Uint8Array;
  readonly values: Readonly<Record<string, string>>;
}

async function callMember(
  { params, runArguments, exec, getRemainingMs }: Relay,
  member: MemberName,
  command: 'read-chunk' | 'write-chunk',
  chunk: number,
  input?: Uint8Array,
): Promise<Result<ChunkResponse, CallFailure>> {
  const fail = (outcome: ExecOutcome): Result<never, CallFailure> =>
    err({ kind: 'call-failed', member, command, outcome });
  const timeoutMs = getRemainingMs();
  if (timeoutMs <= 0) return fail({ kind: 'timed-out', ...NO_OUTPUT });
  const outcome = await exec(member, {
    call: extendCall(buildChunkCall(command, params, chunk), runArguments),
    ...(input === undefined ? {} : { input }),
    timeoutMs,
    maxOutputBytes: TRANSFER_CHUNK_BYTES + MAX_RESULT_LINE_BYTES,
  });
  if (!('stdout' in outcome)) return fail(outcome);
  const { bytes, lastLine } = splitChunkOutput(outcome.stdout);
  const result = outcome.kind === 'exited' ? parseStepResult(command, lastLine, outcome.code) : null;
  if (result?.kind === 'said' && result.status === 'done') return ok({ bytes, values: result.values });
  if (result?.kind === 'said') return fail({ ...outcome, stdout: Uint8Array.from(lastLine) });
  // The connection can be lost after the exit code has arrived, but before all of the output has.
  return fail(outcome.kind === 'exited' && outcome.code === 0 ? INCOMPLETE : { ...outcome, stdout: NO_OUTPUT.stdout });
}
