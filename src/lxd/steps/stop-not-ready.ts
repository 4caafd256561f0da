/** Step that stops an LXD that is not ready with SIGKILL, without stopping its instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { shortTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

type StopNotReadyParams = StepParamsOf<'stop-not-ready'>;

export const stopNotReady: StepType<StopNotReadyParams> = {
  effect: 'idempotent',
  timeoutMs: (params, member) => (member.phase === 'stopped' ? shortTimeoutMs() : KILL_TIMEOUT_MS),
  proves: 'stopped',
  buildArguments: ({ isLeaderless }) => ({ leaderless: isLeaderless ? 'yes' : undefined }),
};

const KILL_TIMEOUT_MS = 120_000;
