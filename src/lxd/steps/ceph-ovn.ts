/** The steps that protect Ceph while a host reboots, and that wait for Ceph and OVN afterward. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { StepType } from './step-definition.ts';

/** The member gives each Ceph command 15 s, and no step or round of waiting has more than four. */
const CEPH_COMMANDS_S = 60;
/** The member gives each of the two databases 10 s. */
const OVN_COMMANDS_S = 20;

export const setNoout: StepType<StepParamsOf<'set-noout'>> = {
  effect: 'idempotent',
  timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
  trustsEarlyCheck: true,
  mayFailTransiently: true,
  buildArguments: ({ run }) => ({ run }),
};

export const unsetNoout: StepType<StepParamsOf<'unset-noout'>> = {
  effect: 'idempotent',
  timeoutMs: () => waitTimeoutMs({ waitS: CEPH_COMMANDS_S }),
  trustsEarlyCheck: true,
  mayFailTransiently: true,
  buildArguments: ({ run }) => ({ run }),
};

export const awaitCeph: StepType<StepParamsOf<'await-ceph'>> = {
  effect: 'read',
  timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + CEPH_COMMANDS_S }),
  mayFailTransiently: true,
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
};

export const awaitOvn: StepType<StepParamsOf<'await-ovn'>> = {
  effect: 'read',
  timeoutMs: ({ waitS }) => waitTimeoutMs({ waitS: waitS + OVN_COMMANDS_S }),
  mayFailTransiently: true,
  buildArguments: ({ databases, waitS }) => ({
    databases: databases.map((name) => (name === 'northbound' ? 'nb' : 'sb')),
    wait: formatWaitSeconds(waitS),
  }),
};
