/**
 * A member's raft log in `database/global`. The files have dqlite's names and framing, so they can be read, damaged,
 * archived and copied like real ones. An entry holds the tables that changed as JSON, instead of database pages.
 */
import { hasKeys, parseJsonAs } from '../json.ts';
import { decodeSegment, encodeBatch, encodeSegment, formatSegmentName, type RaftEntry } from './raft-segment.ts';
import type { SqlDatabase } from './sql.ts';
import type { LogHead, RaftLog, RaftRow } from './types.ts';
import { DATABASE_DIR, type MemberDisk } from './world.ts';

export const GLOBAL_DIR = `${DATABASE_DIR}/global`;
const CLOSED_SEGMENT_NAME = /^\d{16}-\d{16}$/;
const SNAPSHOT_NAME = /^snapshot-\d+-\d+-\d+$/;
const METADATA_FILES = ['metadata1', 'metadata2'];
const METADATA_BYTES = 32;

export const EMPTY_LOG: RaftLog = { term: 0, index: 0, id: 0, configuration: [], database: {} };

export interface LogChange {
  readonly term: number;
  readonly id: number;
  readonly configuration?: readonly RaftRow[];
  readonly tables?: SqlDatabase;
  readonly isForced?: true;
}

export function applyChange(log: RaftLog, { term, id, configuration, tables, isForced }: LogChange): RaftLog {
  return {
    term,
    index: log.index + 1,
    id,
    configuration: configuration ?? log.configuration,
    recovery: isForced === true ? id : log.recovery,
    database: { ...log.database, ...tables },
  };
}

export function getHead({ term, index, id, configuration, recovery }: LogHead): LogHead {
  return { term, index, id, configuration, recovery };
}

function encodeChange(change: LogChange): RaftEntry {
  const json = JSON.stringify(change);
  const payload = Buffer.alloc(Math.ceil(Buffer.byteLength(json) / 8) * 8, ' ');
  payload.write(json);
  return { term: change.term, type: change.configuration === undefined ? 'command' : 'configuration', payload };
}

function isChange(value: unknown): value is LogChange {
  return hasKeys(value, ['term', 'id']);
}

function isLog(value: unknown): value is RaftLog {
  return hasKeys(value, Object.keys(EMPTY_LOG));
}

function getOpenSegment(disk: MemberDisk): string {
  return `${disk.paths.global}/open-1`;
}

export function listClosedSegments(disk: MemberDisk): readonly string[] {
  return disk.list(disk.paths.global).filter((name) => CLOSED_SEGMENT_NAME.test(name));
}

/** A daemon in a crash loop reads the same files at every start, and decoding them is most of its work. */
const lastRead = new WeakMap<MemberDisk, { readonly content: string; readonly log: RaftLog | string }>();

/** Reads the snapshot and the closed segments. Returns dqlite's error instead if one of them is damaged. */
function readClosedLog(disk: MemberDisk): RaftLog | string {
  const names = disk
    .list(disk.paths.global)
    .filter((name) => CLOSED_SEGMENT_NAME.test(name) || SNAPSHOT_NAME.test(name));
  const files = new Map(names.map((name) => [name, disk.readBytes(`${disk.paths.global}/${name}`) ?? Buffer.alloc(0)]));
  const content = [...files].map(([name, bytes]) => name + bytes.toString('latin1')).join();
  const last = lastRead.get(disk);
  const log = last?.content === content ? last.log : decodeLog(files);
  lastRead.set(disk, { content, log });
  return log;
}

