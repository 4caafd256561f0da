/** Step that archives the database directory into the run's backup directory. */
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import { requireRunId, type RunId } from '../../domain/common/ids.ts';
import { EXTERNAL_BACKUP_DIR, buildBackupCheck } from '../shell/backup-folder.ts';
import { estimateDatabaseReadMs } from '../timeouts.ts';
import type { ScriptBody } from '../shell/build.ts';
import type { StepType } from './step-definition.ts';

type BackUpParams = StepParamsOf<'back-up'>;

export const backUp: StepType<BackUpParams> = {
  effect: 'idempotent',
  changesNothing: true,
  timeoutMs: (_params, member) => Math.min(Math.round(MIN_TIMEOUT_MS + estimateDatabaseReadMs(member)), MAX_TIMEOUT_MS),
  trustsEarlyCheck: true,
  leavesRunArtifacts: true,
  buildArguments: ({ run, consistent }) => ({ run: requireRunId(run), consistent: consistent ? 'yes' : undefined }),
  buildScript,
  buildCheck,
};

const MIN_TIMEOUT_MS = 30_000;
const MAX_TIMEOUT_MS = 600_000;
const MAX_ATTEMPTS = 5;
/** The disk space to keep free beyond the size of the database directory: 64 MiB. */
const RESERVE_BYTES = 67_108_864;

function buildBackupSetup(run: RunId): string {
  return `${buildBackupCheck(run)}\
facts() {
  sum=$(first_line "$folder/database.tgz.sha256")
  echo "bytes=$size sha256=\${sum%% *} consistent=$(first_line "$folder/database.label")"
}
`;
}

/**
 * Defines `keep_outside`, which hard-links the backup outside the snap's data directory and so uses no extra space. If
 * the snap's data is on its own file system, linking fails and only the original remains.
 */
function buildExternalLink(run: RunId): string {
  return `keep_outside() {
  other="${EXTERNAL_BACKUP_DIR}/${run}"
  mkdir -p "$other" && ln -f "$folder/database.tgz" "$folder/database.tgz.sha256" "$other" && return
  rm -rf "$other"
}
`;
}

const REQUIRE_STOPPED = `active_state || failed reason=systemctl
case $state in inactive|failed) ;; *) refused reason=running state=$state ;; esac
no_daemon || refused reason=process
`;

function buildScript({ run, consistent }: BackUpParams): ScriptBody {
  const wanted = consistent ? 'yes' : 'no';
  return {
    uses: consistent ? ['processes', 'state'] : [],
    body: `${buildBackupSetup(run)}${buildExternalLink(run)}wanted=${wanted}
[ -d "$D" ] && [ -r "$D" ] && [ -x "$D" ] || refused reason=no-database
whole && [ "$(first_line "$folder/database.label")" = "$wanted" ] && { keep_outside 2>/dev/null; already $(facts); }
${consistent ? REQUIRE_STOPPED : ''}mkdir -p "$folder" || failed reason=folder
used=$(du -sb "$D") || failed reason=size
used=\${used%%[!0-9]*}
free=$(stat -f -c '%a %S' "$folder") || failed reason=free
free=$((\${free% *} * \${free#* }))
need=$((used + ${String(RESERVE_BYTES)}))
[ "$free" -gt "$need" ] || refused reason=disk-low need=$need free=$free
draft="$folder/.database.tgz"
listing() { (cd "$L" && ls -lAR --time-style=+%s.%N database); }
tries=0 same=no
while [ "$tries" -lt ${consistent ? String(MAX_ATTEMPTS) : '1'} ]; do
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

function buildCheck({ run, consistent }: BackUpParams): ScriptBody {
  return {
    uses: [],
    body: `${buildBackupSetup(run)}whole && [ "$(first_line "$folder/database.label")" = ${consistent ? 'yes' : 'no'} ] && finish_done $(facts)
finish 0 not-done
`,
  };
}
