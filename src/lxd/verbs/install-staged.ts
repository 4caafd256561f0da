/**
 * The staged file over the installed snap, with instances kept: to LXD it is a refresh. On a member that waits for the others snapd's change
 * does not end before they are there, so what counts is the revision, and an LXD that answers. Never asked for the revision that is there:
 * snapd would do it all again, with one more restart.
 */
import type { CallOf } from '../../domain/plan/verb.ts';
import { FIND_SESSION, snapState, snapCommand, PATIENCE_S } from '../texts/snapd.ts';
import { ANSWERS, COUNT_INSTANCES, UPGRADE } from '../texts/upgrade.ts';
import { waitedMs } from '../timeouts.ts';
import { waitText, type Body } from '../texts/build.ts';
import type { Verb } from '../verb.ts';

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

/** How many instances run is noted once, just before. A change that fails is asked for once more. */
function text({ revision, waitS, settles }: Call): Body {
  const there = settles === true ? '[ -z "$change" ]' : 'answers';
  return {
    uses: ['processes', 'state'],
    body: `${snapState(revision)}${FIND_SESSION}${UPGRADE}${COUNT_INSTANCES}${ANSWERS}${ASK}snap_state || failed reason=snapd
[ "$revision" = "$wanted" ] && ${there} && already revision=$revision
remembered || refused reason=not-prepared
begun=$(date +%s) asked= failures=0
end=$((begun + ${waitText(waitS)})) patience=$((begun + ${String(PATIENCE_S)}))
if [ "$revision" != "$wanted" ]; then
  close_store || failed reason=store
  if [ -z "$old_instances" ]; then count_instances; echo "instances=$running" >>"$notes_file" || failed reason=write; fi
fi
while :; do
  if snap_state; then
    if [ "$revision" = "$wanted" ]; then
      ${there} && break
    elif [ -z "$change" ]; then
      [ -z "$asked" ] || failures=$((failures + 1))
      [ "$failures" -lt 2 ] || failed reason=change-failed change=$asked revision=$revision
      asked=
      ask
    fi
  fi
  [ "$(date +%s)" -lt "$end" ] || waiting reason=not-there change=$change revision=$revision
  sleep 0.5
done
finish_done revision=$revision change=\${asked:-none} seconds=$(($(date +%s) - begun))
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
