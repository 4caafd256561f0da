/**
 * Shell fragments shared by the upgrade steps: the paths of the staged files, and saving and restoring the member's
 * previous settings.
 */
import { STAGING_DIR } from '../probe/staged.ts';

/**
 * Sets the staging paths and defines `remembered`, which loads the member's settings as saved before the upgrade:
 * `$old_store` (`closed` if snap store access was already blocked, otherwise `ours`), `$old_channel`, `$old_cohort`
 * (the key, or `no`), `$old_hold`, `$old_instances` (a count) and `$old_unavailable` (pools and networks). It fails if
 * nothing was saved.
 */
export const UPGRADE_SETUP = `G="${STAGING_DIR}" notes_file="$G/prepared" staged_file="$G/lxd_$wanted.snap" cohort_file="\${G%/*}/cohort"
remembered() {
  old_store=ours old_channel= old_cohort=no old_hold=yes old_instances= old_unavailable=
  [ -f "$notes_file" ] || return 1
  while IFS= read -r line; do
    value=\${line#*=}
    case \${line%%=*} in
      store) old_store=$value ;;
      channel) old_channel=$value ;;
      cohort) old_cohort=$value ;;
      hold) old_hold=$value ;;
      instances) old_instances=$value ;;
      unavailable) old_unavailable=$value ;;
    esac
  done <"$notes_file" || failed reason=notes
  [ "$old_cohort" != yes ] || old_cohort=+
}
`;

/**
 * `follows` sets `$channel` to the tracked channel and `$cohort` to the cohort key or `no`. `snap list` abbreviates a
 * channel's branch to `…` and omits the key, so `snap info` is used in those cases only. That command contacts the snap
 * store and takes 30 s if the snap store is unreachable.
 */
export const READ_TRACKING = `follows() {
  channel= cohort=no
  table=$(timeout -k 1 15 snap list lxd) || return 1
  while read -r name _ _ tracking _ words; do
    [ "$name" = lxd ] || continue
    channel=$tracking
    case ,$words, in *,in-cohort,*) cohort=+ ;; esac
  done <<TABLE
$table
TABLE
  case $cohort:$channel in +:*|*…) table=$(timeout -k 1 45 snap info --verbose lxd) || table= ;; *) table= ;; esac
  while read -r name value _; do
    case $value in ''|*[!A-Za-z0-9+=/._-]*) continue ;; esac
    case $name in tracking:) channel=$value ;; cohort:) cohort=$value ;; esac
  done <<TABLE
$table
TABLE
  [ -n "$channel" ]
}
`;

/**
 * `count_instances` sets `$running` to the number of instances running on this host, excluding those of a nested LXD.
 */
export const COUNT_INSTANCES = `count_instances() {
  own_processes
  found=$(cd "$P" || exit 3; grep -lsazE '^\\[lxc monitor\\] |/common/lxd/(logs|run)/[^/]{1,200}/qemu\\.pid$' $own)
  [ $? -le 2 ] || failed reason=processes
  running=0
  for _ in $found; do running=$((running + 1)); done
}
`;

/**
 * `answers` tests that LXD is running and responds to the readiness request, so a daemon that waits for other members
 * counts as alive. Without curl, a running process is enough. It sets `$pid`, which keeps changing if the daemon is
 * crash-looping.
 */
export const CHECK_RESPONDING = `answers() {
  active_state && [ "$state" = active ] && daemon_pid || return 1
  command -v curl >/dev/null || return 0
  case $(timeout -k 1 5 curl -q -s -o /dev/null -m 4 -w '%{http_code}' --unix-socket "$U" http://lxd/internal/ready) in
    200|503) return 0 ;;
  esac
  return 1
}
`;

/**
 * `api_get PATH` stores the response of the local LXD in `$answer` and fails on an error. The caller must first check
 * that the unit is active.
 */
const API_GET = `api_get() {
  if command -v curl >/dev/null; then
    answer=$(timeout -k 1 12 curl -q -sS -f -m 10 --unix-socket "$U" "http://lxd$1" 2>&1)
  else
    answer=$(timeout -k 1 12 lxc query "local:$1" 2>&1)
  fi
}
`;

/**
 * `find_unavailable MEMBER` sets `$unavailable` to the storage pools and networks that LXD could not bring up on this
 * member, as `,pool:NAME,network:NAME,`. Only a request with a `target` returns the member's own status. Networks of
 * other projects are reported together as `network:other-projects`, on releases whose readiness check covers them.
 */
export const FIND_UNAVAILABLE = `${API_GET}find_unavailable() {
  unavailable=,
  for kind in storage-pools networks; do
    api_get "/1.0/$kind" || return 1
    for url in $(printf '%s' "$answer" | grep -oE "/1[.]0/$kind/[A-Za-z0-9%._:@+~-]+"); do
      if api_get "$url?target=$1"; then
        case $answer in *'"status":"Unavailable"'*|*'"status": "Unavailable"'*) ;; *) continue ;; esac
      else
        case $answer in *'error: 404'*|*' not found'*) continue ;; esac
      fi
      case $kind in networks) label=network ;; *) label=pool ;; esac
      unavailable="$unavailable$label:\${url##*/},"
    done
  done
  case $unavailable in *,network:*) ;; *) api_get '/internal/ready?network=true' || unavailable="\${unavailable}network:other-projects," ;; esac
}
`;

/**
 * `tidy_up SECONDS` restores the settings saved before the upgrade, starting with snap store access. A member that does
 * not have the new LXD also gets its channel and refresh hold back. Installing from a file takes the snap out of its
 * cohort, and rejoining requires `snap switch`. snapd rejects that during a change, and the change cannot finish on a
 * member that waits for the others. In that case the cohort key is kept in a file outside the staging directory, and
 * `$left` reports this.
 */
export const RESTORE_SETTINGS = `tidy_up() {
  left= store_note=
  remembered || return 0
  open_store || failed reason=store
  end=$(($(date +%s) + $1))
  while :; do
    snap_state || failed reason=snapd
    [ -n "$change" ] && is_ready || break
    [ "$(date +%s)" -lt "$end" ] || waiting reason=change-in-progress change=$change
    sleep 1
  done
  if [ "$revision" != "$wanted" ]; then restore_channel; restore_hold; fi
  case "$old_cohort,$notes," in no,*|*,in-cohort,*) return 0 ;; esac
  echo "$old_cohort" >"$cohort_file" || failed reason=write
  restore_cohort || left="$left cohort=left"
}
restore_channel() {
  follows || failed reason=snapd
  case $old_channel in ''|-|"$channel") return 0 ;; esac
  [ -z "$change" ] || failed reason=channel-not-restored channel=\${old_channel%/…}
  case $old_channel in *…) case $channel in "\${old_channel%…}"*) return 0 ;; esac ;; esac
  timeout -k 1 60 snap switch lxd --channel="\${old_channel%/…}" || failed reason=snap-switch
  case $old_channel in *…) left=branch=lost ;; esac
}
restore_hold() {
  [ "$old_hold" = no ] && [ -e "$C/lockstep/hold" ] || return 0
  timeout -k 1 60 snap refresh --unhold lxd && rm -f "$C/lockstep/hold" || failed reason=snap-refresh-unhold
}
restore_cohort() {
  [ -f "$cohort_file" ] || return 0
  snap_state || return 1
  case ,$notes, in
    *,in-cohort,*) ;;
    *) [ -z "$change" ] || return 1; timeout -k 1 60 snap switch lxd --cohort="$(first_line "$cohort_file")" || failed reason=snap-switch ;;
  esac
  rm -f "$cohort_file"
}
`;
