/**
 * Laying a revision of the snap ready on a member, so that an upgrade needs no store and no pause between its members. Nothing that runs is
 * changed. Sent by the app with the same exec as a look; each text may be sent again at any time.
 */
import { UPGRADE_FOLDER } from './probe/staged.ts';
import { buildText, wholeNumber, type Body } from './shell/build.ts';
import { FETCH_SNAP } from './shell/fetch-snap.ts';
import { SNAP_STATE, snapState } from './shell/snapd.ts';
import { READ_HOST, READ_SNAP } from './shell/preflight.ts';
import { KEEP_STORE_CLOSED, STORE } from './shell/store.ts';
import { FOLLOWS, TIDY_UP, UPGRADE } from './shell/upgrade.ts';

/** Result kinds of the texts. */
export const STAGE = 'stage';
export const STAGING_PROGRESS = 'staging-progress';
const CANCEL_STAGING = 'cancel-staging';
export const UNSTAGE = 'unstage';

/** Ample for 120 MB over a slow line, in s. What was cut off goes on where it ended. */
export const STAGING_S = 1800;
const LONGEST_S = 7200;
const SHORT_S = 20;
/** Some questions to snapd, where something has to be put back. */
const UNSTAGE_S = 120;
const TIDY_S = 30;

/** The next snap is a little larger than the present one: by how much at most, in percent. */
const GROWTH = 130;
/** Of the present snap's file, where it can't be seen: 130 MB. */
const USUAL_BYTES = 130_000_000;
/** Kept free beyond what is needed: 64 MiB. */
const RESERVE = 67_108_864;

export interface StageRequest {
  /** Per architecture: members of several have several. */
  readonly revision: string;
  readonly seconds?: number;
}

/** A run that is at work has its marker there. What one prepared that is gone is in nobody's way. */
const PLACES = `folder="${UPGRADE_FOLDER}" snaps="$R/var/lib/snapd/snaps"
in_use() { [ -e "$folder/prepared" ] && [ -e "$C/lockstep/marker" ]; }
`;

/** Room for the file, for snapd's copy of it and for the binary, counted together where both places are on one disk. */
const ROOM = `size_of() { stat -Lc %s "$1" 2>/dev/null || echo "$2"; }
free_at() {
  free=$(stat -f -c '%a %S' "$1") || failed reason=free
  free=$((\${free% *} * \${free#* }))
}
check_room() {
  size=$(($(size_of "$snaps/lxd_$revision.snap" ${String(USUAL_BYTES)}) * ${String(GROWTH)} / 100))
  binary=$(size_of "$S/current/sbin/lxd" "$(size_of "$S/current/bin/lxd" ${String(USUAL_BYTES)})")
  there=$(size_of "$file" "$(size_of "$file.partial" "$(size_of "$file.part" 0)")")
  echo "$size" >"$folder/expected" || failed reason=write
  here=$((size + binary - there)) beside=$size
  [ -d "$snaps" ] || mkdir -p "$snaps"
  if [ "$(stat -c %d "$folder")" = "$(stat -c %d "$snaps")" ]; then here=$((here + beside)) beside=0; fi
  free_at "$folder"
  need=$((here + ${String(RESERVE)}))
  [ "$free" -gt "$need" ] || refused reason=disk-low place=lockstep need=$need free=$free
  free_at "$snaps"
  [ "$free" -gt "$beside" ] || refused reason=disk-low place=snapd need=$beside free=$free
}
`;

/** `whole`: the file is the one that was written down, and its hash is left in `sum`. */
const WHOLE = `whole() {
  sum= bytes=
  while IFS='=' read -r key value; do
    case $key in revision) [ "$value" = "$wanted" ] || return 1 ;; sha256) sum=$value ;; bytes) bytes=$value ;; esac
  done <"$folder/staged"
  [ -n "$sum" ] && [ "$(size_of "$file" 0)" = "$bytes" ]
}
`;

/**
 * Refused while snapd is at work on the snap, unless it has the revision already: a member that waits for the others has a change that can't
 * end. Refused where there is no room, and while a run holds what lies there. What is there of another
 * revision goes first. Where it is whole, what the member lacks for it is looked at anew.
 */
export function stageText({ revision, seconds = STAGING_S }: StageRequest): string {
  return text(STAGE, seconds, {
    uses: ['state', 'ready', 'sql'],
    body: `${snapState(revision)}${PLACES}${ROOM}${FETCH_SNAP}${READ_SNAP}${READ_HOST}${WHOLE}file="$folder/lxd_$wanted.snap"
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

/** Only reads: `at` is `nothing`, `download`, `read` or `staged`; `bytes` of about `of` are there. */
export function stagingProgressText(): string {
  return text(STAGING_PROGRESS, SHORT_S, {
    uses: [],
    body: `${PLACES}at=nothing bytes=0 of=$(first_line "$folder/expected")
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

/** Makes a download in progress end. Staging that starts later ignores it, so it is sent until the staging text has returned. */
export function cancelStagingText(): string {
  return text(CANCEL_STAGING, SHORT_S, {
    uses: [],
    body: `${PLACES}[ -d "$folder" ] && [ ! -L "$folder" ] || already
: >"$folder/cancel" || failed reason=write
finish_done
`,
  });
}

/**
 * Removes the staged files unless a run uses them, and undoes the preparations of a run that did not clean up. It is unknown how far that
 * run got, so the store is left to its timer. Not done while an aborted upgrade's cohort cannot be restored yet.
 */
export function unstageText(): string {
  return text(UNSTAGE, UNSTAGE_S, {
    uses: ['state', 'ready', 'sql'],
    body: `wanted=
${KEEP_STORE_CLOSED}${PLACES}${SNAP_STATE}${UPGRADE}${STORE}${FOLLOWS}${TIDY_UP}[ -d "$folder" ] || { restore_cohort && already; waiting reason=change-in-progress; }
[ ! -L "$folder" ] || foreign reason=link
{
  flock -w 5 9 || waiting reason=staging
  in_use && refused reason=in-use
  wanted=$(first_line "$folder/staged")
  wanted=\${wanted#revision=}
  tidy_up ${String(TIDY_S)}
  rm -rf "$folder" || failed reason=remove
  restore_cohort || waiting reason=change-in-progress
  finish_done
} 9<"$folder"
failed reason=folder
`,
  });
}

function text(kind: string, seconds: number, body: Body): string {
  return buildText({ kind, seconds: Number(wholeNumber(seconds, 1, LONGEST_S)), ...body });
}
