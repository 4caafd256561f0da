/** Parses the probe's parts about the member's local storage pools. `member/probe/pools.sh` describes their format. */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import { memoizeLast } from '../../domain/common/memoize-last.ts';
import { LOCAL_DRIVERS } from '../../domain/observation/daemon-rules.ts';
import type { ResourceFacts } from '../../domain/observation/observation.ts';
import type {
  FailedVolume,
  FreeSpace,
  LocalPool,
  ThinStatus,
  ZpoolErrors,
} from '../../domain/observation/storage-facts.ts';
import { clipText, findLineValue, parseCount, splitLines } from './bytes.ts';
import { parseFreeSpace } from './files.ts';
import { parseIsReadOnly } from './mounts.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { parseSqlJson, type Cell } from './tables.ts';

const MAX_NAMED_INSTANCES = 5;
const LOOP_FILE = /^\/.*\/disks\/.*\.img$/;
const BTRFS_TYPE = '9123683e';
const SECTOR_BYTES = 512;
const METADATA_BLOCK_BYTES = 4096;

const parseSharedTables = memoizeLast(parseSqlJson);

type PoolRecord = Pick<LocalPool, 'instances' | 'instanceCount' | 'device' | 'thinPool'>;

/**
 * Returns null if the probe did not ask about the pools. `member` is the member's name in the cluster. If the member
 * could not list its pools, those in `known` stand in for them, without a reading.
 */
export function parseLocalPools(
  parts: ProbeParts,
  member: string | null,
  known: readonly ResourceFacts[],
): readonly LocalPool[] | null {
  if (!parts.has('pools')) return null;
  const [listed, measured] = [getPartText(parts, 'pools'), getPartText(parts, 'pool-space')];
  const rows = listed.ok ? parseSharedTables(listed.value)?.[0]?.rows : undefined;
  if (rows === undefined) return listUnmeasured(known);
  const readings = groupReadings(measured.ok ? splitLines(measured.value) : []);
  const ownRows = new Map(rows.filter(([, owner]) => owner === member).map((row) => [row[0], row]));
  return rows
    .filter(([, owner]) => owner === '')
    .map(([pool]) => {
      const [driver = '', name = ''] = String(pool).split('/');
      const row = ownRows.get(name) ?? [];
      const [, , , , source] = row;
      const lines = readings.get(name) ?? [];
      return {
        name: clipText(name),
        driver: clipText(driver),
        ...parseRecord(driver, row),
        ...parseReadings(driver, lines),
        ...(LOOP_FILE.test(String(source)) && { loopDisk: parseFileSystem(findLineValue(lines, 'disk')) }),
      };
    });
}

function listUnmeasured(known: readonly ResourceFacts[]): readonly LocalPool[] | null {
  const pools = known
    .filter(({ state, driver = '' }) => state === 'created' && LOCAL_DRIVERS.includes(driver))
    .map(({ name, driver = '' }) => ({ name, driver, space: null, instances: [], instanceCount: 0 }));
  return pools.length === 0 ? null : pools;
}

/** Returns each pool's lines, without its name. */
function groupReadings(lines: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const readings = new Map<string, string[]>();
  for (const line of lines) {
    const [name = ''] = line.split(' ', 1);
    const own = readings.get(name) ?? [];
    own.push(line.slice(name.length + 1));
    readings.set(name, own);
  }
  return readings;
}

function parseRecord(driver: string, [, , count, names, , device, thin]: readonly Cell[]): PoolRecord {
  return {
    instances: String(names ?? '')
      .split('/', MAX_NAMED_INSTANCES)
      .filter(Boolean)
      .map((name) => clipText(name)),
    instanceCount: parseCount(String(count ?? 0)) ?? 0,
    ...(device ? { device: clipText(String(device)) } : {}),
    ...(driver === 'lvm' && thin !== undefined && { thinPool: thin ? clipText(String(thin)) : null }),
  };
}

