/** `lockstep backup FILE` and `lockstep restore FILE`: Lockstep's own data as one file, made while it runs and put back while it does not. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { copyOut } from '../adapters/sqlite/copies.ts';
import { dataFiles } from '../adapters/sqlite/data-files.ts';
import { restoreDatabase } from '../adapters/sqlite/restore.ts';
import { createClock } from '../adapters/system/clock.ts';
import { stopRestoredRuns } from '../app/run/restored.ts';
import { ARGUMENT_FAULTS } from '../messages/cli/arguments.ts';
import { archivesApartWords, backedUpWords, backupNotWhole, restoredLines } from '../messages/cli/records.ts';
import { complain, tell } from './complain.ts';
import { openWithoutClusters } from './open.ts';
import { parseOptions } from './options.ts';
import { readVersion } from './version.ts';

const BACKUP = 'lockstep backup FILE [--data DIR]';
const RESTORE = 'lockstep restore FILE [--data DIR]';

interface Asked {
  readonly file: string;
  readonly dataDir: string;
}

export function backupCommand(args: readonly string[]): Promise<number> {
  const asked = read(args, BACKUP);
  return Promise.resolve(typeof asked === 'number' ? asked : backup(asked));
}

function backup({ file, dataDir }: Asked): number {
  const copied = copyOut(dataDir, file);
  if (!copied.ok) return complain(copied.error);
  const verdict = copied.value;
  if (verdict.ok) {
    process.stdout.write(`${backedUpWords(file, dataDir, verdict.head)}\n`);
    const { archives } = dataFiles(dataDir);
    if (existsSync(archives)) process.stdout.write(`${archivesApartWords(archives)}\n`);
    return 0;
  }
  const { text, next } = backupNotWhole(file);
  tell(`lockstep: ${text}`);
  tell(`Next: ${next}`);
  return 1;
}

export async function restoreCommand(args: readonly string[]): Promise<number> {
  const asked = read(args, RESTORE);
  if (typeof asked === 'number') return asked;
  const { file, dataDir } = asked;
  const nowMs = createClock().nowMs();
  const restored = await restoreDatabase({
    from: file,
    dataDir,
    command: `lockstep restore ${file}`,
    nowMs,
    async prepare(store) {
      await store.setMeta('lockstep-version', readVersion());
      return stopRestoredRuns(store, nowMs);
    },
  });
  if (!restored.ok) return complain(restored.error);
  process.stdout.write(`${restoredLines(asked, restored.value.aside, restored.value.prepared).join('\n')}\n`);
  return 0;
}

/** Or the exit code of what is wrong with it. */
function read(args: readonly string[], usage: string): Asked | number {
  const parsed = parseOptions(args, { data: 'string' } as const, usage);
  if (!parsed.ok) return complain(parsed.error);
  const { values, rest } = parsed.value;
  const [file, ...more] = rest;
  if (file === undefined || more.length > 0) {
    return complain(ARGUMENT_FAULTS.oneFile(usage));
  }
  const opened = openWithoutClusters(values.data);
  return opened.ok ? { file: resolve(file), dataDir: opened.setup.dataDir } : opened.exitCode;
}
