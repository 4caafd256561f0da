/** Step that runs `snap stop lxd`, which also shuts down the instances. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { STOPPED_CHECK } from '../shell/stopped-check.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import { formatWaitSeconds } from '../call.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type StopPlainParams = StepParamsOf<'stop-plain'>;

export const stopPlain: StepType<StopPlainParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  proves: 'stopped',
  buildArguments: ({ waitS }) => ({ wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

function buildScript({ waitS }: StopPlainParams): ScriptBody {
  return {
    uses: ['processes', 'state'],
    body: `active_state || failed reason=systemctl
[ "$state" = inactive ] && no_daemon && already
timeout -k 5 ${formatWaitSeconds(waitS)} snap stop lxd
code=$?
case $code in
  0) ;;
  124|125|137) waiting reason=snap-stop ;;
  *) failed reason=snap-stop code=$code ;;
esac
active_state || failed reason=systemctl
case $state in inactive|failed) ;; *) failed reason=unit state=$state ;; esac
no_daemon || failed reason=process
finish_done
`,
  };
}

function buildCheck(): ScriptBody {
  return STOPPED_CHECK;
}
