/**
 * Packing the database directory into the run's own folder. A copy is restorable only when nothing wrote meanwhile: same names,
 * sizes and times before and after. A copy of a running database is labelled as evidence. Nothing here has a limit of its own: the
 * whole text has one, and on a stopped member every process that is started prolongs the outage.
 */
import type { CallOf } from '../../domain/plan/step-type.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { OUTSIDE, wholeBackup } from '../shell/backup-folder.ts';
import { databaseMs } from '../timeouts.ts';
import type { Body } from '../shell/build.ts';
import type { Verb } from './step-definition.ts';

type Call = CallOf<'back-up'>;

export const backUp: Verb<Call> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: (_call, member) => Math.min(Math.round(MIN_MS + databaseMs(member)), MAX_MS),
  believedEarly: true,
  leavesTraces: true,
  text,
  look,
};

const MIN_MS = 30_000;
const MAX_MS = 600_000;
const TRIES = 5;
/** Kept free beyond the directory's own size: 64 MiB. */
const RESERVE = 67_108_864;

function places(run: RunId): string {
  return `${wholeBackup(run)}\
facts() {
  sum=$(first_line "$folder/database.tgz.sha256")
  echo "bytes=$size sha256=\${sum%% *} consistent=$(first_line "$folder/database.label")"
}
`;
}

/** A hard link: it takes no room, and can't be made where the snap's data has a file system of its own. There the first name is the only one. */
function keepOutside(run: RunId): string {
  return `keep_outside() {
  other="${OUTSIDE}/${run}"
  mkdir -p "$other" && ln -f "$folder/database.tgz" "$folder/database.tgz.sha256" "$other" && return
  rm -rf "$other"
}
`;
}

const STOPPED_ONLY = `active_state || failed reason=systemctl
case $state in inactive|failed) ;; *) refused reason=running state=$state ;; esac
no_daemon || refused reason=process
`;

function text({ run, consistent }: Call): Body {
  const wanted = consistent ? 'yes' : 'no';
  return {
    uses: consistent ? ['processes', 'state'] : [],
    body: `${places(run)}${keepOutside(run)}wanted=${wanted}
[ -d "$D" ] && [ -r "$D" ] && [ -x "$D" ] || refused reason=no-database
whole && [ "$(first_line "$folder/database.label")" = "$wanted" ] && { keep_outside 2>/dev/null; already $(facts); }
${consistent ? STOPPED_ONLY : ''}mkdir -p "$folder" || failed reason=folder
used=$(du -sb "$D") || failed reason=size
used=\${used%%[!0-9]*}
free=$(stat -f -c '%a %S' "$folder") || failed reason=free
free=$((\${free% *} * \${free#* }))
need=$((used + ${String(RESERVE)}))
[ "$free" -gt "$need" ] || refused reason=disk-low need=$need free=$free
draft="$folder/.database.tgz"
listing() { (cd "$L" && ls -lAR --time-style=+%s.%N database); }
tries=0 same=no
while [ "$tries" -lt ${consistent ? String(TRIES) : '1'} ]; do
  tries=$((tries + 1))
  before=$(listing) || failed reason=listing
  tar -C "$L" -czf "$draft" database
  code=$?
  after=$(listing) || failed reason=listing
  [ "$code" = 0 ] && [ "$before" = "$after" ] && { same=yes; break; }
  [ "$code" -le 1 ] || { rm -f "$draft"; failed reason=tar code=$code; }
  sleep 0.5
done
${consistent ? `[ "$same" = yes ] || { rm -f "$draft"; failed reason=changing tries=$tries; }\n` : ''}names=$(tar -tzf "$draft") || { rm -f "$draft"; failed reason=verify; }
files=$(printf '%s\\n' "$names" | wc -l)
[ "$files" -gt 1 ] || { rm -f "$draft"; failed reason=archive; }
sum=$(sha256sum "$draft") || failed reason=sha256
printf '%s\\n' "$before" >"$folder/database.listing" || failed reason=write
echo "$wanted" >"$folder/database.label"
[ "$wanted" = yes ] || echo "evidence, not restorable: the daemon may have been running" >>"$folder/database.label"
stat -c %s "$draft" >"$folder/database.size" || failed reason=write
printf '%s  database.tgz\\n' "\${sum%% *}" >"$folder/database.tgz.sha256" || failed reason=write
mv -f "$draft" "$folder/database.tgz" || failed reason=write
sync "$folder" "$folder/database.tgz" "$folder/database.size" "$folder/database.tgz.sha256" || failed reason=write
whole || failed reason=verify
keep_outside 2>/dev/null
finish_done $(facts) files=$((files)) tries=$tries unchanged=$same
`,
  };
}

function look({ run, consistent }: Call): Body {
  return {
    uses: [],
    body: `${places(run)}whole && [ "$(first_line "$folder/database.label")" = ${consistent ? 'yes' : 'no'} ] && finish_done $(facts)
finish 0 not-done
`,
  };
}
