/**
 * Decodes the two JSON files in this folder: the LXD release table and the log patterns. Each file names its own
 * source. Domain code receives these values as arguments and never imports this module.
 */
import type { Release, ReleaseTable } from '../../domain/observation/release.ts';
import patternData from './log-patterns.json' with { type: 'json' };
import releaseData from './releases.json' with { type: 'json' };

export interface LogPattern {
  readonly id: string;
  readonly pattern: RegExp;
  readonly severity: string;
  /** Explains what a matching log line means. For readers of the data file only: Lockstep does not display it. */
  readonly meaning: string;
}

/**
 * An LXD build that carries the version label of another release, so its API extension count differs from that
 * release's.
 */
export interface MislabeledBuild {
  readonly label: string;
  readonly extensions: number;
  readonly schema: number;
}

const LISTS: Readonly<Record<string, string>> = releaseData.lists;

/** Expands index ranges such as `0-3 7 9-10` into the API extension names at those indexes. */
function expandList(ranges: string): readonly string[] {
  return ranges.split(' ').flatMap((range) => {
    const [from = '', to = from] = range.split('-');
    return releaseData.names.slice(Number(from), Number(to) + 1);
  });
}

const listCache = new Map<string, readonly string[]>();

function getExtensionList(name: string): readonly string[] {
  const cached = listCache.get(name);
  if (cached !== undefined) return cached;
  const ranges = LISTS[name];
  const list = ranges === undefined ? [] : expandList(ranges);
  listCache.set(name, list);
  return list;
}

function toRelease(entry: (typeof releaseData.releases)[number]): Release {
  return {
    version: entry.version,
    series: entry.series,
    lts: entry.lts,
    extensions: entry.extensions,
    schema: entry.schema,
    localSchema: entry.localSchema,
    hasFix: entry.hasFix,
  };
}

export const releaseTable: ReleaseTable = {
  releases: releaseData.releases.map(toRelease),
  extensionNames(version: string): readonly string[] {
    const entry = releaseData.releases.find((release) => release.version === version);
    return entry === undefined ? [] : getExtensionList(entry.list).slice(0, entry.extensions);
  },
};

export const mislabeledBuilds: readonly MislabeledBuild[] = releaseData.mislabelled;

export const logPatterns: readonly LogPattern[] = patternData.patterns.map((entry) => ({
  id: entry.id,
  pattern: new RegExp(entry.re),
  severity: entry.severity,
  meaning: entry.meaning,
}));
