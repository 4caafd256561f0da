/** Step that reboots an evacuated host, and is done when the host has a new boot ID. */
import { requireRunId } from '../../domain/common/ids.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { polledTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

const BOOT_ID = /^[0-9a-f-]{36}$/;

export const reboot: StepType<StepParamsOf<'reboot'>> = {
  effect: 'once',
  timeoutMs: polledTimeoutMs,
  pollLimitS: ({ waitS }) => waitS,
  interruptsHost: true,
  buildArguments({ run, bootId }) {
    if (!BOOT_ID.test(bootId)) throw new Error('invalid boot ID');
    return { run: requireRunId(run), boot: bootId };
  },
};
