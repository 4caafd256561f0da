/** `lockstep reload`: asks the running service to read its configuration anew, and says what became of it. */
import { findHolder } from '../adapters/sqlite/directory-lock.ts';
import { createTimers } from '../adapters/system/timers.ts';
import { visibleLine } from '../chat/visible.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import { type ReloadFault, reloadFault } from '../messages/cli/service.ts';
import { complain, tell, USAGE_EXIT } from './complain.ts';
import { openWithoutClusters } from './open.ts';
import { parseOptionsAlone } from './options.ts';
import { readReloadNote, type ReloadNote } from './reload-note.ts';

const USAGE = 'lockstep reload [--data DIR]';

/** 2 when the service did not take it. */
export async function reloadCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(args, { data: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const opened = openWithoutClusters(parsed.value.data);
  if (!opened.ok) return opened.exitCode;
  const answered = await askService(opened.setup.dataDir);
  if (!answered.ok) return complain(reloadFault(opened.setup.dataDir, answered.error));
  for (const line of answered.value.lines) {
    if (answered.value.ok) process.stdout.write(`${visibleLine(line)}\n`);
    else tell(visibleLine(line));
  }
  return answered.value.ok ? 0 : USAGE_EXIT;
}

const PAUSE_MS = 100;
const LIMIT_MS = 30_000;

async function askService(dataDir: string): Promise<Result<ReloadNote, ReloadFault>> {
  const holder = findHolder(dataDir);
  const before = readReloadNote(dataDir);
  if (holder === null) return err({ of: 'none' });
  // To anything else the signal means that it shall end.
  if (before?.pid !== holder.pid) return err({ of: 'other', holder });
  try {
    process.kill(holder.pid, 'SIGHUP');
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    return err({ of: 'not-told', holder, error: code });
  }
  const timers = createTimers();
  for (let waited = 0; waited < LIMIT_MS; waited += PAUSE_MS) {
    await timers.sleep(PAUSE_MS);
    const note = readReloadNote(dataDir);
    if (note !== null && note.pid === holder.pid && note.count > before.count) return ok(note);
  }
  return err({ of: 'silent', holder });
}
