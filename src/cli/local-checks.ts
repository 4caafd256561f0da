/** The `doctor` checks that need no member: configuration, free disk space, and the database with its hash chain. */
import { statfs } from 'node:fs/promises';
import type { SqliteStore } from '../adapters/sqlite/open-store.ts';
import type { DoctorCheck } from '../app/context/deps.ts';
import { formatCorruptTimelineHint, formatLowDiskSpaceHint } from '../messages/answers/doctor.ts';
import type { Setup } from './setup.ts';
import { richTextToString } from '../domain/common/rich-text.ts';

const DISK_WARN_BYTES = 1024 ** 3;
const DISK_FAIL_BYTES = 64 * 1024 ** 2;

export async function runLocalChecks(setup: Setup, store: SqliteStore): Promise<readonly DoctorCheck[]> {
  return [...configChecks(setup), await diskCheck(setup.dataDir), databaseCheck(setup.dataDir, store)];
}

function configChecks({ config }: Setup): readonly DoctorCheck[] {
  const target = config.clustersPath ?? 'environment';
  if (config.warnings.length === 0) return [{ id: 'config', target, state: 'ok', next: null }];
  return config.warnings.map(({ where, text, next }) => {
    const description = where === '' ? text : `${where}: ${text}`;
    return { id: 'config', target, state: 'warn', next: `${description} ${next}` };
  });
}

async function diskCheck(dataDir: string): Promise<DoctorCheck> {
  const { bavail, bsize } = await statfs(dataDir);
  const free = bavail * bsize;
  const state = free < DISK_FAIL_BYTES ? 'fail' : free < DISK_WARN_BYTES ? 'warn' : 'ok';
  return { id: 'disk', target: dataDir, state, next: state === 'ok' ? null : formatLowDiskSpaceHint(free) };
}

function databaseCheck(dataDir: string, store: SqliteStore): DoctorCheck {
  const check = { id: 'database', target: dataDir };
  const head = store.checkHead();
  if (!head.ok) return { ...check, state: 'fail', next: richTextToString(head.problem.next) };
  const verdict = store.auditVerify();
  if (verdict.ok) return { ...check, state: 'ok', next: null };
  return { ...check, state: 'fail', next: formatCorruptTimelineHint(verdict.sequence) };
}
