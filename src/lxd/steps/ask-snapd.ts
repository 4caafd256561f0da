/** Step that checks whether snapd would accept a revision change. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { FIND_SESSION, buildSnapState } from '../shell/snapd.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type AskSnapdParams = StepParamsOf<'ask-snapd'>;

export const askSnapd: StepType<AskSnapdParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + STORE_TIMEOUT_MS,
  /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
  mayFailTransiently: true,
  buildArguments: ({ revision, waitS }) => ({ revision: requireRevision(revision), wait: formatWaitSeconds(waitS) }),
  buildScript,
  buildCheck,
};

/** Extra time for the snap store request. snapd gives up on an unreachable snap store after 30 s. */
const STORE_TIMEOUT_MS = 60_000;

function buildScript({ revision, waitS }: AskSnapdParams): ScriptBody {
  return {
    uses: [],
    body: `${buildSnapState(revision)}${FIND_SESSION}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && [ -z "$change" ] && already revision=$revision
end=$(($(date +%s) + ${formatWaitSeconds(waitS)}))
while :; do
  why=
  if find_session; then why="session$session"
  elif [ $? = 2 ]; then why=processes
  elif ! snap_state; then why=snapd
  elif [ -n "$change" ]; then why="change-in-progress change=$change"
  elif ! timeout -k 1 50 snap refresh --list >/dev/null; then why=store
  fi
  [ -n "$why" ] || finish_done revision=$revision
  [ "$(date +%s)" -lt "$end" ] || refused reason=$why
  sleep 1
done
`,
  };
}

/** The step changes nothing, so a lost result is reported as `not-done` and the step is sent again. */
function buildCheck(): ScriptBody {
  return { uses: [], body: 'finish 0 not-done\n' };
}
