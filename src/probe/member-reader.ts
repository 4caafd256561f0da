/**
 * Reads a list or the log from one member. Each request uses its own transport, because a transport runs one exec per
 * member at a time, and the log is needed most while a run's step is waiting on that member.
 */
import { err } from '../domain/common/result.ts';
import type {
  InstanceRecord,
  Listing,
  MemberLog,
  OperationRecord,
  ReadFailure,
  ReadResult,
  RecordSource,
  WarningRecord,
} from '../domain/listings/records.ts';
import { type ClusterConfig, extendTimeout, type Member } from '../domain/observation/cluster-config.ts';
import { buildCall, type CallArguments } from '../lxd/call.ts';
import { parseFrame } from '../lxd/parse/frame.ts';
import {
  parseInstanceListing,
  parseMemberLog,
  parseOperationListing,
  parseWarningListing,
  type ListingOutput,
} from '../lxd/parse/listings.ts';
import { parseStepResult } from '../lxd/step-result.ts';
import { PROBE_READ_ERRORS } from '../messages/probe-errors.ts';
import type { Ids } from '../ports/system.ts';
import type { ExecOutcome, Transport } from '../ports/transport.ts';
import { classifyExecFailure } from './reachability.ts';

export interface MemberReaderDeps {
  /** Creates a new transport on each call. The reader closes it. */
  readonly connect: () => Transport;
  readonly ids: Pick<Ids, 'token'>;
}

export interface ReadTarget {
  readonly cluster: ClusterConfig;
  readonly member: Member;
  /** Ends the request early, with a failure. */
  readonly signal: AbortSignal;
}

export interface LogRange {
  readonly maxLines: number;
  readonly sinceMs: number | null;
}

/** No method rejects because of a member. */
export interface MemberReader {
  instances(target: ReadTarget, source: RecordSource): Promise<ReadResult<Listing<InstanceRecord>>>;
  warnings(target: ReadTarget, source: RecordSource): Promise<ReadResult<Listing<WarningRecord>>>;
  /** `scope` must be `per-project` for a daemon that cannot list the operations of all projects at once. */
  operations(target: ReadTarget, scope: 'all-projects' | 'per-project'): Promise<ReadResult<Listing<OperationRecord>>>;
  log(target: ReadTarget, range: LogRange): Promise<ReadResult<MemberLog>>;
}

/** Covers connecting and the time limits that the commands apply on the member. */
const TIMEOUT_MS = 60_000;
/** A member sends at most 4 MiB of records. */
const MAX_OUTPUT_BYTES = 5 * 1024 * 1024;

export function createMemberReader({ connect, ids }: MemberReaderDeps): MemberReader {
  async function read<T>(
    { cluster, member, signal }: ReadTarget,
    command: string,
    args: CallArguments,
    parse: (output: ListingOutput) => ReadResult<T>,
  ): Promise<ReadResult<T>> {
    if (signal.aborted) return err({ kind: 'failed', member: member.name, text: PROBE_READ_ERRORS.stopping() });
    const nonce = ids
      .token()
      .replace(/[^A-Za-z0-9_-]/g, '')
      .slice(0, 64);
    const transport = connect();
    const closeTransport = (): void => void transport.close();
    signal.addEventListener('abort', closeTransport, { once: true });
    try {
      const timeoutMs = extendTimeout(TIMEOUT_MS, cluster.ssh);
      const outcome = await transport.exec(
        { cluster: cluster.name, member, ssh: cluster.ssh },
        { call: buildCall(command, { nonce, ...args }), timeoutMs, maxOutputBytes: MAX_OUTPUT_BYTES },
      );
      const failure = findFailure(member.name, command, outcome);
      if (failure !== null) return err(failure);
      const frame = parseFrame('stdout' in outcome ? outcome.stdout : new Uint8Array(), nonce);
      if (!frame.ok) return err({ kind: 'failed', member: member.name, text: frame.error.text });
      return parse({ member: member.name, parts: frame.value.parts });
    } finally {
      signal.removeEventListener('abort', closeTransport);
      await transport.close();
    }
  }

  return {
    instances: (target, source) => read(target, 'list-instances', { source }, parseInstanceListing),
    warnings: (target, source) => read(target, 'list-warnings', { source }, parseWarningListing),
    operations(target, scope) {
      const args = { 'per-project': scope === 'per-project' ? 'yes' : undefined };
      return read(target, 'list-operations', args, parseOperationListing);
    },
    log(target, { maxLines, sinceMs }) {
      const args = { lines: maxLines, since: sinceMs === null ? undefined : Math.ceil(sinceMs / 1000) };
      return read(target, 'read-log', args, (output) => parseMemberLog(output, maxLines));
    },
  };
}

function findFailure(member: string, command: string, outcome: ExecOutcome): ReadFailure | null {
  // An installed program refuses a command or an argument that was added after it.
  const result = outcome.kind === 'exited' ? parseStepResult(command, outcome.stdout, outcome.code) : null;
  if (result?.kind === 'said' && result.status === 'refused') return { kind: 'program-outdated', member };
  const reach = classifyExecFailure(outcome);
  if (reach === null || reach.kind === 'answered') return null;
  if (reach.kind === 'program-missing') return { kind: 'program-missing', member };
  return { kind: reach.kind === 'garbled' ? 'failed' : 'ssh-failed', member, text: reach.text };
}
