/** Step that checks that the staged file is the approved one, and that snapd would accept it. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { FIND_SESSION, buildSnapState } from '../shell/snapd.ts';
import { UPGRADE_SETUP } from '../shell/upgrade.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type CheckStagedParams = StepParamsOf<'check-staged'>;

export const checkStaged: StepType<CheckStagedParams> = {
  effect: 'read',
  timeoutMs: (params) => waitTimeoutMs(params) + HASH_TIMEOUT_MS,
  /** An operator can quickly clear the usual causes of failure, such as an open `lxc` session. */
  mayFailTransiently: true,
  buildArguments: ({ revision, sha256, waitS }) => {
    if (!SHA256.test(sha256)) throw new Error('invalid SHA-256 hash');
    return { revision: requireRevision(revision), sha256, wait: formatWaitSeconds(waitS) };
  },
  buildScript,
  buildCheck,
};

/** Extra time to hash the staged snap file (120 MB) on a slow disk. */
const HASH_TIMEOUT_MS = 60_000;
const SHA256 = /^[0-9a-f]{64}$/;

function buildScript({ revision, sha256, waitS }: CheckStagedParams): ScriptBody {
  if (!SHA256.test(sha256)) throw new Error('invalid SHA-256 hash');
  return {
    uses: [],
    body: `${buildSnapState(revision)}${FIND_SESSION}${UPGRADE_SETUP}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && already revision=$revision
[ -s "$staged_file" ] || refused reason=not-staged
sum=$(sha256sum "$staged_file") || failed reason=sha256
[ "\${sum%% *}" = ${sha256} ] || refused reason=other-file
end=$(($(date +%s) + ${formatWaitSeconds(waitS)}))
while :; do
  why=
  if find_session; then why="session$session"
  elif [ $? = 2 ]; then why=processes
  elif ! snap_state; then why=snapd
  elif [ -n "$change" ]; then why="change-in-progress change=$change"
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
