/**
 * The staged file over the installed snap, with instances kept: to LXD it is a refresh. On a member that waits for the others snapd's change
 * does not end before they are there, so what counts is the revision, and an LXD that answers. Never asked for the revision that is there:
 * snapd would do it all again, with one more restart.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { FIND_SESSION, snapState, snapCommand, PATIENCE_S } from '../shell/snapd.ts';
import { STORE } from '../shell/store.ts';
import { ANSWERS, COUNT_INSTANCES, UPGRADE } from '../shell/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';
import { UNIT } from '../probe/prologue.ts';

type Call = CallOf<'install-staged'>;

export const installStaged: Verb<Call> = {
  effect: 'idempotent',
  timeoutMs: waitedMs,
  startsDaemon: true,
  /** snapd makes one change at a time. */
  joins: true,
  text,
  look,
};

const ASK = snapCommand('install', '$mode "$staged_file"', "*' find signatures '*) refused reason=no-signature ;;");

/**
 * `follow_change` watches the snap's `current` link for a few seconds, which costs snapd nothing while it works. Once the new revision is
 * linked, a request to its socket starts LXD sooner than the snap's activation service would. LXD holds the request until it can answer,
 * so nothing polls while it starts, and the time at which it `answered` is exact.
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

/** `stopped_ago` prints how long ago the snap's stop script signalled the LXD that served, in ms; nothing where that is not known. */
const STOPPED_AGO = `stopped_ago() {
  [ "$served" = yes ] || { echo "served=$served"; return; }
  [ "$failures" = 0 ] || return
  line=$(timeout -k 1 5 journalctl -u ${UNIT} --since "@$begun" -o short-iso-precise --no-pager -q | grep -am1 'Stop reason is')
  [ -n "$line" ] && at=$(date -d "\${line%% *}" +%s%N) && echo "stopped-ms-ago=$((($(date +%s%N) - at) / 1000000))"
}
`;

/** How many instances run is noted once, just before. A change that fails is asked for once more. */
function text({ revision, waitS, settles }: Call): Body {
  const there = settles === true ? '[ -z "$change" ]' : 'answers';
  return {
    uses: ['processes', 'state', 'ready'],
    body: `${snapState(revision)}${FIND_SESSION}${UPGRADE}${STORE}${COUNT_INSTANCES}${ANSWERS}${ASK}${FOLLOW_CHANGE}${STOPPED_AGO}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && ${there} && already revision=$revision
remembered || refused reason=not-prepared
begun=$(date +%s) asked= failures=0 served=unknown
end=$((begun + ${waitText(waitS)})) patience=$((begun + ${String(PATIENCE_S)}))
if [ "$revision" != "$wanted" ]; then
  close_store || failed reason=store
  if [ -z "$old_instances" ]; then count_instances; echo "instances=$running" >>"$notes_file" || failed reason=write; fi
  if is_ready; then served=yes; elif is_not_ready; then served=no; fi
fi
while :; do
  if snap_state; then
    if [ "$revision" = "$wanted" ]; then
      ${there} && break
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

/** A change that has not led there yet says neither. */
function look({ revision, settles }: Call): Body {
  const there = settles === true ? '[ -z "$change" ]' : 'answers';
  return {
    uses: ['processes', 'state'],
    body: `${snapState(revision)}${ANSWERS}snap_state || finish 0 unknown reason=snapd
if [ "$revision" = "$wanted" ]; then
  ${there} && finish_done revision=$revision
  finish 0 unknown reason=not-there revision=$revision
fi
[ -z "$change" ] || finish 0 unknown change=$change revision=$revision
finish 0 not-done revision=$revision
`,
  };
}
