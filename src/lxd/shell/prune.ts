/**
 * Removes the backups of finished runs from a member. The script deletes only the directories of the runs that the
 * caller names, and the caller must know that these runs are its own and have ended. Nothing is inferred from the files
 * on disk, so another installation's backups are never touched.
 */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import { EXTERNAL_BACKUP_DIR } from './backup-folder.ts';
import { buildMemberScript } from './build.ts';

export const PRUNE_BACKUPS_KIND = 'prune-backups';
/** The maximum number of old runs whose backups one script deletes. The limit keeps the script short. */
export const MAX_PRUNED_RUNS = 50;
const TIMEOUT_S = 60;

export function buildPruneBackupsScript(runs: readonly RunId[]): string {
  if (runs.length === 0 || runs.length > MAX_PRUNED_RUNS || !runs.every((run) => RUN_ID_PATTERN.test(run))) {
    throw new Error('invalid list of run IDs');
  }
  return buildMemberScript({
    kind: PRUNE_BACKUPS_KIND,
    seconds: TIMEOUT_S,
    uses: [],
    body: `[ -d "$C/lockstep" ] || [ -d "${EXTERNAL_BACKUP_DIR}" ] || already
gone=0
for run in ${runs.join(' ')}; do
  folder="$C/lockstep/$run" other="${EXTERNAL_BACKUP_DIR}/$run"
  if [ -L "$folder" ] || [ -L "$other" ]; then foreign reason=link run=$run; fi
  [ -d "$folder" ] || [ -d "$other" ] || continue
  rm -rf "$folder" "$other" || failed reason=remove run=$run
  gone=$((gone + 1))
done
finish_done removed=$gone
`,
  });
}
