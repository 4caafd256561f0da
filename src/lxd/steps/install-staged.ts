/** Step that installs the staged file over the installed snap while instances keep running. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { formatWaitSeconds } from '../call.ts';
import { FIND_SESSION, buildSnapState, buildSnapRequest, BLOCKED_RETRY_TIMEOUT_S } from '../shell/snapd.ts';
import { STORE_ACCESS } from '../shell/store-access.ts';
import { CHECK_RESPONDING, COUNT_INSTANCES, UPGRADE_SETUP } from '../shell/upgrade.ts';
import { waitTimeoutMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import { requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';
import { SERVICE_UNIT } from '../probe/prologue.ts';

type InstallStagedParams = StepParamsOf<'install-staged'>;

export const installStaged: StepType<InstallStagedParams> = {
  effect: 'idempotent',
  timeoutMs: waitTimeoutMs,
  startsDaemon: true,
  /** snapd runs only one change at a time, so a second attempt waits for the change that the first one started. */
  joinsPreviousAttempt: true,
  buildArguments: ({ revision, waitS, settles }) => ({
    revision: requireRevision(revision),
    wait: formatWaitSeconds(waitS),
    settles: settles === true ? 'yes' : undefined,
  }),
  buildScript,
  buildCheck,
};

const REQUEST_INSTALL = buildSnapRequest(
  'install',
  '$mode "$staged_file"',
  "*' find signatures '*) refused reason=no-signature ;;",
);

/**
 * `follow_change` polls the snap's `current` symlink for a few seconds, which puts no load on snapd. Once the new
 * revision is linked, a request to the socket starts LXD sooner than the snap's activation service would. LXD holds the
 * request until it can answer, so no polling is needed during startup and the time in `$answered` is exact.
 */
const FOLLOW_CHANGE = `started= answered=
follow_change() {
  [ -z "$started" ] && command -v curl >/dev/null || { sleep 0.5; return; }
  rounds=0
  while [ "$rounds" -lt 100 ]; do
    if [ "$S/current" -ef "$S/$wanted" ] && [ -e "$U" ]; then
      timeout -k 1 4 curl -q -s -f -o /dev/null -m 3 --unix-socket "$U" http://lxd/1.0
      case $? in 7) ;; 0) started=yes answered=$(date +%s%N); return ;; *) started=yes; return ;; esac
    fi
    rounds=$((rounds + 1))
    sleep 0.03
  done
}
answered_ago() { [ -z "$answered" ] || echo "answered-ms-ago=$((($(date +%s%N) - answered) / 1000000))"; }
`;

/**
 * `stopped_ago` prints how many ms ago the snap's stop script signaled the previously online LXD. It prints no time if
 * that is unknown.
 */
const STOPPED_AGO = `stopped_ago() {
  [ "$served" = yes ] || { echo "served=$served"; return; }
  [ "$failures" = 0 ] || return
  line=$(timeout -k 1 5 journalctl -u ${SERVICE_UNIT} --since "@$begun" -o short-iso-precise --no-pager -q | grep -am1 'Stop reason is')
  [ -n "$line" ] && at=$(date -d "\${line%% *}" +%s%N) && echo "stopped-ms-ago=$((($(date +%s%N) - at) / 1000000))"
}
`;

/**
 * The number of running instances is recorded once, just before the installation. A failed snapd change is retried
 * once.
 */
function buildScript({ revision, waitS, settles }: InstallStagedParams): ScriptBody {
  const isComplete = settles === true ? '[ -z "$change" ]' : 'answers';
  return {
    uses: ['processes', 'state', 'ready'],
    body: `${buildSnapState(revision)}${FIND_SESSION}${UPGRADE_SETUP}${STORE_ACCESS}${COUNT_INSTANCES}${CHECK_RESPONDING}${REQUEST_INSTALL}${FOLLOW_CHANGE}${STOPPED_AGO}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && ${isComplete} && already revision=$revision
remembered || refused reason=not-prepared
begun=$(date +%s) asked= failures=0 served=unknown
end=$((begun + ${formatWaitSeconds(waitS)})) patience=$((begun + ${String(BLOCKED_RETRY_TIMEOUT_S)}))
if [ "$revision" != "$wanted" ]; then
  close_store || failed reason=store
  if [ -z "$old_instances" ]; then count_instances; echo "instances=$running" >>"$notes_file" || failed reason=write; fi
  if is_ready; then served=yes; elif is_not_ready; then served=no; fi
fi
while :; do
  if snap_state; then
    if [ "$revision" = "$wanted" ]; then
      ${isComplete} && break
    elif [ -z "$change" ]; then
      [ -z "$asked" ] || failures=$((failures + 1))
      [ "$failures" -lt 2 ] || failed reason=change-failed change=$asked revision=$revision
      asked= started= answered=
      ask
    fi
  fi
  [ "$(date +%s)" -lt "$end" ] || waiting reason=not-there change=$change revision=$revision
  if [ -n "$asked" ]; then follow_change; else sleep 0.5; fi
done
finish_done revision=$revision change=\${asked:-none} seconds=$(($(date +%s) - begun)) $(stopped_ago) $(answered_ago)
`,
  };
}

/** Reports `unknown` while a snapd change is in progress and has not reached the target state. */
function buildCheck({ revision, settles }: InstallStagedParams): ScriptBody {
  const isComplete = settles === true ? '[ -z "$change" ]' : 'answers';
  return {
    uses: ['processes', 'state'],
    body: `${buildSnapState(revision)}${CHECK_RESPONDING}snap_state || finish 0 unknown reason=snapd
if [ "$revision" = "$wanted" ]; then
  ${isComplete} && finish_done revision=$revision
  finish 0 unknown reason=not-there revision=$revision
fi
[ -z "$change" ] || finish 0 unknown change=$change revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
