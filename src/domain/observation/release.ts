/**
 * LXD releases with their API extensions and schema versions, and queries on the release table. The table's data comes
 * from `src/lxd/data`.
 */
export interface Release {
  /** For example `5.21.2`. */
  readonly version: string;
  /** The track within which LXD supports downgrades, such as `5.21`, `5.0` or `6`. */
  readonly series: string;
  readonly lts: boolean;
  readonly extensions: number;
  readonly schema: number;
  readonly localSchema: number | null;
  /**
   * Whether the release has LXD's downgrade fix (canonical/lxd#15314): on version skew the daemon waits and corrects
   * its row in the nodes table by itself.
   */
  readonly hasFix: boolean;
}

export interface ReleaseTable {
  readonly releases: readonly Release[];
  /** Returns the API extension names of a release in order, or an empty list if unknown. */
  extensionNames(version: string): readonly string[];
}

/**
 * Extracts the release from a snap version string: `5.21.3-c5ae129` and `5.21.3 LTS` give `5.21.3`. Returns null for a
 * string without a release, such as `git-1a2b3c4`.
 */
export function parseReleaseVersion(snapVersion: string): string | null {
  const match = /^(?:\d+:)?(\d+\.\d+(?:\.\d+)?)(?:[-+ ~].*)?$/.exec(snapVersion.trim());
  return match?.[1] ?? null;
}

/** What can be inferred about a release even if it is newer than Lockstep's table of LXD releases. */
export interface Track {
  readonly series: string;
  readonly lts: boolean;
  /**
   * Whether the release has LXD's downgrade fix (canonical/lxd#15314). Later releases of a series keep the fix. Null
   * for an unlisted release that is older than the newest listed one.
   */
  readonly hasFix: boolean | null;
}

/**
 * Series that became LTS after the last entry of the release table, with their first LTS release (source: LXD's release
 * notes).
 */
const LTS_SINCE: Readonly<Record<string, string>> = { '6': '6.10' };

/**
 * Returns the track of a version, even if it is newer than the release table. Null if the version is not a release of a
 * known or later series.
 */
export function findTrack(table: ReleaseTable, snapVersion: string): Track | null {
  const listed = findRelease(table, snapVersion);
  if (listed !== null) return listed;
  const version = parseReleaseVersion(snapVersion);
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

/**
 * Returns the snap track that carries a version, such as `5.21` or `6`. Before series 6, each feature release had its
 * own track, such as `5.19`.
 */
export function findSnapTrack(table: ReleaseTable, snapVersion: string): string | null {
  const track = findTrack(table, snapVersion);
  if (track === null) return null;
  return track.lts || Number(track.series) >= 6
    ? track.series
    : (parseReleaseVersion(snapVersion)?.split('.', 2).join('.') ?? null);
}

/**
 * Returns false if the channel's track belongs to a different series than the version. A non-numeric track such as
 * `latest` can carry any version.
 */
export function matchesChannel(snapVersion: string, channel: string): boolean {
  const [track = ''] = channel.split('/');
  const release = parseReleaseVersion(snapVersion);
  return release === null || !/^\d+(?:\.\d+)?$/.test(track) || `${release}.`.startsWith(`${track}.`);
}

/** Returns the LTS series strictly between two series, oldest first. */
export function listLtsSeriesBetween(table: ReleaseTable, from: string, to: string): readonly string[] {
  const order = [...new Set([...table.releases.map(({ series }) => series), from, to])];
  return order
    .slice(order.indexOf(from) + 1, order.indexOf(to))
    .filter((series) => series in LTS_SINCE || table.releases.some((one) => one.series === series && one.lts));
}

/**
 * Compares versions by their leading numeric components: `6.10.2` is newer than `6.9`, and `5.15.0-91-generic` is older
 * than `6.8`.
 */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [parseVersionNumbers(a), parseVersionNumbers(b)];
  const length = Math.max(left.length, right.length);
  const differences = Array.from({ length }, (_, index) => (left[index] ?? 0) - (right[index] ?? 0));
  return differences.find((difference) => difference !== 0) ?? 0;
}

/**
 * Whether `to` is older than any of the installed versions. A version without a release number is never older, and
 * neither is a series, such as 7.0 for 7.0.2.
 */
export function isOlderRelease(to: string | null, installed: readonly (string | null)[]): boolean {
  const target = parseReleaseVersion(to ?? '');
  if (target === null) return false;
  return installed
    .map((version) => (version ?? '').replace(/^\d+:/, ''))
    .some((version) => compareVersions(target, version) < 0 && !version.startsWith(`${target}.`));
}

function parseVersionNumbers(version: string): readonly number[] {
  return (/^\d+(?:\.\d+)*/.exec(version)?.[0] ?? '').split('.').map(Number);
}

export function findRelease(table: ReleaseTable, snapVersion: string): Release | null {
  const version = parseReleaseVersion(snapVersion);
  if (version === null) return null;
  return table.releases.find((release) => release.version === version) ?? null;
}

/** Returns the distinct series of the versions installed on the members. */
export function listInstalledSeries(
  table: ReleaseTable,
  members: readonly { readonly version: string | null }[],
): readonly string[] {
  const tracks = members.map(({ version }) => (version === null ? null : findTrack(table, version)));
  return [...new Set(tracks.flatMap((track) => track?.series ?? []))];
}

/** False if the version is unknown. */
export function isAtLeast(version: string | null, minimum: string): boolean {
  const release = parseReleaseVersion(version ?? '');
  return release !== null && compareVersions(release, minimum) >= 0;
}

/**
 * Seconds within which an online member refreshes itself after it sees a newer version in another member's row of the
 * nodes table. LXD's cluster update ignores refresh holds and installs the head of the member's channel, after the next
 * heartbeat plus a random delay of up to 30 s.
 */
export const SELF_REFRESH_S = 40;
