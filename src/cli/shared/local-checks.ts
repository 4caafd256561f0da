/** The `doctor` checks that need no member: configuration, free disk space, and the database with its hash chain. */
import { constants, existsSync } from 'node:fs';
import { access, statfs } from 'node:fs/promises';
import { openAudit, type Audit } from '../../adapters/sqlite/audit.ts';
import { getDataFiles } from '../../adapters/sqlite/data-files.ts';
import type { DoctorCheck } from '../../app/context/deps.ts';
import type { ConfigProblem } from '../../config/problem.ts';
import { findErrorCode } from '../../domain/common/errors.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { DOCTOR_CARD } from '../../messages/cards/answers.ts';
import { STORAGE_ERRORS } from '../../messages/storage.ts';
import { formatCorruptTimelineHint, formatLowDiskSpaceHint } from '../../messages/answers/doctor.ts';
import { listIdentityWarnings } from './identity-warnings.ts';
import type { Setup } from './setup.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';

const DISK_WARN_BYTES = 1024 ** 3;
const DISK_FAIL_BYTES = 64 * 1024 ** 2;

export async function runLocalChecks(setup: Setup, store: Audit): Promise<readonly DoctorCheck[]> {
  return [...configChecks(setup), await diskCheck(setup.dataDir), await databaseCheck(setup.dataDir, store)];
}

/** Runs the same checks in a process that does not hold the data directory. */
export async function runLocalChecksWithoutLock(setup: Setup): Promise<readonly DoctorCheck[]> {
  return [...configChecks(setup), await diskCheck(setup.dataDir), await checkDataDirectory(setup.dataDir)];
}

async function checkDataDirectory(dataDir: string): Promise<DoctorCheck> {
  const check = { id: 'database', target: dataDir };
  const fail = ({ text, next }: Pick<Problem, 'text' | 'next'>): DoctorCheck => ({
    ...check,
    state: 'fail',
    detail: text,
    next: richTextToString(next),
  });
  try {
    await access(dataDir, constants.W_OK | constants.X_OK);
  } catch (error) {
    return fail(STORAGE_ERRORS.unwritable(dataDir, findErrorCode(error) ?? 'unknown'));
  }
  if (!existsSync(getDataFiles(dataDir).database))
    return { ...check, state: 'ok', detail: DOCTOR_CARD.noDatabase(), next: null };
  const reader = openAudit(dataDir);
  if (!reader.ok) return fail(reader.error);
  try {
    return await databaseCheck(dataDir, reader.value);
  } finally {
    reader.value.close();
  }
}

function configChecks({ config }: Setup): readonly DoctorCheck[] {
  const target = config.clustersPath ?? 'environment';
  const names = config.clusters.map(({ name }) => name);
  const checks = [
    ...config.warnings.flatMap((warning) => {
      const clusters = names.filter((name) => isAboutCluster(warning, name));
      return toConfigChecks([warning]).map((check) => ({ ...check, target, clusters }));
    }),
    ...toConfigChecks(listIdentityWarnings(config)).map((check) => ({ ...check, target, clusters: names })),
  ];
  return checks.length === 0 ? [{ id: 'config', target, state: 'ok', next: null }] : checks;
}

function isAboutCluster({ where }: ConfigProblem, cluster: string): boolean {
  return `${where}.`.startsWith(`clusters.${cluster}.`);
}

export function toConfigChecks(problems: readonly ConfigProblem[]): readonly DoctorCheck[] {
  return problems.map(({ severity, file, where, text, next }) => {
    const description = where === '' ? text : `${where}: ${text}`;
    return {
      id: 'config',
      target: file,
      state: severity === 'error' ? 'fail' : 'warn',
      next: `${description} ${next}`,
    };
  });
}

async function diskCheck(dataDir: string): Promise<DoctorCheck> {
  const { bavail, bsize } = await statfs(dataDir);
  const free = bavail * bsize;
  const state = free < DISK_FAIL_BYTES ? 'fail' : free < DISK_WARN_BYTES ? 'warn' : 'ok';
  return { id: 'disk', target: dataDir, state, next: state === 'ok' ? null : formatLowDiskSpaceHint(free) };
}

async function databaseCheck(dataDir: string, store: Audit): Promise<DoctorCheck> {
  const check = { id: 'database', target: dataDir };
  const head = store.checkHead();
  if (!head.ok) return { ...check, state: 'fail', next: richTextToString(head.problem.next) };
  const verdict = await store.auditVerifyInBackground();
  if (verdict.ok) return { ...check, state: 'ok', next: null };
  return { ...check, state: 'fail', next: formatCorruptTimelineHint(verdict.sequence) };
}
