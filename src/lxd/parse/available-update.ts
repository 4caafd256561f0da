/**
 * Parses the output of `snap refresh --list`, as printed by canonical/snapd (cmd/snapd/cli/cmd_snap_op.go,
 * `listRefresh`, master as of August 2026). It is either a table `Name Version Rev Size Publisher Notes` of all snaps
 * whose channel has a different revision, or "All snaps up to date." on standard error with exit code 0. Any user on
 * the member may run the command (daemon/api_find.go: `openAccess`). Held snaps are listed too, because snapd filters
 * holds when it refreshes (overlord/snapstate/target.go, `filterHeldSnaps`), not in `RefreshCandidates`.
 */
import { ok } from '../../domain/common/result.ts';
import type { AvailableUpdate } from '../../domain/observation/snap-updates.ts';
import { splitLines } from './bytes.ts';
import { getPartText, unparsable, type Parsed, type ProbeParts } from './part.ts';
import { isRevision, isVersion } from './snap.ts';

const TABLE_HEADER = /^Name\s+Version\s+Rev\s/;
const UP_TO_DATE = /^All snaps up to date\.?$/;

/**
 * Any output of `snap refresh --list` other than a table of updates or the "up to date" message is an error, so that an
 * unreachable snap store is not mistaken for "no update available".
 */
export function parseAvailableUpdate(parts: ProbeParts): Parsed<AvailableUpdate> {
  const text = getPartText(parts, 'offer');
  if (!text.ok) return text;
  const lines = splitLines(text.value).map((line) => line.trim());
  const header = lines.findIndex((line) => TABLE_HEADER.test(line));
  if (header < 0)
    return lines.some((line) => UP_TO_DATE.test(line)) ? ok({ kind: 'up-to-date' }) : unparsable('offer', text.value);
  const row = lines
    .slice(header + 1)
    .map((line) => line.split(/\s+/))
    .find(([name]) => name === 'lxd');
  if (row === undefined) return ok({ kind: 'up-to-date' });
  const [, version = '', revision = ''] = row;
  if (!isVersion(version) || !isRevision(revision)) return unparsable('offer', text.value);
  return ok({ kind: 'offered', version, revision });
}
