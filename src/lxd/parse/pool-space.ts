/** Parses the probe's parts about the free space of the member's local storage pools. */
import { isRecord, parseJson } from '../../domain/common/json.ts';
import type { FreeSpace, PoolSpace } from '../../domain/observation/observation.ts';
import { clipText, parseCount, splitLines } from './bytes.ts';
import { parseFreeSpace } from './files.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { parseSqlJson } from './tables.ts';

const MAX_NAMED_INSTANCES = 5;

/** Returns null unless the pools were listed. `member` is the member's name in the cluster. */
export function parsePoolSpace(parts: ProbeParts, member: string | null): readonly PoolSpace[] | null {
  const [listed, measured] = [getPartText(parts, 'pools'), getPartText(parts, 'pool-space')];
  const rows = listed.ok ? parseSqlJson(listed.value)?.[0]?.rows : undefined;
  if (rows === undefined || !measured.ok) return null;
  const spaces = new Map(splitLines(measured.value).map(parseLine));
  const volumes = new Map(rows.filter(([, owner]) => owner === member).map((row) => [row[0], row]));
  return rows
    .filter(([, owner]) => owner === '')
    .map(([pool]) => {
      const [driver = '', name = ''] = String(pool).split('/');
      const [, , count, names] = volumes.get(name) ?? [];
      return {
        name: clipText(name),
        driver: clipText(driver),
        space: spaces.get(name) ?? null,
        instances: String(names ?? '')
          .split('/', MAX_NAMED_INSTANCES)
          .filter(Boolean)
          .map((one) => clipText(one)),
        instanceCount: parseCount(String(count ?? 0)) ?? 0,
      };
    });
}

function parseLine(line: string): readonly [string, FreeSpace | null] {
  const [, name = '', source, figures = ''] = /^(\S+) (stat|api) (.*)$/.exec(line) ?? [];
  if (source === 'api') return [name, parseReported(figures)];
  const { totalBytes, ...free } = parseFreeSpace(figures) ?? { freeBytes: 0 };
  return [name, totalBytes === undefined ? null : { ...free, totalBytes }];
}

/** For a thin pool of LVM, `used` includes the metadata, and can exceed the total. */
function parseReported(text: string): FreeSpace | null {
  const space = parseJson(text);
  const { total, used = 0 } = isRecord(space) ? space : {};
  if (typeof total !== 'number' || typeof used !== 'number' || total <= 0) return null;
  return { totalBytes: total, freeBytes: Math.max(0, total - used) };
}
