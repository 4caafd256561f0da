/** The calls that copy a file between members, one chunk at a time (`member/lib/transfer.sh`). */
import { type MemberName, requireRunId, type RunId } from '../domain/common/ids.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { buildCall } from './call.ts';
import { parseCount } from './parse/bytes.ts';

export const TRANSFER_CHUNK_BYTES = 4 * 1024 * 1024;
const MAX_TRANSFER_BYTES = 1024 * TRANSFER_CHUNK_BYTES;
const NEWLINE = 10;
const REMOVE_TIMEOUT_S = 20;

interface TransferFile {
  readonly run: RunId;
  readonly file: string;
}

export function buildChunkCall(
  command: 'read-chunk' | 'write-chunk',
  { run, file }: TransferFile,
  chunk: number,
): MemberCall {
  return buildCall(command, { run: requireRunId(run), file, chunk });
}

export function buildRemoveTransfersCall(run: RunId): MemberCall {
  return buildCall('remove-transfers', { run: requireRunId(run), timeout: REMOVE_TIMEOUT_S });
}

/** Lists the members on which the plan publishes or receives a file. */
export function listTransferMembers({ stages }: Pick<Plan, 'stages'>): readonly MemberName[] {
  const members = stages
    .flatMap(({ steps }) => steps)
    .flatMap(({ call, member }) => {
      if (call.kind === 'receive-file') return [call.from, member];
      // A cluster of one member has no receiver.
      return call.kind === 'stage-certificate' ? [member] : [];
    });
  return [...new Set(members)];
}

/** Splits the output of `read-chunk` into the secret bytes and the last line, which is all that may be recorded. */
export function splitChunkOutput(stdout: Uint8Array): { readonly bytes: Uint8Array; readonly lastLine: Uint8Array } {
  const end = stdout.subarray(0, -1).lastIndexOf(NEWLINE);
  return { bytes: stdout.subarray(0, Math.max(0, end)), lastLine: stdout.subarray(end + 1) };
}

export interface TransferInfo {
  readonly size: number;
  readonly sha256: string;
}

/** Parses the values of the result line of `read-chunk`. */
export function parseTransferInfo(values: Readonly<Record<string, string>>): TransferInfo | null {
  const { bytes, sha256 = '' } = values;
  const size = parseCount(bytes);
  return size !== null && size <= MAX_TRANSFER_BYTES && /^[0-9a-f]{64}$/.test(sha256) ? { size, sha256 } : null;
}
