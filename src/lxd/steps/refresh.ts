/** Step that refreshes the snap to another revision while instances keep running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { FIND_SESSION, buildSnapState, BLOCKED_RETRY_TIMEOUT_S, buildSnapRequest } from '../shell/snapd.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type RefreshParams = StepParamsOf<'refresh'>;

export const refresh: StepType<RefreshParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  startsDaemon: true,
  /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
  joinsPreviousAttempt: true,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

const REQUEST_REFRESH = buildSnapRequest(
  'refresh',
  'lxd --revision="$wanted" $mode',
  "*'network error'*|*' dial tcp'*|*' contact '*' store'*|*'marked offline'*|*'too many requests'*) why=store ;;",
);

/**
 * A failed snapd change is retried once, because in a downgrade the startup of the older LXD can make snapd undo the
 * installation.
 */
function buildScript({ revision, waitS }: RefreshParams): ScriptBody {
  return {
    uses: [],
    body: `${buildSnapState(revision)}${FIND_SESSION}${REQUEST_REFRESH}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && already revision=$revision
begun=$(date +%s) asked= failures=0
end=$((begun + ${formatWaitSeconds(waitS)})) patience=$((begun + ${String(BLOCKED_RETRY_TIMEOUT_S)}))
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

/** Reports `unknown` while a snapd change is still in progress. */
function buildCheck({ revision }: RefreshParams): ScriptBody {
  return {
    uses: [],
    body: `${buildSnapState(revision)}snap_state || finish 0 unknown reason=snapd
[ -z "$change" ] || finish 0 unknown change=$change revision=$revision
[ "$revision" = "$wanted" ] && finish_done revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
