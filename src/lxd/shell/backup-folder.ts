/** Where the backup of a run lies on its member, and how it is known to be whole. */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';

/** Removing the snap removes everything below its data, LXD's database and the backups of it: each has a second name here. */
export const OUTSIDE = '$R/var/backups/lockstep';

/** Leaves `folder`, and `whole`: size and hash of that run's copy are those that were written down when it was made. */
export function wholeBackup(run: RunId): string {
  if (!RUN_ID_PATTERN.test(run)) throw new Error('not a run id');
  return `folder="$C/lockstep/${run}"
whole() {
  [ -s "$folder/database.tgz" ] || return 1
  size=$(stat -c %s "$folder/database.tgz")
  [ "$size" = "$(first_line "$folder/database.size")" ] || return 1
  (cd "$folder" && sha256sum --status -c database.tgz.sha256 2>/dev/null)
}
`;
}
