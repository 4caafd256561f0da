/** The location of a run's database backup on a member, and its integrity check. */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';

/**
 * Each backup has a second hard link here, because removing the snap deletes its data directory, including LXD's
 * database and the backups.
 */
export const EXTERNAL_BACKUP_DIR = '$R/var/backups/lockstep';

/**
 * Builds a fragment that sets `$folder` to the run's backup directory and defines `whole`, which tests that the archive
 * still has the size and hash recorded at creation.
 */
export function buildBackupCheck(run: RunId): string {
  if (!RUN_ID_PATTERN.test(run)) throw new Error('invalid run ID');
  return `folder="$C/lockstep/${run}"
whole() {
  [ -s "$folder/database.tgz" ] || return 1
  size=$(stat -c %s "$folder/database.tgz")
  [ "$size" = "$(first_line "$folder/database.size")" ] || return 1
  (cd "$folder" && sha256sum --status -c database.tgz.sha256 2>/dev/null)
}
`;
}
