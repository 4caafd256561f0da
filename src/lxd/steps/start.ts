/** Starting LXD and its sockets, together on all members. */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { UNIT } from '../probe/prologue.ts';
import { shortMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'start'>;

export const start: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: shortMs,
  startsDaemon: true,
  believedEarly: true,
  text,
  look,
};

/**
 * Without waiting for readiness: a member of a cluster that starts may wait for the others. Told at once, since the instances' outage
 * lasts until then; a unit that systemd gave up (too many starts) is told again with its count forgotten.
 */
function text(): Body {
  return {
    uses: ['state', 'units'],
    body: `start_all || failed reason=systemctl-start
end=$(($(date +%s) + 15)) again=yes
while :; do
  active_state || state=unknown
  case $state in active|activating|reloading) finish_done state=$state ;; esac
  if [ "$state" = failed ] && [ "$again" = yes ]; then
    again=no
    timeout -k 1 5 systemctl reset-failed ${UNIT}
    start_all || failed reason=systemctl-start
    continue
  fi
  [ "$(date +%s)" -lt "$end" ] || failed reason=not-started state=$state
  sleep 0.2
done
`,
  };
}

function look(): Body {
  return {
    uses: ['state'],
    body: `active_state || finish 0 unknown reason=systemctl
case $state in active|activating|reloading) finish_done state=$state ;; esac
finish 0 not-done state=$state
`,
  };
}
