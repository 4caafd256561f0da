/** Step that saves a member's settings and prepares it for an upgrade, before any member changes version. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { buildSnapState } from '../shell/snapd.ts';
import { STORE_ACCESS } from '../shell/store-access.ts';
import { FIND_UNAVAILABLE, READ_TRACKING, UPGRADE_SETUP } from '../shell/upgrade.ts';
import { type ScriptBody, encodeTarget } from '../shell/build.ts';
import { encodeMemberName, requireRevision } from '../snap-arguments.ts';
import type { StepType } from './step-definition.ts';

type PrepareUpgradeParams = StepParamsOf<'prepare-upgrade'>;

export const prepareUpgrade: StepType<PrepareUpgradeParams> = {
  effect: 'idempotent',
  /** Allows for several snapd requests on a busy host, and possibly for copying the current snap file (120 MB). */
  timeoutMs: () => 240_000,
  trustsEarlyCheck: true,
  buildArguments: (params) => ({
    revision: requireRevision(params.revision),
    member: encodeMemberName(params.member),
    channel: requireValidChannel(params) || undefined,
  }),
  buildScript,
  buildCheck,
};

const CHANNEL = /^[a-z0-9][a-z0-9./-]{0,60}$/;

function requireValidChannel({ channel = '' }: PrepareUpgradeParams): string {
  if (channel !== '' && !CHANNEL.test(channel)) throw new Error('invalid snap channel');
  return channel;
}

/**
 * `keep_old` keeps the current snap file in the staging directory, because snapd deletes it once there are two newer
 * revisions. It uses a hard link to save space, and copies the file if it is on another file system.
 */
const KEEP_PREVIOUS_SNAP = `keep_old() {
  old="$R/var/lib/snapd/snaps/lxd_$revision.snap"
  [ "$revision" != "$wanted" ] && [ -s "$old" ] && [ ! -e "$G/\${old##*/}" ] || return 0
  ln "$old" "$G/" 2>/dev/null || cp "$old" "$G/" || { rm -f "$G/\${old##*/}"; return 1; }
}
`;

function buildScript(params: PrepareUpgradeParams): ScriptBody {
  return {
    uses: ['state', 'ready'],
    body: `${buildSnapState(params.revision)}${UPGRADE_SETUP}${STORE_ACCESS}${READ_TRACKING}${FIND_UNAVAILABLE}${KEEP_PREVIOUS_SNAP}to='${requireValidChannel(params)}'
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
  if is_ready && find_unavailable ${encodeTarget(params.member)}; then old_unavailable=$unavailable; fi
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

function buildCheck(params: PrepareUpgradeParams): ScriptBody {
  return {
    uses: [],
    body: `${buildSnapState(params.revision)}${UPGRADE_SETUP}${STORE_ACCESS}${READ_TRACKING}to='${requireValidChannel(params)}'
remembered || finish 0 not-done
store_state && follows || finish 0 unknown reason=snapd
[ "$store" = offline ] || finish 0 not-done store=open
[ -z "$to" ] || [ "$channel" = "$to" ] || finish 0 not-done channel=$channel
finish_done
`,
  };
}
