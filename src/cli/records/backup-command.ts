/**
 * `lockstep backup FILE` and `lockstep restore FILE`: copy Lockstep's database to and from a single file. A backup can
 * be made while Lockstep is running, but a restore requires it to be stopped.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { backUpDatabase } from '../../adapters/sqlite/database-backup.ts';
import { getDataFiles } from '../../adapters/sqlite/data-files.ts';
import { restoreDatabase } from '../../adapters/sqlite/restore.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { stopRestoredRuns } from '../../app/run/stop-restored-runs.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import {
  formatArchivesNotIncluded,
  formatBackupCreated,
  formatBackupVerificationFailed,
  formatRestoreResult,
} from '../../messages/cli/records.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { formatShellUsage, toShellName } from '../../messages/cli/manual.ts';
import { reportFailure, reportUsageError } from '../shared/usage-error.ts';
import { formatCliCommand, readVersion } from '../shared/installation.ts';
import { makeDirectory } from '../shared/directory.ts';
import { openDataDir, type Setup } from '../shared/setup.ts';
import { extractPathOptions, parseOptions } from '../shared/options.ts';
import { quoteForShell } from '../shared/shell-hints.ts';

const BACKUP_USAGE = formatShellUsage('backup');
const RESTORE_USAGE = formatShellUsage('restore');

interface BackupPaths extends Pick<Setup, 'dataDir' | 'serviceOwner'> {
  readonly file: string;
}

export function backupCommand(args: readonly string[]): Promise<number> {
  const paths = parseBackupArgs(args, BACKUP_USAGE, 'database');
  return Promise.resolve(typeof paths === 'number' ? paths : backup(paths));
}

function backup({ file, dataDir }: BackupPaths): number {
  const copied = backUpDatabase(dataDir, file);
  if (!copied.ok) return reportUsageError(copied.error);
  const verdict = copied.value;
  if (!verdict.ok) return reportFailure(formatBackupVerificationFailed(file));
  process.stdout.write(`${formatBackupCreated(file, dataDir, verdict.head)}\n`);
  const { archives } = getDataFiles(dataDir);
  if (existsSync(archives)) process.stdout.write(`${formatArchivesNotIncluded(archives)}\n`);
  return 0;
}

export async function restoreCommand(args: readonly string[]): Promise<number> {
  if (looksLikeMemberRestore(extractPathOptions(args).rest)) {
    const command = formatCliCommand([toShellName('restore'), ...args.map(quoteForShell)].join(' '));
    return reportUsageError(ARGUMENT_ERRORS.notABackup(command));
  }
  const paths = parseBackupArgs(args, RESTORE_USAGE, 'directory');
  if (typeof paths === 'number') return paths;
  const { file, dataDir, serviceOwner } = paths;
  // On a new host, the service may not have started yet.
  const created = serviceOwner === null ? null : makeDirectory(dataDir, serviceOwner);
  if (created?.ok === false) return reportUsageError(created.error);
  const nowMs = createClock().nowMs();
  const restored = await restoreDatabase({
    from: file,
    dataDir,
    command: `lockstep restore ${file}`,
    nowMs,
    async prepare(store) {
      await store.setMeta(META_KEYS.codeVersion, readVersion());
      await store.setMeta(META_KEYS.restoredAt, String(nowMs));
      return stopRestoredRuns(store, nowMs);
    },
  });
  if (!restored.ok) return reportUsageError(restored.error);
  process.stdout.write(`${formatRestoreResult(paths, restored.value.aside, restored.value.prepared).join('\n')}\n`);
  return 0;
}

/** In chat, `restore prod m2` and `restore m2` return the instances of an evacuated member. */
function looksLikeMemberRestore([first = '']: readonly string[]): boolean {
  return /^\w[\w-]*$/.test(first) && !existsSync(first);
}

/** Returns the parsed arguments, or an exit code after printing the error. */
function parseBackupArgs(args: readonly string[], usage: string, need: 'directory' | 'database'): BackupPaths | number {
  const parsed = parseOptions(args, { data: 'string' } as const, usage);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const { values, rest } = parsed.value;
  const [file, ...more] = rest;
  if (file === undefined || more.length > 0) {
    return reportUsageError(ARGUMENT_ERRORS.fileRequired(usage));
  }
  const opened = openDataDir(values.data, need);
  if (!opened.ok) return opened.exitCode;
  const { dataDir, serviceOwner } = opened.setup;
  return { file: resolve(file), dataDir, serviceOwner };
}
