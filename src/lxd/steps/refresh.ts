/**
 * Another revision of the snap, with instances kept. `snap refresh` ends in a call that hangs for as long as LXD waits for others,
 * so it is asked for with `--no-wait` and its change is watched, side by side on all members. Never `snap revert`, which takes the
 * path of a host's shutdown; holds are neither set nor released here.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { FIND_SESSION, snapState, PATIENCE_S, snapCommand } from '../shell/snapd.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'refresh'>;

export const refresh: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: waitedMs,
  startsDaemon: true,
  /** snapd makes one change at a time. */
  joins: true,
  text,
  look,
};

const ASK = snapCommand(
  'refresh',
  'lxd --revision="$wanted" $mode',
  "*'network error'*|*' dial tcp'*|*' contact '*' store'*|*'marked offline'*|*'too many requests'*) why=store ;;",
);

/** A change that failed is asked for once more: the start of the older LXD can undo its own installation. */
function text({ revision, waitS }: Call): Body {
  return {
    uses: [],
    body: `${snapState(revision)}${FIND_SESSION}${ASK}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && already revision=$revision
begun=$(date +%s) asked= failures=0
end=$((begun + ${waitText(waitS)})) patience=$((begun + ${String(PATIENCE_S)}))
while :; do
  if snap_state && [ -z "$change" ]; then
    [ "$revision" = "$wanted" ] && break
    [ -z "$asked" ] || failures=$((failures + 1))
    [ "$failures" -lt 2 ] || failed reason=change-failed change=$asked revision=$revision
    asked=
    ask
  fi
  [ "$(date +%s)" -lt "$end" ] || waiting reason=change-in-progress change=$change revision=$revision
  sleep 0.5
done
finish_done revision=$revision change=\${asked:-none}
`,
  };
}

/** A change that has not ended by now says neither. */
function look({ revision }: Call): Body {
  return {
    uses: [],
    body: `${snapState(revision)}snap_state || finish 0 unknown reason=snapd
[ -z "$change" ] || finish 0 unknown change=$change revision=$revision
[ "$revision" = "$wanted" ] && finish_done revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
