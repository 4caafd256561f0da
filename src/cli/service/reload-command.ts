/** `lockstep reload`: asks the running service to reload its configuration, and prints the result. */
import { findDirectoryOwner } from '../../adapters/sqlite/directory-lock.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import { findErrorCode } from '../../domain/common/errors.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { type ReloadError, formatReloadError } from '../../messages/cli/service.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { reportUsageError, printStderr, USAGE_EXIT } from '../shared/usage-error.ts';
import { openDataDir } from '../shared/setup.ts';
import { parseOptionsOnly } from '../shared/options.ts';
import { readReloadStatus, type ReloadStatus } from '../shared/reload-status.ts';

const USAGE = formatShellUsage('reload');

/** Returns exit code 2 if the configuration was not reloaded. */
export async function reloadCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsOnly(args, { data: 'string' } as const, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const opened = openDataDir(parsed.value.data, 'database');
  return opened.ok ? reloadService(opened.setup.dataDir) : opened.exitCode;
}

/** Prints the result, and returns the exit code. */
export async function reloadService(dataDir: string): Promise<number> {
  const result = await requestReload(dataDir);
  if (!result.ok) return reportUsageError(formatReloadError(dataDir, result.error));
  for (const line of result.value.lines) {
    if (result.value.ok) process.stdout.write(`${toVisibleLine(line)}\n`);
    else printStderr(toVisibleLine(line));
  }
  return result.value.ok ? 0 : USAGE_EXIT;
}

const POLL_INTERVAL_MS = 100;
const RELOAD_TIMEOUT_MS = 30_000;

async function requestReload(dataDir: string): Promise<Result<ReloadStatus, ReloadError>> {
  const holder = findDirectoryOwner(dataDir);
  const before = readReloadStatus(dataDir);
  if (holder === null) return err({ of: 'none' });
  // Signal only a process that has written a reload status, because SIGHUP would terminate any other.
  if (before?.pid !== holder.pid) return err({ of: 'other', holder });
  try {
    process.kill(holder.pid, 'SIGHUP');
  } catch (error) {
    const code = findErrorCode(error) ?? 'unknown';
    return err({ of: 'not-told', holder, error: code });
  }
  const timers = createTimers();
  for (let waited = 0; waited < RELOAD_TIMEOUT_MS; waited += POLL_INTERVAL_MS) {
    await timers.sleep(POLL_INTERVAL_MS);
    const status = readReloadStatus(dataDir);
    if (status !== null && status.pid === holder.pid && status.count > before.count) return ok(status);
  }
  return err({ of: 'silent', holder });
}
