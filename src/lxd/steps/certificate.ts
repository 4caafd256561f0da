/** The steps that replace the cluster certificate. A repeated step waits on the member for the attempt before it. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import type { CallArguments } from '../call.ts';
import { polledTimeoutMs, waitTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

/** Includes the wait for an earlier attempt. */
const FILES_WAIT_S = 45;
/** LXD updates the members one after the other before it responds. */
const UPDATE_WAIT_S = 180;

function buildReplacementArguments({
  run,
  previous,
}: Omit<StepParamsOf<'install-certificate'>, 'kind'>): CallArguments {
  return { run: requireRunId(run), previous: previous ?? 'none' };
}

export const stageCertificate: StepType<StepParamsOf<'stage-certificate'>> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
  joinsPreviousAttempt: true,
  buildArguments: ({ run, origin, fingerprint }) => ({
    run: requireRunId(run),
    origin,
    fingerprint: fingerprint ?? undefined,
  }),
};

export const prepareCertificate: StepType<StepParamsOf<'prepare-certificate'>> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
  joinsPreviousAttempt: true,
  buildArguments: buildReplacementArguments,
};

export const updateCertificate: StepType<StepParamsOf<'update-certificate'>> = {
  effect: 'idempotent',
  timeoutMs: () => waitTimeoutMs({ waitS: UPDATE_WAIT_S }),
  joinsPreviousAttempt: true,
  buildArguments: buildReplacementArguments,
};

export const installCertificate: StepType<StepParamsOf<'install-certificate'>> = {
  effect: 'idempotent',
  timeoutMs: () => waitTimeoutMs({ waitS: FILES_WAIT_S }),
  joinsPreviousAttempt: true,
  buildArguments: buildReplacementArguments,
};

export const awaitCertificate: StepType<StepParamsOf<'await-certificate'>> = {
  effect: 'read',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  isReverified: true,
  buildArguments: ({ run }) => ({ run: requireRunId(run) }),
};
