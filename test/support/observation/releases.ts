/**
 * A release table for tests. API extension counts, schema versions and fix flags are those of real LXD releases (read
 * from LXD's tags, August 2026). Extension names are made up but keep the properties that matter: the list is
 * append-only within an LTS series and diverges between series.
 */
import type { Release, ReleaseTable } from '../../../src/domain/observation/release.ts';

type ReleaseRow = readonly [version: string, series: string, extensions: number, schema: number, hasFix: boolean];

const RELEASE_ROWS: readonly ReleaseRow[] = [
  ['5.0.0', '5.0', 306, 60, false],
  ['5.0.1', '5.0', 313, 60, false],
  ['5.0.2', '5.0', 318, 60, false],
  ['5.0.3', '5.0', 336, 60, false],
  ['5.0.4', '5.0', 340, 60, false],
  ['5.0.5', '5.0', 340, 60, false],
  ['5.2', '5', 313, 60, false],
  ['5.4', '5', 317, 62, false],
  ['5.21.1', '5.21', 382, 73, false],
  ['5.21.2', '5.21', 387, 73, false],
  ['5.21.3', '5.21', 402, 73, false],
  ['5.21.4', '5.21', 433, 73, true],
  ['5.21.5', '5.21', 442, 73, true],
  ['6.1', '6', 387, 73, false],
  ['6.3', '6', 420, 73, false],
  ['6.4', '6', 429, 73, true],
  ['6.5', '6', 433, 73, true],
  ['6.6', '6', 448, 78, true],
];

const SHARED_NAMES = Array.from({ length: 300 }, (_, index) => `ext_${index + 1}`);
const LTS = new Set(['5.0', '5.21']);

function toRelease([version, series, extensions, schema, hasFix]: ReleaseRow): Release {
  const localSchema = schema === 60 ? 42 : 43;
  return { version, series, lts: LTS.has(series), extensions, schema, localSchema, hasFix };
}

/** Caches the extension names, because every diagnosis requests them. */
const NAME_CACHE = new Map<string, readonly string[]>();

/**
 * Returns the extension names of a release. The first 300 are shared by all series (`ext_300`), and the rest are
 * specific to the series (`5.21_301`).
 */
export function listFakeExtensionNames(series: string, count: number): readonly string[] {
  const key = `${series} ${count}`;
  const names =
    NAME_CACHE.get(key) ?? Array.from({ length: count }, (_, index) => SHARED_NAMES[index] ?? `${series}_${index + 1}`);
  NAME_CACHE.set(key, names);
  return names;
}

export const RELEASES: ReleaseTable = {
  releases: RELEASE_ROWS.map(toRelease),
  extensionNames(version) {
    const release = RELEASE_ROWS.find(([name]) => name === version);
    return release === undefined ? [] : listFakeExtensionNames(release[1], release[2]);
  },
};
