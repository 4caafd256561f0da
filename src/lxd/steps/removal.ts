/** Steps that remove a dead member from the cluster. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatBoundedInt, formatWaitSeconds } from '../call.ts';
import { estimateDatabaseReadMs, polledTimeoutMs, waitTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

const MIN_DUMP_TIMEOUT_MS = 60_000;
const MAX_DUMP_TIMEOUT_MS = 600_000;
/** The last attempt of `remove-raft-entry` can begin just before its wait ends, and makes three requests. */
const LAST_ATTEMPT_MS = 30_000;

export const dumpDatabase: StepType<StepParamsOf<'dump-database'>> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: (_params, member) =>
    Math.min(Math.round(MIN_DUMP_TIMEOUT_MS + estimateDatabaseReadMs(member)), MAX_DUMP_TIMEOUT_MS),
  trustsEarlyCheck: true,
  joinsPreviousAttempt: true,
  leavesRunArtifacts: true,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};

export const rescueInstances: StepType<StepParamsOf<'rescue-instances'>> = {
  effect: 'once',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  buildArguments: ({ run, rowId, instances, start, withBackups, host }) => ({
    run: requireRunId(run),
    node: formatRowId(rowId),
    instances: instances.map(formatRowId),
    start: start.map(formatRowId),
    backups: withBackups.map(formatRowId),
    ...(host === undefined ? {} : { host }),
  }),
};

export const removeMember: StepType<StepParamsOf<'remove-member'>> = {
  effect: 'once',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  buildArguments: ({ run, rowId, recordsSha256 }) => ({
    run: requireRunId(run),
    node: formatRowId(rowId),
    records: recordsSha256,
  }),
};

export const removeRaftEntry: StepType<StepParamsOf<'remove-raft-entry'>> = {
  effect: 'idempotent',
  timeoutMs: (params) => waitTimeoutMs(params) + LAST_ATTEMPT_MS,
  joinsPreviousAttempt: true,
  mayFailTransiently: true,
  buildArguments: ({ address, waitS }) => ({
    address: address.replace('[', '%5B').replace(']', '%5D'),
    wait: formatWaitSeconds(waitS),
  }),
};

function formatRowId(id: number): string {
  return formatBoundedInt(id, 1, 999_999_999);
}
