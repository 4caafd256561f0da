/** Step that copies a file from another member. The engine relays the content before it sends the step's call. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatPersonWord } from '../call.ts';
import { estimateDatabaseReadMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

const MIN_TIMEOUT_MS = 120_000;
const MAX_TIMEOUT_MS = 1_800_000;
/** The network between Lockstep and the members is assumed to be this many times slower than their disks. */
const NETWORK_SLOWDOWN = 10;

export const receiveFile: StepType<StepParamsOf<'receive-file'>> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: ({ file }, member) => {
    const copyMs = file === 'database' ? estimateDatabaseReadMs(member) * NETWORK_SLOWDOWN : 0;
    return Math.min(Math.round(MIN_TIMEOUT_MS + copyMs), MAX_TIMEOUT_MS);
  },
  joinsPreviousAttempt: true,
  mayFailTransiently: true,
  buildArguments: ({ run, file, from }) => ({ run: requireRunId(run), file, from: formatPersonWord(from) }),
};
