/**
 * Builds the shell variables for a run's patch file: its path, the first line that identifies the run, the path of the
 * temporary file that is written first, and the run's log directory.
 */
import { buildPatchHeader, type RunId } from '../../domain/common/ids.ts';

export function buildPatchVariables(run: RunId): string {
  return `patch="$D/patch.global.sql" mark="${buildPatchHeader(run)}" draft="$D/.lockstep.${run}.sql" notes="$C/lockstep/${run}"
`;
}
