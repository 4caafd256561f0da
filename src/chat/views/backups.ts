/** Lists the backups that a run left on its members: path, size, checksum and whether they are restorable. */
import type { BackupData } from '../../json/data.ts';
import type { StepNote } from '../../domain/timeline/run-details.ts';
import type { Run } from '../../domain/run/run.ts';
import { BACKUP_TABLE } from '../../messages/cards/run.ts';
import { isoTime, formatDuration } from '../../text/time.ts';
import { code, table } from '../build.ts';
import type { Block } from '../message.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

/** Parses the result of a backup step. Returns null if it lacks a valid size and checksum. */
function parseBackupResult(note: StepNote | null): Pick<BackupData, 'bytes' | 'sha256' | 'restorable'> | null {
  if (note?.code !== 'answer') return null;
  const { bytes = '', sha256 = '', consistent } = note.values;
  if (!/^\d{1,15}$/.test(bytes) || !/^[0-9a-f]{64}$/.test(sha256)) return null;
  return { bytes: Number(bytes), sha256, restorable: consistent === 'yes' };
}

/**
 * Lists a run's backups from its step results. A step that was manually marked as done has no result and is skipped.
 */
export function listBackups(run: Run, prunedAt: number | null): readonly BackupData[] {
  const ids = new Set(
    run.plan.stages.flatMap(({ steps }) => steps.filter(({ call }) => call.kind === 'back-up').map(({ id }) => id)),
  );
  return run.steps.flatMap(({ id, member, state, note, endedAt }) => {
    const backup = parseBackupResult(note);
    if (!ids.has(id) || state !== 'done' || backup === null) return [];
    return [
      {
        member,
        path: `${getPackaging(run.plan).commonDir}/lockstep/${run.id}/database.tgz`,
        ...backup,
        at: endedAt === null ? null : isoTime(endedAt),
        prunedAt: prunedAt === null ? null : isoTime(prunedAt),
      },
    ];
  });
}

export function backupBlocks(backups: readonly BackupData[], now: number, pkg: Packaging): readonly Block[] {
  if (backups.length === 0) return [];
  return [
    table(
      BACKUP_TABLE.columns(),
      backups.map(({ member, bytes, at, restorable, prunedAt }) => [
        member,
        String(bytes),
        at === null ? '?' : formatDuration(now - Date.parse(at)),
        prunedAt === null
          ? restorable
            ? BACKUP_TABLE.restorable(pkg)
            : BACKUP_TABLE.evidence()
          : BACKUP_TABLE.pruned(),
      ]),
    ),
    code(
      backups.map(({ member, path, sha256 }) => `${member} ${path} sha256 ${sha256}`).join('\n'),
      BACKUP_TABLE.paths(),
    ),
  ];
}