function decodeLog(files: ReadonlyMap<string, Buffer>): RaftLog | string {
  const snapshot = [...files.keys()].findLast((name) => SNAPSHOT_NAME.test(name));
  let log = snapshot === undefined ? EMPTY_LOG : parseJsonAs(files.get(snapshot)?.toString() ?? null, isLog);
  if (log === null) return `load snapshot ${snapshot ?? ''}: decompress failed`;
  for (const [name, bytes] of files) {
    if (!CLOSED_SEGMENT_NAME.test(name)) continue;
    const [first = 0, last = 0] = name.split('-').map(Number);
    if (first > log.index + 1) return `closed segment ${name} is past last snapshot ${snapshot ?? 'snapshot-0-0-0'}`;
    const { entries, error } = decodeSegment(bytes);
    if (error !== null) return `load closed segment ${name}: ${error}`;
    const expected = last - first + 1;
    if (entries.length !== expected) {
      return `load closed segment ${name}: found ${String(entries.length)} entries (expected ${String(expected)})`;
    }
    log = applyEntries(log, entries.slice(log.index + 1 - first));
  }
  return log;
}

function applyEntries(log: RaftLog, entries: readonly RaftEntry[]): RaftLog {
  return entries.reduce((before, { term, payload }) => {
    return applyChange(before, parseJsonAs(Buffer.from(payload).toString(), isChange) ?? { term, id: 0 });
  }, log);
}

/**
 * Loads the log as dqlite does when it starts: the open segment is closed, and whatever cannot be read in it is
 * dropped. Returns dqlite's error instead if the log is damaged.
 */
export function loadLog(disk: MemberDisk): RaftLog | string {
  const log = readClosedLog(disk);
  const open = disk.readBytes(getOpenSegment(disk));
  if (typeof log === 'string' || open === null) return log;
  const { entries } = decodeSegment(open);
  if (entries.length > 0) writeClosedSegment(disk, log.index + 1, entries);
  disk.remove(getOpenSegment(disk));
  return applyEntries(log, entries);
}

/** Closes the open segment, as a daemon does that exits without being killed. */
export function closeLog(disk: MemberDisk): void {
  if (disk.readBytes(getOpenSegment(disk)) !== null) loadLog(disk);
}

function writeClosedSegment(disk: MemberDisk, first: number, entries: readonly RaftEntry[]): void {
  const name = formatSegmentName(first, first + entries.length - 1);
  disk.write(`${disk.paths.global}/${name}`, encodeSegment(entries.map((entry) => [entry])));
}

/** Adds entries to a log that has no open segment, as a closed segment of their own. */
export function appendClosedSegment(disk: MemberDisk, { index }: LogHead, changes: readonly LogChange[]): void {
  writeClosedSegment(disk, index + 1, changes.map(encodeChange));
}

export function appendEntry(disk: MemberDisk, change: LogChange): void {
  const batch = [encodeChange(change)];
  if (disk.list(disk.paths.global).includes('open-1')) disk.append(getOpenSegment(disk), encodeBatch(batch));
  else disk.write(getOpenSegment(disk), encodeSegment([batch]));
}

/** Replaces the segments and the previous snapshot with a snapshot of this log. */
export function installSnapshot(disk: MemberDisk, log: RaftLog, nowMs: number): void {
  for (const name of disk.list(disk.paths.global)) {
    if (/^(?:\d{16}-|open-|snapshot-)/.test(name)) disk.remove(`${disk.paths.global}/${name}`);
  }
  const path = `${disk.paths.global}/snapshot-${[log.term, log.index, nowMs].join('-')}`;
  disk.write(path, JSON.stringify(log));
  disk.write(`${path}.meta`, JSON.stringify(log.configuration));
}

/** Returns the highest term that the member has seen, or 0 if it has no metadata. */
export function readCurrentTerm(disk: MemberDisk): number {
  const files = METADATA_FILES.map((name) => disk.readBytes(`${disk.paths.global}/${name}`));
  return Math.max(...files.map((file) => (file?.length === METADATA_BYTES ? file.readUInt32LE(16) : 0)));
}

/** Each file holds the format, a version, the term and a vote, in eight bytes each. */
export function writeCurrentTerm(disk: MemberDisk, term: number): void {
  for (const [index, name] of METADATA_FILES.entries()) {
    const file = Buffer.alloc(METADATA_BYTES);
    for (const [field, value] of [1, 2 * term - 1 + index, term].entries()) file.writeUInt32LE(value, 8 * field);
    disk.write(`${disk.paths.global}/${name}`, file);
  }
}
