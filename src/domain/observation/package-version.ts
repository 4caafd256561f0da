/** Compares versions of Debian packages, which can name the OS release that they were built for. */
import { compareVersions, parseReleaseVersion } from './release.ts';

interface Build {
  readonly architecture: string | null;
  readonly version: string | null;
}

/** Matches `debian13` in Zabbly's `1:7.0.2-debian13-202612030303`, and `bpo13` in Debian's `7.0.2-4~bpo13+1`. */
const OS_RELEASE = /(?<=-)[a-z]+[\d.]+(?=-\d{12})|(?<=~)bpo\d+/;

/** Identifies the members that can have the same build. For a snap, it is only the architecture. */
export function getPlatform({ architecture, version }: Build): string {
  const osRelease = OS_RELEASE.exec(version ?? '')?.[0];
  return osRelease === undefined ? (architecture ?? '') : `${architecture ?? ''} ${osRelease}`;
}

/** Returns the epoch and the release, which the builds for all platforms share. */
export function getUpstreamVersion(version: string): string {
  return version.replace(/-.*/, '');
}

/** Whether the builds are of one release, with one version for each platform. */
export function areEquivalentBuilds(builds: readonly Build[]): boolean {
  const count = (getKey: (build: Build) => string): number => new Set(builds.map(getKey)).size;
  const releases = count(({ version }) => getUpstreamVersion(version ?? ''));
  return releases <= 1 && count(getPlatform) === count((build) => `${getPlatform(build)} ${build.version}`);
}

/** Builds for different platforms are compared only by their release. */
export function compareBuildVersions(a: Build, b: Build): number {
  const left = a.version ?? '';
  const right = b.version ?? '';
  const byRelease = compareVersions(parseReleaseVersion(left) ?? '', parseReleaseVersion(right) ?? '');
  if (byRelease !== 0 || getPlatform(a) !== getPlatform(b)) return byRelease;
  // This approximates dpkg's order, and is exact for the updates of one release.
  return left.localeCompare(right, 'en', { numeric: true });
}

/** Whether `requested` is the version, or its beginning without the epoch, such as `7.0` for `1:7.0.2-4`. */
export function matchesPackageVersion(version: string, requested: string): boolean {
  const bare = version.replace(/^\d+:/, '');
  return version === requested || (bare.startsWith(requested) && !/^\d/.test(bare.slice(requested.length)));
}

/** Orders two versions as dpkg does: by the epoch, the upstream version and the revision. */
export function comparePackageVersions(a: string, b: string): number {
  const split = (version: string): readonly string[] => /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/.exec(version) ?? [];
  const [left, right] = [split(a), split(b)];
  const orders = [1, 2, 3].map((part) => compareVersionParts(left[part] ?? '', right[part] ?? ''));
  return orders.find((order) => order !== 0) ?? 0;
}

function compareVersionParts(a: string, b: string): number {
  if (a === '' && b === '') return 0;
  const [, leftText = '', leftNumber = '', leftRest = ''] = /^(\D*)(\d*)(.*)$/.exec(a) ?? [];
  const [, rightText = '', rightNumber = '', rightRest = ''] = /^(\D*)(\d*)(.*)$/.exec(b) ?? [];
  for (let index = 0; index < Math.max(leftText.length, rightText.length); index += 1) {
    const order = rankCharacter(leftText[index]) - rankCharacter(rightText[index]);
    if (order !== 0) return order;
  }
  return Number(BigInt(leftNumber) - BigInt(rightNumber)) || compareVersionParts(leftRest, rightRest);
}

/** A tilde sorts before the end of the text, and letters before all other characters. */
function rankCharacter(character: string | undefined): number {
  if (character === undefined) return 0;
  if (character === '~') return -1;
  return character.charCodeAt(0) + (/[A-Za-z]/.test(character) ? 0 : 256);
}
