/**
 * LXD releases as values: counts, schemas and names of API extensions. The table itself comes in from `lxd/data`;
 * this file owns the questions that may be asked of it.
 */
export interface Release {
  /** `5.21.2` */
  readonly version: string;
  /** `5.21`, `5.0`, `6`: the track in which LXD supports a downgrade. */
  readonly series: string;
  readonly lts: boolean;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
  /** Whether a misaligned daemon of this release waits and re-aligns by itself (canonical/lxd#15314). */
  readonly hasFix: boolean;
}

export interface ReleaseTable {
  readonly releases: readonly Release[];
  /** Ordered extension names of that release; empty when unknown. */
  extensionNames(version: string): readonly string[];
}

/** `5.21.3-c5ae129`, `5.21.3 LTS`, `6.4`, `git-1a2b3c4` → `5.21.3`, `6.4`, or null when it names no release. */
export function releaseOf(snapVersion: string): string | null {
  const match = /^(\d+\.\d+(?:\.\d+)?)(?:[-+ ~].*)?$/.exec(snapVersion.trim());
  return match?.[1] ?? null;
}

/** What is known of a release that may be newer than the table. */
export interface Track {
  readonly series: string;
  readonly lts: boolean;
  /** Later releases of a series keep the fix; of one in between nothing is said. */
  readonly hasFix: boolean | null;
}

/** The track of a release, by its number also where the table ends before it; null for what names no release of a known series. */
export function trackOf(table: ReleaseTable, snapVersion: string): Track | null {
  const known = findRelease(table, snapVersion);
  if (known !== null) return known;
  const version = releaseOf(snapVersion);
  const series = [...new Set(table.releases.map((release) => release.series))]
    .filter((one) => version?.startsWith(`${one}.`))
    .toSorted((a, b) => b.length - a.length)[0];
  const newest = table.releases.findLast((release) => release.series === series);
  if (version === null || newest === undefined) return null;
  const isLater = version.localeCompare(newest.version, 'en', { numeric: true }) > 0;
  return { series: newest.series, lts: newest.lts, hasFix: isLater && newest.hasFix ? true : null };
}

export function findRelease(table: ReleaseTable, snapVersion: string): Release | null {
  const version = releaseOf(snapVersion);
  if (version === null) return null;
  return table.releases.find((release) => release.version === version) ?? null;
}

/** The series of what the members have installed now. */
export function presentSeries(
  table: ReleaseTable,
  members: readonly { readonly version: string | null }[],
): readonly string[] {
  const releases = members.map(({ version }) => (version === null ? null : findRelease(table, version)));
  return [...new Set(releases.flatMap((release) => release?.series ?? []))];
}
