/** Step that checks that the staged file is the approved one, and that snapd would accept it. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckStagedParams = StepParamsOf<'check-staged'>;

export const checkStaged: StepType<CheckStagedParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + HASH_TIMEOUT_MS,
  /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
  mayFailTransiently: true,
  buildArguments: ({ revision, sha256, waitS }) => {
    if (!SHA256.test(sha256)) throw new Error('invalid SHA-256 hash');
    return { revision: requireRevision(revision), sha256, wait: formatWaitSeconds(waitS) };
  },
};

/** Extra time to hash the staged snap file (120 MB) on a slow disk. */
const HASH_TIMEOUT_MS = 60_000;
const SHA256 = /^[0-9a-f]{64}$/;
