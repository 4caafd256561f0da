/** `lockstep archive FILE`: proves what was taken out of the timeline, lists it, and shows it like `timeline` shows what is still there. */
import { readArchive, type Archive } from '../adapters/sqlite/archive-file.ts';
import { createClock } from '../adapters/system/clock.ts';
import { suggest } from '../app/parser/suggest.ts';
import { visibleLine } from '../chat/visible.ts';
import type { TimelineEntry } from '../domain/timeline/timeline.ts';
import { renderReport, TEXT_FORMATS, type TextFormat } from '../report/formats.ts';
import { createSubject, type SubjectInput } from '../domain/timeline/subject.ts';
import { ARGUMENT_FAULTS } from '../messages/cli/arguments.ts';
import {
  archiveLines,
  badArchiveWords,
  emptyArchiveWords,
  notInArchive,
  unverifiedRunsWords,
} from '../messages/cli/records.ts';
import { complain, tell } from './complain.ts';
import { parseOptions } from './options.ts';
import { readVersion } from './version.ts';
import { dirname, resolve } from 'node:path';
import { findRecordedHash } from '../adapters/sqlite/archive-audit.ts';
import { openAudit } from '../adapters/sqlite/audit.ts';
import { StoreError } from '../ports/store.ts';

const USAGE = 'lockstep archive FILE [NAME] [--format FORMAT]';

/** 1 when the file is not what was archived. */
export async function archiveCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptions(args, { format: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const { values, rest } = parsed.value;
  const [file, name, extra] = rest;
  if (file === undefined || extra !== undefined) {
    return complain(ARGUMENT_FAULTS.archiveTakes(USAGE));
  }
  const format = TEXT_FORMATS.find((each) => each === (values.format ?? 'md'));
  if (format === undefined) return complain(ARGUMENT_FAULTS.noFormat(TEXT_FORMATS));
  const read = await readArchive(file);
  if (read.kind !== 'whole') {
    tell(`lockstep: ${badArchiveWords(file, read)}`);
    return 1;
  }
  const recorded = await findHashOf(file, read.archive);
  if (recorded !== null && recorded !== read.archive.sha256) {
    tell(`lockstep: ${badArchiveWords(file, { kind: 'other-file' })}`);
    return 1;
  }
  if (recorded === null) tell(`lockstep: ${unverifiedRunsWords()}`);
  if (name === undefined) {
    process.stdout.write(`${overview(file, read.archive).map(visibleLine).join('\n')}\n`);
    return 0;
  }
  try {
    return show(read.archive, name, format);
  } catch (error) {
    // The records of a file that nothing vouches for may lack anything.
    if (recorded !== null) throw error;
    tell(`lockstep: ${badArchiveWords(file, { kind: 'unreadable', reason: 'malformed' })}`);
    return 1;
  }
}

/** Null unless the file is in the archive folder of a data directory whose timeline records it. */
async function findHashOf(file: string, archive: Archive): Promise<string | null> {
  const folder = dirname(resolve(file));
  const reader = openAudit(dirname(folder));
  if (!reader.ok) return null;
  try {
    return await findRecordedHash(folder, reader.value, archive);
  } catch (error) {
    if (error instanceof StoreError) return null;
    throw error;
  } finally {
    reader.value.close();
  }
}

function overview(file: string, { entries, runs, incidents, last }: Archive): readonly string[] {
  const [first, final] = [entries[0], entries.at(-1)];
  if (first === undefined || final === undefined) return [emptyArchiveWords()];
  return archiveLines(file, { first, final, last, incidents, runs });
}

function show(archive: Archive, name: string, format: TextFormat): number {
  const about = findAbout(archive, name);
  if (about === null) {
    const names = [...archive.incidents, ...archive.runs].flatMap(({ id, cluster }) => [id, cluster]);
    const near = suggest(name, [...new Set(names), 'everything']);
    return complain(notInArchive(name, near));
  }
  const ids = new Set(about.entries.map(({ run }) => run));
  const subject = createSubject({
    ...about,
    name,
    runs: archive.runs.filter(({ id }) => ids.has(id)),
    states: archive.entries.filter(({ cluster }) => about.cluster !== null && cluster === about.cluster),
    members: [],
    head: archive.last,
    madeAt: createClock().nowMs(),
    generator: `Lockstep ${readVersion()}`,
  });
  process.stdout.write(`${renderReport(subject, format).trimEnd()}\n`);
  return 0;
}

type About = Pick<SubjectInput, 'kind' | 'cluster' | 'incident'> & { readonly entries: readonly TimelineEntry[] };

function findAbout({ entries, runs, incidents }: Archive, name: string): About | null {
  if (name === 'everything') return { kind: 'everything', cluster: null, incident: null, entries };
  const incident = incidents.find(({ id }) => id === name) ?? null;
  if (incident !== null) {
    const own = entries.filter((entry) => entry.incident === incident.id);
    const led = new Set(own.flatMap(({ includes }) => includes ?? []));
    const all = entries.filter((entry) => entry.incident === incident.id || led.has(entry.sequence));
    return { kind: 'incident', cluster: incident.cluster, incident, entries: all };
  }
  const run = runs.find(({ id }) => id === name);
  if (run !== undefined) {
    return {
      kind: 'run',
      cluster: run.cluster,
      incident: null,
      entries: entries.filter((entry) => entry.run === run.id),
    };
  }
  const ofCluster = entries.filter(({ cluster }) => cluster === name);
  return ofCluster.length === 0 ? null : { kind: 'cluster', cluster: name, incident: null, entries: ofCluster };
}
