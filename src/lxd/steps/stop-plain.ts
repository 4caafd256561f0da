/** `snap stop lxd`, which shuts instances down. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { STOPPED_LOOK } from '../shell/stopped.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'stop-plain'>;

export const stopPlain: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: waitedMs,
  proves: 'stopped',
  text,
  look,
};

function text({ waitS }: Call): Body {
  return {
    uses: ['processes', 'state'],
    body: `active_state || failed reason=systemctl
[ "$state" = inactive ] && no_daemon && already
timeout -k 5 ${waitText(waitS)} snap stop lxd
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

function look(): Body {
  return STOPPED_LOOK;
}
