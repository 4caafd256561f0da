/** Step that starts LXD and its sockets, on all members in parallel. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type StartParams = StepParamsOf<'start'>;

export const start: StepType<StartParams> = {
  effect: 'idempotent',
  timeoutMs: shortTimeoutMs,
  startsDaemon: true,
  trustsEarlyCheck: true,
  buildArguments: () => ({}),
};
