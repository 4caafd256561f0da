/** A `MemberReader` that answers with given records, and builders for those records. */
import { err, ok } from '../../../src/domain/common/result.ts';
import type {
  InstanceRecord,
  LogLine,
  OperationRecord,
  ReadFailure,
  ReadResult,
  WarningRecord,
} from '../../../src/domain/listings/records.ts';
import type { MemberReader, ReadTarget } from '../../../src/probe/member-reader.ts';
import { NOW } from '../observation/observation.ts';

export interface FakeRecords {
  readonly instances?: readonly InstanceRecord[];
  readonly warnings?: readonly WarningRecord[];
  readonly operations?: readonly OperationRecord[];
  readonly log?: readonly LogLine[];
  /** By member name. */
  readonly failures?: Readonly<Record<string, ReadFailure>>;
}

export interface FakeReader extends MemberReader {
  /** Each request so far, such as `instances m1 live`. */
  readonly requests: readonly string[];
}

export const DUMPED_AT = NOW - 3_600_000;

export function createFakeReader(records: FakeRecords = {}): FakeReader {
  const requests: string[] = [];
  const answer = <T>({ member }: ReadTarget, what: string, how: string, value: T): Promise<ReadResult<T>> => {
    requests.push(`${what} ${member.name} ${how}`.trim());
    const failure = records.failures?.[member.name];
    return Promise.resolve(failure === undefined ? ok(value) : err(failure));
  };
  const list = <T>(target: ReadTarget, what: string, how: string, found: readonly T[] = []) =>
    answer(target, what, how, { records: found, isTruncated: false, dumpedAt: how === 'disk' ? DUMPED_AT : null });
  return {
    requests,
    instances: (target, source) => list(target, 'instances', source, records.instances),
    warnings: (target, source) => list(target, 'warnings', source, records.warnings),
    operations: (target, scope) => list(target, 'operations', scope, records.operations),
    log: (target) => answer(target, 'log', '', { lines: records.log ?? [], limit: null }),
  };
}

export function anInstance(member: string, name: string, more: Partial<InstanceRecord> = {}): InstanceRecord {
  return { member, project: 'default', name, type: 'container', lastRecorded: 'running', ...more };
}

export function aWarning(member: string, type: string, more: Partial<WarningRecord> = {}): WarningRecord {
  const times = { firstSeenAt: NOW - 600_000, lastSeenAt: NOW - 20_000 };
  const rest = { project: null, severity: 'low', entity: null, count: 1, message: '' };
  return { id: `${member}-${type}`, member, type, status: 'new', ...times, ...rest, ...more };
}

export function anOperation(member: string, description: string, more: Partial<OperationRecord> = {}): OperationRecord {
  const rest = { createdAt: NOW - 95_000, mayCancel: false, resources: [], error: null };
  const id = '6916c8a6-9b7d-4abd-90b3-aedfec7ec7da';
  return { id, member, class: 'task', description, status: 'running', ...rest, ...more };
}

/** The journal of a member that was downgraded and has failed to start `rounds` times since. */
export function buildCrashLoopLog(rounds: number): readonly LogLine[] {
  const round = (count: number): readonly (readonly [string, string])[] => [
    ['lxd.daemon', '=> Starting LXD'],
    ['lxd.daemon', 'level=info msg="LXD is starting" mode=normal'],
    [
      'lxd.daemon',
      "Error: Failed to initialize global database: This cluster member's version is behind, please upgrade",
    ],
    ['lxd.daemon', '=> LXD failed to start'],
    ['systemd', `snap.lxd.daemon.service: Scheduled restart job, restart counter is at ${count}.`],
  ];
  const lines = [
    ['lxd.daemon', '=> Stop reason is: snap refresh'] as const,
    ...Array.from({ length: rounds }, (_, index) => round(index + 1)).flat(),
  ];
  return lines.map(([program, text], index) => ({ at: NOW - (lines.length - index) * 400, program, text }));
}
