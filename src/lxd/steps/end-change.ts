/**
 * Ending a change of the snap that can't end: its last task starts the snap's activation, a client that waits for LXD, and LXD waits for the
 * other members. `snap abort` alone does nothing, since snapd ends the task first. Stopping the activation fails that task, and snapd puts
 * the revision of before back. To LXD the stop is one for a refresh: instances go on.
 *
 * LXD up to 5.21.3 and 6.3 is deaf to SIGTERM while it waits for others. The snap's stop script kills it after more than five minutes;
 * here it is killed after seconds. The script has taken the stop for a refresh by then, so LXCFS is left.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { snapState } from '../shell/snapd.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'end-change'>;

export const endChange: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: waitedMs,
  text,
  look,
};

const ACTIVATION = 'snap.lxd.activate.service';
/** A daemon that hears the signal ends within this, in s. */
const HEARS_S = 10;

/** Once: snapd starts the activation again for the revision that it puts back. */
function text({ revision, waitS }: Call): Body {
  return {
    uses: ['processes', 'state', 'ready', 'units'],
    body: `${snapState(revision)}snap_state || failed reason=snapd
[ -z "$change" ] && already revision=$revision
end=$(($(date +%s) + ${waitText(waitS)})) stopped= deaf= since=
end_deaf() {
  active_state && [ "$state" = deactivating ] || { since=; return; }
  now=$(date +%s)
  [ -n "$since" ] || since=$now
  [ $((now - since)) -ge ${String(HEARS_S)} ] || return
  daemon_pid && [ "$pid" = "$deaf" ] || { deaf=; return; }
  answers_not_ready && signal KILL "$pid" && deaf=
}
while :; do
  [ -z "$deaf" ] || end_deaf
  if [ -z "$stopped" ]; then
    [ -n "$deaf" ] || { daemon_pid && answers_not_ready && deaf=$pid; }
    case $(timeout -k 1 5 systemctl show ${ACTIVATION} --property=ActiveState) in
      ActiveState=activating) timeout -k 1 30 systemctl stop ${ACTIVATION} || failed reason=systemctl-stop; stopped=yes ;;
    esac
  fi
  snap_state && [ -z "$change" ] && finish_done revision=$revision
  [ "$(date +%s)" -lt "$end" ] || waiting reason=change-in-progress change=$change
  sleep 1
done
`,
  };
}

function look({ revision }: Call): Body {
  return {
    uses: [],
    body: `${snapState(revision)}snap_state || finish 0 unknown reason=snapd
[ -z "$change" ] && finish_done revision=$revision
finish 0 not-done change=$change
`,
  };
}
