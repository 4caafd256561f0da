/**
 * Stopping an LXD that serves, without its instances. A serving daemon is ended with SIGTERM.
 * Activation is stopped first: one client's connection would start everything again; from then on asking is harmless too.
 * An LXCFS has to be left: the stop script ends the newest when it takes the stop for the host's shutdown. Which one it is does not
 * matter, since each start of LXD may have brought another.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { STOPPED_FOR_GOOD_LOOK } from '../shell/stopped.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'stop-serving'>;

export const stopServing: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: waitedMs,
  proves: 'stopped',
  text,
  look,
};

/** Two texts may follow each other on a daemon that is ending: the mark tells the second that the signal was sent. */
function text({ waitS }: Call): Body {
  return {
    uses: ['processes', 'state', 'ready', 'units'],
    body: `sent="$C/lockstep/terminated"
active_state || failed reason=systemctl
case $state in
  inactive|failed)
    no_daemon || refused reason=orphan-daemon
    stop_activation || failed reason=sockets
    rm -f "$sent"
    already ;;
esac
before=$(lxcfs_pid)
daemon_pid || refused reason=pid state=$state
serving=$pid
if [ "$(first_line "$sent")" != "$serving" ]; then
  [ "$state" = active ] && ask_ready || refused reason=not-ready state=$state
  stop_activation || failed reason=sockets
  is_ready && daemon_pid && [ "$pid" = "$serving" ] || refused reason=not-ready-any-more
  mkdir -p "$C/lockstep" && echo "$serving" >"$sent" || failed reason=mark
  signal TERM "$serving" || failed reason=signal
fi
end=$(($(date +%s) + ${waitText(waitS)}))
while :; do
  active_state || state=unknown
  [ "$state" = failed ] && failed reason=unit-failed
  [ "$state" = inactive ] && [ "$(first_line "$C/state")" = shutdown ] && [ ! -e "$P/$serving" ] && break
  [ "$(date +%s)" -lt "$end" ] || waiting reason=still-ending pid=$serving state=$state
  sleep 0.3
done
rm -f "$sent"
after=$(lxcfs_pid)
[ "$before" = none ] || [ "$after" != none ] || failed reason=lxcfs before=$before after=$after
finish_done pid=$serving lxcfs=$after
`,
  };
}

function look(): Body {
  return STOPPED_FOR_GOOD_LOOK;
}
