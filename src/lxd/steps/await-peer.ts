/** Step that waits until a member can forward requests to another member. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { encodeMemberName } from '../snap-arguments.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

export const awaitPeer: StepType<StepParamsOf<'await-peer'>> = {
  effect: 'read',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  isReverified: true,
  buildArguments: ({ peer }) => ({ member: encodeMemberName(peer) }),
};
