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
import type { ClusterConfig, Member } from '../domain/observation/cluster-config.ts';
import type { FailedReach } from '../domain/observation/observation.ts';
import { buildCall, type CallArguments } from '../lxd/call.ts';
import {
  parseInstanceListing,
  parseMemberLog,
  parseOperationListing,
  parseWarningListing,
  type ListingOutput,
} from '../lxd/parse/listings.ts';
import { parseStepResult } from '../lxd/step-result.ts';
import { PROBE_READ_ERRORS } from '../messages/probe-errors.ts';
import type { ExecOutcome } from '../ports/transport.ts';
import { type ConnectingDeps, readFrame, withNewTransport } from './read-frame.ts';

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

/** Covers connecting and the commands' own time limits. A member sends at most 4 MiB of records. */
const LIMITS = { timeoutMs: 60_000, maxOutputBytes: 5 * 1024 * 1024 };

export function createMemberReader(deps: ConnectingDeps): MemberReader {
  async function read<T>(
    { cluster, member, signal }: ReadTarget,
    command: string,
    args: CallArguments,
    parse: (output: ListingOutput) => ReadResult<T>,
  ): Promise<ReadResult<T>> {
    if (signal.aborted) return err({ kind: 'failed', member: member.name, text: PROBE_READ_ERRORS.stopping() });
    const build = (nonce: string) => buildCall(command, { nonce, ...args });
    const { outcome, frame } = await withNewTransport(deps, signal, (own) =>
      readFrame(own, cluster, member, build, LIMITS),
    );
    if (!frame.ok) return err(toFailure(member.name, command, outcome, frame.error));
    return parse({ member: member.name, parts: frame.value.parts });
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

function toFailure(member: string, command: string, outcome: ExecOutcome, reach: FailedReach): ReadFailure {
  // An installed program refuses a command or an argument that was added after it.
  const result = outcome.kind === 'exited' ? parseStepResult(command, outcome.stdout, outcome.code) : null;
  if (result?.kind === 'said' && result.status === 'refused') return { kind: 'program-outdated', member };
  if (reach.kind === 'program-missing') return { kind: 'program-missing', member };
  return { kind: ['garbled', 'slow'].includes(reach.kind) ? 'failed' : 'ssh-failed', member, text: reach.text };
}
