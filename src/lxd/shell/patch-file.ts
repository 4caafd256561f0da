/** Names of a run's own patch file: the file itself, the mark in its first line, its draft, and the folder of the run's notes. */
import { patchMark, type RunId } from '../../domain/common/ids.ts';

export function patchFile(run: RunId): string {
  return `patch="$D/patch.global.sql" mark="${patchMark(run)}" draft="$D/.lockstep.${run}.sql" notes="$C/lockstep/${run}"
`;
}
