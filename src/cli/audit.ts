/** `lockstep audit verify`: reads the whole chain, also while another process works on the data directory. */
import { assertNever } from '../domain/common/assert-never.ts';
import { judgeArchives, type ArchivesVerdict } from '../adapters/sqlite/archive-audit.ts';
import { openAudit, type AuditReader } from '../adapters/sqlite/audit.ts';
import { dataFiles } from '../adapters/sqlite/data-files.ts';
import type { Problem } from '../domain/common/problem.ts';
import { ARGUMENT_FAULTS } from '../messages/cli/arguments.ts';
import { shellUsageOf } from '../messages/cli/manual.ts';
import { archiveMissingWords, archivesWholeWords, badArchiveWords, chainWords } from '../messages/cli/records.ts';
import { complain, tell } from './complain.ts';
import { openWithoutClusters } from './open.ts';
import { parseOptions } from './options.ts';
import { phraseText } from '../domain/common/rich-text.ts';
import { dirname } from 'node:path';
import { corruptProblem } from '../adapters/sqlite/sqlite-problem.ts';

const USAGE = shellUsageOf('audit');

export async function auditCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptions(args, { data: 'string', expect: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const { values, rest } = parsed.value;
  if (rest.length !== 1 || rest[0] !== 'verify') {
    return complain(ARGUMENT_FAULTS.auditVerifies(USAGE));
  }
  if (values.expect !== undefined && !/^[0-9a-f]{64}$/.test(values.expect)) {
    return complain(ARGUMENT_FAULTS.noHash());
  }
  const opened = openWithoutClusters(values.data);
  if (!opened.ok) return opened.exitCode;
  const reader = openAudit(opened.setup.dataDir);
  // A database that is no longer one is an answer to the question; a directory without one is not.
  if (!reader.ok) return reader.error.code === 'data-corrupt' ? tellProblem(reader.error) : complain(reader.error);
  try {
    return await verifyWith(reader.value, dataFiles(opened.setup.dataDir).archives, values.expect);
  } finally {
    reader.value.close();
  }
}

async function verifyWith(reader: AuditReader, archives: string, expect: string | undefined): Promise<number> {
  const asked = reader.auditVerify(expect === undefined ? {} : { expect });
  const older = await olderOf(reader, asked, archives, expect);
  // What is expected may stand in an archive.
  const verdict = older?.kind === 'whole' && older.hasExpected ? reader.auditVerify() : asked;
  process.stdout.write(`${chainWords(verdict)}\n`);
  if (older !== null) process.stdout.write(`${describeArchives(older, archives)}\n`);
  const head = headOf(reader, verdict);
  if (!head.ok) tellProblem(head.problem);
  const damage = verdict.ok ? reader.findDamage() : null;
  if (damage !== null) tellProblem(corruptProblem(dirname(archives), damage));
  return verdict.ok && damage === null && head.ok && (older === null || older.kind === 'whole') ? 0 : 1;
}

/** Null where nothing was archived, or the database itself is not whole. */
async function olderOf(
  reader: AuditReader,
  verdict: AuditVerdict,
  archives: string,
  expect: string | undefined,
): Promise<ArchivesVerdict | null> {
  if (!verdict.ok && verdict.reason !== 'head') return null;
  return reader.archived().sequence === 0 ? null : judgeArchives(archives, reader, expect);
}

function describeArchives(verdict: ArchivesVerdict, archives: string): string {
  switch (verdict.kind) {
    case 'whole':
      return archivesWholeWords(verdict.files, archives);
    case 'missing':
      return archiveMissingWords(verdict.last, archives);
    case 'broken':
      return badArchiveWords(verdict.path, verdict.read);
    default:
      return assertNever(verdict);
  }
}

/** Also a head beside an unreadable table is told of, as far as the table can be read. */
function headOf(reader: AuditReader, verdict: AuditVerdict): ReturnType<AuditReader['checkHead']> {
  try {
    return reader.checkHead();
  } catch (error) {
    if (verdict.ok) throw error;
    return { ok: true };
  }
}

function tellProblem({ text, next }: Problem): number {
  tell(`lockstep: ${text}`);
  tell(`Next: ${phraseText(next)}`);
  return 1;
}

type AuditVerdict = ReturnType<AuditReader['auditVerify']>;
