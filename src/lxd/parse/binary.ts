/**
 * Parses what the probe read from the lxd binaries, and reassembles the API extension names. The probe sends the bytes
 * of all names once, in file order, together with the offset and length of each name. If any name is malformed, the
 * whole list is treated as unknown.
 */
import type { BinaryFacts, FailedPart } from '../../domain/observation/observation.ts';
import type { ReleaseTable } from '../../domain/observation/release.ts';
import { clipText, decodeLatin1, decodeText, parseCount, splitLines } from './bytes.ts';
import { failedPart, getPartText, type ProbePart, type ProbeParts } from './part.ts';

/** The contents of one lxd binary, independent of its path. */
export interface MeasuredBinary {
  readonly extensions: number;
  readonly schema: number | null;
  readonly localSchema: number | null;
  readonly names: readonly string[] | null;
}

export interface BinariesFacts {
  readonly binaries: readonly BinaryFacts[];
  /** The revision that the snap's `current` symlink points to. */
  readonly current: string | null;
  readonly pid: number | null;
  readonly exe: string | null;
  /** The API extension count of the binary that the running daemon executes. */
  readonly runningExtensions: number | null;
  /**
   * The measurements of all lxd binaries known after this probe. The caller passes them to the next probe as a cache.
   */
  readonly measured: ReadonlyMap<string, MeasuredBinary>;
  readonly failed: readonly FailedPart[];
}

const NAME = /^[a-z0-9][a-z0-9_.-]{0,99}$/;
/** A binary with fewer API extensions is LXD 4.x, where the local schema version is higher than the global one. */
const MIN_EXTENSIONS_5_0 = 306;

interface ByteRange {
  readonly at: number;
  readonly length: number;
}

function parseByteRanges(tokens: readonly string[]): readonly ByteRange[] | null {
  const ranges = tokens.map((word) => {
    const [at, length] = word.split(':').map(parseCount);
    return typeof at === 'number' && typeof length === 'number' ? { at, length } : null;
  });
  return ranges.includes(null) ? null : ranges.filter((range) => range !== null);
}

/**
 * Slices the extension names out of the concatenated bytes. Overlapping ranges share their bytes. Returns null if the
 * result is implausible.
 */
function extractNames(ranges: readonly ByteRange[], bytes: string): readonly string[] | null {
  const sorted = [...ranges].sort((a, b) => a.at - b.at);
  const offsets = new Map<number, number>();
  let end = 0;
  let used = 0;
  for (const { at, length } of sorted) {
    const fresh = Math.max(at, end);
    offsets.set(at, used - (fresh - at));
    used += Math.max(0, at + length - fresh);
    end = Math.max(end, at + length);
  }
  if (used !== bytes.length) return null;
  const names = ranges.map(({ at, length }) => bytes.slice(offsets.get(at), (offsets.get(at) ?? 0) + length));
  const distinct = new Set(names);
  return names.every((name) => NAME.test(name)) && distinct.size === names.length ? names : null;
}

function identifySchemas(
  versions: readonly number[],
  count: number,
  table: ReleaseTable,
): Pick<MeasuredBinary, 'schema' | 'localSchema'> {
  const release = table.releases.find((one) => one.extensions === count && versions.includes(one.schema));
  const highest = versions.length === 0 ? null : Math.max(...versions);
  const schema = release?.schema ?? (count >= MIN_EXTENSIONS_5_0 ? highest : null);
  const rest = versions.filter((version) => version !== schema);
  const local = rest.length === 0 || schema === null ? null : Math.max(...rest);
  return { schema, localSchema: local !== null && local >= 37 ? local : null };
}

/** Parses the measurement of one binary. If the binary could not be measured, `result` is the reason as a string. */
function parseMeasurement(
  part: ProbePart,
  table: ReleaseTable,
): { readonly key: string; readonly result: MeasuredBinary | string } {
  const raw = decodeLatin1(part.bytes);
  const [head = '', ...tail] = raw.split('\nnames\n');
  const lines = new Map(
    splitLines(head).map((line) => {
      const [word = '', ...rest] = line.split(' ');
      return [word, rest] as const;
    }),
  );
  const key = lines.get('key')?.[0] ?? '';
  const count = parseCount(lines.get('count')?.[0]);
  if (count === null) return { key, result: lines.get('error')?.join(' ') ?? 'not measured' };
  const ranges = parseByteRanges(lines.get('entries') ?? []);
  const bytes = tail.join('\nnames\n').replace(/\n$/, '');
  const names = ranges !== null && ranges.length === count ? extractNames(ranges, bytes) : null;
  const versions = (lines.get('schemas') ?? []).map(parseCount).filter((version) => version !== null);
  return { key, result: { extensions: count, names, ...identifySchemas(versions, count, table) } };
}

function parseMeasurements(parts: ProbeParts, table: ReleaseTable): ReadonlyMap<string, MeasuredBinary | string> {
  const binaryParts = [...parts].filter(([name]) => /^binary-\d+$/.test(name));
  return new Map(
    binaryParts.map(([, part]) => {
      const { key, result } = parseMeasurement(part, table);
      return [key, result];
    }),
  );
}

export function parseBinaries(
  parts: ProbeParts,
  cached: ReadonlyMap<string, MeasuredBinary>,
  table: ReleaseTable,
): BinariesFacts {
  const text = getPartText(parts, 'binaries');
  const lines = text.ok ? splitLines(text.value).map((line) => line.split(' ')) : [];
  const fresh = parseMeasurements(parts, table);
  const measured = new Map<string, MeasuredBinary>();
  const failed: FailedPart[] = text.ok ? [] : [text.error];
  const binaries: BinaryFacts[] = [];
  for (const [word, key = '', revision = '', ...path] of lines) {
    if (word !== 'binary') continue;
    const result = fresh.get(key) ?? cached.get(key) ?? 'not measured';
    const missing = typeof result === 'string';
    if (missing) failed.push(failedPart('binary', 'failed', `${path.join(' ')}: ${result}`));
    else measured.set(key, result);
    const facts = missing ? { extensions: null, schema: null, localSchema: null, names: null } : result;
    binaries.push({ revision: revision === 'running' ? null : revision, path: clipText(path.join(' ')), ...facts });
  }
  const findValue = (name: string): string | null => {
    const tokens = lines.find(([word]) => word === name)?.slice(1) ?? [];
    return clipText(tokens.join(' ')) || null;
  };
  const running = findValue('running');
  return {
    binaries,
    current: findValue('current'),
    pid: parseCount(findValue('pid') ?? undefined),
    exe: findValue('exe')?.replace(/ \(deleted\)$/, '') ?? null,
    runningExtensions: running === null ? null : (measured.get(running)?.extensions ?? null),
    measured,
    failed,
  };
}

/** Parses the hostname and architecture from the output of `uname -nm`. */
export function parseMachine(parts: ProbeParts): {
  readonly hostname: string | null;
  readonly architecture: string | null;
} {
  const part = parts.get('host');
  const [hostname = null, architecture = null] = part?.code === 0 ? decodeText(part.bytes).trim().split(/\s+/) : [];
  return {
    hostname: hostname === null || hostname === '' ? null : clipText(hostname),
    architecture: architecture === null ? null : clipText(architecture),
  };
}
