/**
 * Scripts that stage a snap revision on a member, so that the upgrade needs no snap store access and no pause between
 * members. Staging does not change anything that is running. These scripts are not plan steps: they are sent the same
 * way as a probe, and each can safely be sent again at any time. This file also builds the script that finds open LXD
 * client sessions.
 */
import { STAGING_DIR } from './probe/staged.ts';
import { buildMemberScript, formatBoundedInt, type ScriptBody } from './shell/build.ts';
import { FETCH_SNAP } from './shell/fetch-snap.ts';
import { READ_HOST, READ_SNAP } from './shell/preflight.ts';
import { SNAP_STATE, buildSnapState, FIND_SESSION } from './shell/snapd.ts';
import { KEEP_STORE_BLOCKED, STORE_ACCESS } from './shell/store-access.ts';
import { READ_TRACKING, RESTORE_SETTINGS, UPGRADE_SETUP } from './shell/upgrade.ts';

/** The names that identify the staging scripts in their `lockstep-result` output line. */
export const STAGE_KIND = 'stage';
export const STAGING_PROGRESS_KIND = 'staging-progress';
const CANCEL_STAGING_KIND = 'cancel-staging';
export const UNSTAGE_KIND = 'unstage';

/**
 * The default staging timeout in seconds, ample for 120 MB over a slow link. An interrupted download resumes on the
 * next attempt.
 */
export const STAGING_TIMEOUT_S = 1800;
const MAX_TIMEOUT_S = 7200;
const SHORT_TIMEOUT_S = 20;
/**
 * The timeout for removing the staged files, in seconds. It allows for several snapd requests if the member's snap
 * settings must be restored.
 */
const UNSTAGE_TIMEOUT_S = 120;
const RESTORE_WAIT_S = 30;

/** The estimated maximum size of the new snap, as a percentage of the installed snap's size. */
const SIZE_ESTIMATE_PERCENT = 130;
/** The size to assume for the installed snap if its file cannot be read: 130 MB. */
const DEFAULT_SNAP_BYTES = 130_000_000;
/** The disk space to keep free beyond what staging needs: 64 MiB. */
const RESERVE_BYTES = 67_108_864;

export interface StageRequest {
  /**
   * The snap revision. Revisions are specific to an architecture, so members with different architectures need
   * different revisions.
   */
  readonly revision: string;
  readonly seconds?: number;
}

/**
 * Sets the staging paths and defines `in_use`, which is true if a run has executed `prepare-upgrade` and a lock file
 * exists. Preparations without a lock file are left over from a run that is gone, and block nothing.
 */
const STAGING_PATHS = `folder="${STAGING_DIR}" snaps="$R/var/lib/snapd/snaps"
in_use() { [ -e "$folder/prepared" ] && [ -e "$C/lockstep/marker" ]; }
`;

/**
 * `check_room` checks the disk space for the snap file, snapd's copy of it and the extracted binary. The sizes are
 * added up if both directories are on the same file system.
 */
const CHECK_DISK_SPACE = `size_of() { stat -Lc %s "$1" 2>/dev/null || echo "$2"; }
free_at() {
  free=$(stat -f -c '%a %S' "$1") || failed reason=free
  free=$((\${free% *} * \${free#* }))
}
check_room() {
  size=$(($(size_of "$snaps/lxd_$revision.snap" ${String(DEFAULT_SNAP_BYTES)}) * ${String(SIZE_ESTIMATE_PERCENT)} / 100))
  binary=$(size_of "$S/current/sbin/lxd" "$(size_of "$S/current/bin/lxd" ${String(DEFAULT_SNAP_BYTES)})")
  there=$(size_of "$file" "$(size_of "$file.partial" "$(size_of "$file.part" 0)")")
  echo "$size" >"$folder/expected" || failed reason=write
  here=$((size + binary - there)) beside=$size
  [ -d "$snaps" ] || mkdir -p "$snaps"
  if [ "$(stat -c %d "$folder")" = "$(stat -c %d "$snaps")" ]; then here=$((here + beside)) beside=0; fi
  free_at "$folder"
  need=$((here + ${String(RESERVE_BYTES)}))
  [ "$free" -gt "$need" ] || refused reason=disk-low place=lockstep need=$need free=$free
  free_at "$snaps"
  [ "$free" -gt "$beside" ] || refused reason=disk-low place=snapd need=$beside free=$free
}
`;

/**
 * `whole` tests that the staged snap file has the revision and size recorded in the `staged` metadata file, and sets
 * `$sum` to the recorded hash.
 */
const CHECK_STAGED_FILE = `whole() {
  sum= bytes=
  while IFS='=' read -r key value; do
    case $key in revision) [ "$value" = "$wanted" ] || return 1 ;; sha256) sum=$value ;; bytes) bytes=$value ;; esac
  done <"$folder/staged"
  [ -n "$sum" ] && [ "$(size_of "$file" 0)" = "$bytes" ]
}
`;

/**
 * Builds the staging script. It refuses if the disk space is insufficient or a run is using the staged files. It also
 * refuses while a snapd change is in progress, unless snapd already has the revision, because the change on a member
 * that waits for the others cannot finish. Files of any other staged revision are removed first. If the revision is
 * already fully staged, only the member's prerequisites are checked again.
 */
