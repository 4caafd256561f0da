/**
 * Everything that an upgrade needs on a member before the first one changes. What has to be put back is written down first, once: asked
 * again, also after another run that did not tidy up, what they say stays.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import { snapState } from '../shell/snapd.ts';
import { STORE } from '../shell/store.ts';
import { FIND_UNAVAILABLE, FOLLOWS, UPGRADE } from '../shell/upgrade.ts';
import { type Body, targetText } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'prepare-upgrade'>;

export const prepareUpgrade: Verb<Call> = {
  effect: 'idempotent',
  /** Some questions to snapd on a busy host, and perhaps a copy of 120 MB. */
  timeoutMs: () => 240_000,
  believedEarly: true,
  text,
  look,
};

const CHANNEL = /^[a-z0-9][a-z0-9./-]{0,60}$/;

function channelText({ channel = '' }: Call): string {
  if (channel !== '' && !CHANNEL.test(channel)) throw new Error('not a channel');
  return channel;
}

/** A hard link takes no room, and can't be made to another disk. snapd removes the old file once it has two newer ones. */
const KEEP_OLD = `keep_old() {
  old="$R/var/lib/snapd/snaps/lxd_$revision.snap"
  [ "$revision" != "$wanted" ] && [ -s "$old" ] && [ ! -e "$G/\${old##*/}" ] || return 0
  ln "$old" "$G/" 2>/dev/null || cp "$old" "$G/" || { rm -f "$G/\${old##*/}"; return 1; }
}
`;

function text(call: Call): Body {
  return {
    uses: ['state', 'ready'],
    body: `${snapState(call.revision)}${UPGRADE}${STORE}${FOLLOWS}${FIND_UNAVAILABLE}${KEEP_OLD}to='${channelText(call)}'
[ -d "$G" ] || refused reason=not-staged
snap_state && follows || failed reason=snapd
if ! remembered; then
  store_state || failed reason=snapd
  if [ "$store" = offline ] && [ ! -e "$units/$timer" ]; then
    timeout -k 1 10 systemctl is-active $timer >/dev/null
    case $? in 0) ;; 3|4) old_store=closed ;; *) failed reason=systemctl ;; esac
  fi
  old_channel=$channel old_cohort=$cohort
  [ "$cohort" != no ] || [ ! -s "$cohort_file" ] || old_cohort=$(first_line "$cohort_file")
  case ,$notes, in *,held,*) ;; *) old_hold=no ;; esac
  if is_ready && find_unavailable ${targetText(call.member)}; then old_unavailable=$unavailable; fi
fi
printf '%s\\n' "store=$old_store" "channel=$old_channel" "cohort=$old_cohort" "hold=$old_hold" "unavailable=$old_unavailable" \\
  >"$G/.prepared" || failed reason=write
sync "$G/.prepared" && mv -f "$G/.prepared" "$notes_file" || failed reason=write
keep_old || failed reason=old-file
if [ -s "$G/lxd_$wanted.assert" ]; then
  timeout -k 1 60 snap ack "$G/lxd_$wanted.assert" || failed reason=ack
fi
if [ -n "$to" ] && [ "$channel" != "$to" ]; then
  timeout -k 1 60 snap switch lxd --channel="$to" || failed reason=snap-switch
fi
close_store || failed reason=store
finish_done store=$old_store
`,
  };
}

function look(call: Call): Body {
  return {
    uses: [],
    body: `${snapState(call.revision)}${UPGRADE}${STORE}${FOLLOWS}to='${channelText(call)}'
remembered || finish 0 not-done
store_state && follows || finish 0 unknown reason=snapd
[ "$store" = offline ] || finish 0 not-done store=open
[ -z "$to" ] || [ "$channel" = "$to" ] || finish 0 not-done channel=$channel
finish_done
`,
  };
}
