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

/** Series that became LTS in a release after the end of the table (LXD's release notes), with that release. */
const LTS_SINCE: Readonly<Record<string, string>> = { '6': '6.10' };

/** The track of a release, also of one that is newer than the table; null for a version that names no release of a known or later series. */
export function trackOf(table: ReleaseTable, snapVersion: string): Track | null {
  const known = findRelease(table, snapVersion);
  if (known !== null) return known;
  const version = releaseOf(snapVersion);
  if (version === null) return null;
  const series = [...new Set(table.releases.map((release) => release.series))]
    .filter((one) => version.startsWith(`${one}.`))
    .toSorted((a, b) => b.length - a.length)[0];
  const newest = table.releases.findLast((release) => series === undefined || release.series === series);
  if (newest === undefined) return null;
  const isLater = compareVersions(version, newest.version) > 0;
  const hasFix = isLater && newest.hasFix ? true : null;
  if (series === undefined) return isLater ? { series: version.split('.')[0] ?? '', lts: false, hasFix } : null;
  const since = LTS_SINCE[series];
  return { series, lts: newest.lts || (since !== undefined && compareVersions(version, since) >= 0), hasFix };
}

/** The snap track that carries a version: `5.21`, `6`. Feature releases before series 6 each had their own, such as `5.19`. */
export function snapTrackOf(table: ReleaseTable, snapVersion: string): string | null {
  const track = trackOf(table, snapVersion);
  if (track === null) return null;
  return track.lts || Number(track.series) >= 6
    ? track.series
    : (releaseOf(snapVersion)?.split('.', 2).join('.') ?? null);
}

/** False where the channel's track is of another series. A track without a number, such as `latest`, can carry any version. */
export function fitsChannel(snapVersion: string, channel: string): boolean {
  const [track = ''] = channel.split('/');
  const release = releaseOf(snapVersion);
  return release === null || !/^\d+(?:\.\d+)?$/.test(track) || `${release}.`.startsWith(`${track}.`);
}

/** The LTS series that lie strictly between two series, lowest first. */
export function ltsSeriesBetween(table: ReleaseTable, from: string, to: string): readonly string[] {
  const order = [...new Set([...table.releases.map(({ series }) => series), from, to])];
  return order
    .slice(order.indexOf(from) + 1, order.indexOf(to))
    .filter((series) => series in LTS_SINCE || table.releases.some((one) => one.series === series && one.lts));
}

/** By their leading numbers: `6.10.2` is above `6.9`, and `5.15.0-91-generic` is below `6.8`. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [numbersOf(a), numbersOf(b)];
  const length = Math.max(left.length, right.length);
  const differences = Array.from({ length }, (_, at) => (left[at] ?? 0) - (right[at] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}

function numbersOf(version: string): readonly number[] {
  return (/^\d+(?:\.\d+)*/.exec(version)?.[0] ?? '').split('.').map(Number);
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
  const tracks = members.map(({ version }) => (version === null ? null : trackOf(table, version)));
  return [...new Set(tracks.flatMap((track) => track?.series ?? []))];
}