function parseReadings(
  driver: string,
  lines: readonly string[],
): Omit<LocalPool, 'name' | 'driver' | keyof PoolRecord> {
  const read = (kind: string): string | null => findLineValue(lines, kind);
  const [figures, zpoolState, error] = [read('stat'), read('zpool'), read('error')];
  const thin = parseThinStatus(read('thin') ?? '');
  const isReadOnly = parseIsReadOnly(read('mount') ?? '');
  const faults = lines.find((line) => line.split(' ', 1)[0] === 'zpool-faults');
  const zpoolErrors = read('zpool-errors');
  const type = figures?.split(' ')[6];
  return {
    space: thin?.data ?? parseFileSystem(figures) ?? parseReported(read('api')),
    ...(zpoolState !== null && { zpoolState: clipText(zpoolState) }),
    ...(faults !== undefined && { failedDisks: clipText(faults).split(' ').slice(1) }),
    ...(zpoolErrors !== null && { zpoolErrors: parseZpoolErrors(zpoolErrors) }),
    ...(thin !== null && { thin: thin.status }),
    ...(isReadOnly !== null && { isReadOnly }),
    ...(driver === 'btrfs' && type !== undefined && type !== BTRFS_TYPE && { isUnmounted: true }),
    ...(lines.includes('volumes-read') && { failedVolumes: lines.flatMap(parseFailedVolume) }),
    ...(error !== null && error !== '' && { error: parseError(error) }),
    ...(lines.includes('no-tools') && { lacksTools: true }),
    ...(lines.includes('skipped') && { isSkipped: true }),
  };
}

function parseZpoolErrors(text: string): ZpoolErrors {
  const [count, ...disks] = clipText(text).split(' ');
  return { disks, dataErrors: parseCount(count) ?? 0 };
}

function parseFileSystem(figures: string | null): FreeSpace | null {
  const { totalBytes, ...free } = parseFreeSpace(figures ?? '') ?? { freeBytes: 0 };
  return totalBytes === undefined ? null : { ...free, totalBytes };
}

/** For a thin pool, `used` can exceed the total: see `reportsThinDataAlone` in the daemon rules. */
function parseReported(text: string | null): FreeSpace | null {
  const space = parseJson(text ?? '');
  const { total, used = 0 } = isRecord(space) ? space : {};
  if (typeof total !== 'number' || typeof used !== 'number' || total <= 0) return null;
  return { totalBytes: total, freeBytes: Math.max(0, total - used) };
}

/** The member may have cut the text in the middle of an escape. */
function parseError(escaped: string): string {
  const text = parseJson(`"${escaped}"`);
  return clipText(typeof text === 'string' ? text : escaped);
}

function parseFailedVolume(line: string): readonly FailedVolume[] {
  const [, folder, name = '', mount = ''] = /^volume (containers|custom)\/(\S+) (.*)$/.exec(line) ?? [];
  if (parseIsReadOnly(mount) !== true) return [];
  return [{ type: folder === 'containers' ? 'container' : 'custom', name: clipText(name) }];
}

/** `START SECTORS thin-pool TRANSACTION USED/TOTAL USED/TOTAL ROOT MODE FLAGS…`, with the metadata before the data. */
const THIN_STATUS = /^\d+ (\d+) thin-pool \d+ (\d+)\/([1-9]\d*) (\d+)\/([1-9]\d*) \S+ (rw|ro|out_of_data_space) (.*)$/;

function parseThinStatus(text: string): { readonly status: ThinStatus; readonly data: FreeSpace | null } | null {
  if (/^\d+ \d+ thin-pool (?:Fail|Error)\b/.test(text)) return { status: { mode: 'failed' }, data: null };
  const match = THIN_STATUS.exec(text);
  if (match === null) return null;
  const [sectors = 0, usedMetadata = 0, metadata = 0, usedData = 0, data = 0] = match.slice(1, 6).map(Number);
  const [mode, flags = ''] = match.slice(6);
  const totalBytes = sectors * SECTOR_BYTES;
  return {
    status: {
      mode: mode === 'rw' || mode === 'ro' ? mode : 'out-of-data-space',
      metadata: {
        totalBytes: metadata * METADATA_BLOCK_BYTES,
        freeBytes: (metadata - usedMetadata) * METADATA_BLOCK_BYTES,
      },
      needsCheck: flags.split(' ').includes('needs_check'),
    },
    data: { totalBytes, freeBytes: Math.floor((totalBytes * (data - usedData)) / data) },
  };
}
