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
/** The rewrite runs three snap commands, which start slowly on a busy host. */
const LXD_COMMANDS_MS = 15_000;
const MAX_ROW_ID = 999_999_999;

export const rewriteRaft: StepType<StepParamsOf<'rewrite-raft'>> = {
  effect: 'once',
  timeoutMs: (params, member) => getFileTimeoutMs(params, member) + LXD_COMMANDS_MS,
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: buildRunArgument,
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
  timeoutMs: getFileTimeoutMs,
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: buildRunArgument,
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