export function buildStageScript({ revision, seconds = STAGING_TIMEOUT_S }: StageRequest): string {
  return buildScript(STAGE_KIND, seconds, {
    uses: ['state', 'ready', 'sql'],
    body: `${buildSnapState(revision)}${STAGING_PATHS}${CHECK_DISK_SPACE}${FETCH_SNAP}${READ_SNAP}${READ_HOST}${CHECK_STAGED_FILE}file="$folder/lxd_$wanted.snap"
[ -d "$C" ] || refused reason=no-lxd
command -v unsquashfs >/dev/null || refused reason=no-unsquashfs
[ ! -L "$folder" ] || foreign reason=link
mkdir -p "$folder" && chmod 0700 "$folder" || failed reason=folder
{
  flock -w 5 9 || waiting reason=staging
  in_use && refused reason=in-use
  rm -f "$folder/cancel"
  end=already
  if [ ! -f "$folder/staged" ] || ! whole; then
    end=finish_done
    snap_state || failed reason=snapd
    [ -z "$change" ] || [ "$revision" = "$wanted" ] || [ -s "$snaps/lxd_$wanted.snap" ] || refused reason=change-in-progress change=$change
    rm -f "$folder/staged"
    for one in "$folder"/lxd_*; do
      case $one in "$folder/lxd_$wanted."*) ;; *) rm -f "$one" ;; esac
    done
    check_room
    fetch
    bytes=$(stat -c %s "$file") || failed reason=size
    sum=$(sha256sum "$file") || failed reason=sha256
    sum=\${sum%% *}
    unpack
  fi
  read_snap
  read_host
  printf '%s\\n' "revision=$wanted" "version=$version" "sha256=$sum" "bytes=$bytes" "base=$base" "has-base=$has_base" \\
    "snapd-wanted=$wants" "snapd=$snapd" "local-buckets=$buckets" "kernel=$kernel" "kernel-wanted=$kernel_wanted" \\
    "zfs-tools=$zfs_tools" "zfs-module=$zfs_module" "zfs-pools=$zfs_pools" "zfs-external=$zfs_external" \\
    "nvidia-runtime=$nvidia" "companions=$companions" >"$folder/.staged" || failed reason=write
  sync "$file" "$folder/.staged" && mv -f "$folder/.staged" "$folder/staged" || failed reason=write
  $end revision=$wanted version=$version sha256=$sum bytes=$bytes
} 9<"$folder"
failed reason=folder
`,
  });
}

/**
 * Builds a read-only script that reports staging progress. `at` is the phase: `nothing`, `download`, `read` (the
 * downloaded snap is being inspected) or `staged`. `bytes` is the size so far, and `of` is the estimated total.
 */
export function buildStagingProgressScript(): string {
  return buildScript(STAGING_PROGRESS_KIND, SHORT_TIMEOUT_S, {
    uses: [],
    body: `${STAGING_PATHS}at=nothing bytes=0 of=$(first_line "$folder/expected")
for one in "$folder"/lxd_*.snap.part* "$folder"/lxd_*.snap; do
  [ -f "$one" ] || continue
  bytes=$(stat -c %s "$one") at=download
  case $one in *.snap) at=read of=$bytes; break ;; esac
done
[ ! -e "$folder/staged" ] || at=staged
finish_done at=$at bytes=$bytes of=\${of:-0}
`,
  });
}

/**
 * Builds a script that cancels a download in progress. Staging that starts later ignores the request, so the caller
 * repeats it until the staging script has returned.
 */
export function buildCancelStagingScript(): string {
  return buildScript(CANCEL_STAGING_KIND, SHORT_TIMEOUT_S, {
    uses: [],
    body: `${STAGING_PATHS}[ -d "$folder" ] && [ ! -L "$folder" ] || already
: >"$folder/cancel" || failed reason=write
finish_done
`,
  });
}

/**
 * Builds a script that removes the staged files unless a run is using them, and restores the snap settings changed by a
 * run that did not clean up. It is unknown how far that run got, so unblocking the snap store is left to the systemd
 * timer that it set. The result is `waiting` while the cohort of an aborted upgrade cannot be restored yet.
 */
export function buildUnstageScript(): string {
  return buildScript(UNSTAGE_KIND, UNSTAGE_TIMEOUT_S, {
    uses: ['state', 'ready', 'sql'],
    body: `wanted=
${KEEP_STORE_BLOCKED}${STAGING_PATHS}${SNAP_STATE}${UPGRADE_SETUP}${STORE_ACCESS}${READ_TRACKING}${RESTORE_SETTINGS}[ -d "$folder" ] || { restore_cohort && already; waiting reason=change-in-progress; }
[ ! -L "$folder" ] || foreign reason=link
{
  flock -w 5 9 || waiting reason=staging
  in_use && refused reason=in-use
  wanted=$(first_line "$folder/staged")
  wanted=\${wanted#revision=}
  tidy_up ${String(RESTORE_WAIT_S)}
  rm -rf "$folder" || failed reason=remove
  restore_cohort || waiting reason=change-in-progress
  finish_done
} 9<"$folder"
failed reason=folder
`,
  });
}

function buildScript(kind: string, seconds: number, body: ScriptBody): string {
  return buildMemberScript({ kind, seconds: Number(formatBoundedInt(seconds, 1, MAX_TIMEOUT_S)), ...body });
}

export const SESSIONS_KIND = 'sessions';

/**
 * Builds a read-only script that finds an open LXD client session, which prevents snapd from changing the snap. The
 * result is `done` with the `user`, `command` and `pid` of the first session, or `already` if there is none.
 */
export function buildSessionsScript(): string {
  const body = `${FIND_SESSION}if find_session; then finish_done$session; fi
already
`;
  return buildMemberScript({ kind: SESSIONS_KIND, seconds: 15, uses: [], body });
}
