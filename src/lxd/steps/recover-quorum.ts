/** The steps of a quorum recovery that change the database files of a stopped survivor. */
import { requireRunId, type RunId } from '../../domain/common/ids.ts';
import type { StepMemberInfo, StepParamsOf } from '../../domain/plan/step-type.ts';
import { type CallArguments, formatBoundedInt } from '../call.ts';
import { estimateDatabaseReadMs, shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

const MIN_TIMEOUT_MS = 30_000;
const MAX_TIMEOUT_MS = 1_800_000;
/** Each of these steps verifies, archives or unpacks the database several times. */
const DATABASE_PASSES = 3;
/** A step runs up to five snap commands, which start slowly on a busy host. */
const LXD_COMMANDS_MS = 25_000;
const MAX_ROW_ID = 999_999_999;
const MAX_SCHEMA = 9999;

export const rewriteRaft: StepType<StepParamsOf<'rewrite-raft'>> = {
  effect: 'once',
  timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: buildLockoutArguments,
};

export const publishRaftLog: StepType<StepParamsOf<'publish-raft-log'>> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: getFileTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: buildRunArgument,
};

export const replaceRaftLog: StepType<StepParamsOf<'replace-raft-log'>> = {
  effect: 'idempotent',
  timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: buildLockoutArguments,
};

export const deferHealing: StepType<StepParamsOf<'defer-healing'>> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  trustsEarlyCheck: true,
  buildArguments: ({ run, rowIds }) => ({
    run: requireRunId(run),
    rows: rowIds.map((id) => formatBoundedInt(id, 1, MAX_ROW_ID)),
  }),
};

function getFileTimeoutMs(_params: unknown, member: StepMemberInfo): number {
  return Math.min(Math.round(MIN_TIMEOUT_MS + estimateDatabaseReadMs(member) * DATABASE_PASSES), MAX_TIMEOUT_MS);
}

function buildRunArgument({ run }: { readonly run: RunId }): CallArguments {
  return { run: requireRunId(run) };
}

function buildLockoutArguments({ run, lockout }: StepParamsOf<'rewrite-raft' | 'replace-raft-log'>): CallArguments {
  if (lockout === undefined) return buildRunArgument({ run });
  return {
    ...buildRunArgument({ run }),
    rows: lockout.rowIds.map((id) => formatBoundedInt(id, 1, MAX_ROW_ID)),
    trust: lockout.certificates,
    schema: formatBoundedInt(lockout.schema, 1, MAX_SCHEMA),
  };
}
