/**
 * The snap builds that scenarios use. Each has a revision, the version string that `snap` prints, and the LXD release
 * that supplies its API extensions and schema versions. The revisions and version strings of 5.21.2, 5.21.3 and 5.21.4
 * are the real ones for amd64, and the others are made up.
 */
import { getPackaging, type HasPackaging } from '../domain/observation/packaging.ts';
import { findRelease } from '../domain/observation/release.ts';
import { releaseTable } from '../lxd/data/index.ts';
import type { Build } from './model/types.ts';

export type Series = '5.21' | '5.0';

function createBuild(revision: string, version: string, release: string): Build {
  const entry = findRelease(releaseTable, release);
  if (entry === null) throw new Error(`release ${release} is not in the release table`);
  const { extensions, schema, localSchema, hasFix } = entry;
  return { revision, version, release, extensions, schema, localSchema: localSchema ?? 0, hasFix };
}

export interface SeriesBuilds {
  readonly tracking: string;
  /** The newest build of the series, which the cluster runs before a downgrade. */
  readonly higher: Build;
  readonly lower: Build;
  /** The build that precedes `lower`. */
  readonly older: Build;
  /** A build in a snap channel other than the tracked one. */
  readonly other?: { readonly channel: string; readonly build: Build };
}

export function allBuilds({ higher, lower, older, other }: SeriesBuilds): readonly Build[] {
  return [higher, lower, older, ...(other === undefined ? [] : [other.build])];
}

/**
 * `fixed` selects a pair of builds that both have LXD's version skew fix (canonical/lxd#15314). Such a pair exists only
 * in the 5.21 series.
 */
export function getSeriesBuilds(series: Series, pair: 'plain' | 'fixed', owner: HasPackaging = {}): SeriesBuilds {
  if (!getPackaging(owner).hasSnapd) return INCUS_BUILDS;
  if (pair === 'fixed') {
    return {
      tracking: '5.21/stable',
      higher: createBuild('39480', '5.21.5-8f1d0c2', '5.21.5'),
      lower: createBuild('38767', '5.21.4-aee7e08', '5.21.4'),
      older: createBuild('32455', '5.21.3-75def3c', '5.21.3'),
      other: { channel: '6/stable', build: createBuild('41012', '6.7-1f11451', '6.7') },
    };
  }
  if (series === '5.0') {
    return {
      tracking: '5.0/stable',
      higher: createBuild('502', '5.0.2-838e1b2', '5.0.2'),
      lower: createBuild('501', '5.0.1-9dcf35b', '5.0.1'),
      older: createBuild('500', '5.0.0-b0287c1', '5.0.0'),
    };
  }
  return {
    tracking: '5.21/stable',
    higher: createBuild('32455', '5.21.3-75def3c', '5.21.3'),
    lower: createBuild('30131', '5.21.2-2f4ba6b', '5.21.2'),
    older: createBuild('28540', '5.21.1-d46c406', '5.21.1'),
  };
}

const INCUS_6: Build = {
  revision: '6.0.4',
  version: '6.0.4-2',
  release: '6.0.4',
  extensions: 450,
  schema: 73,
  localSchema: 43,
  hasFix: false,
};

/** Debian 13's Incus. The scenarios that change the version need snapd, so the series has one build. */
const INCUS_BUILDS: SeriesBuilds = { tracking: '', higher: INCUS_6, lower: INCUS_6, older: INCUS_6 };

/** Incus has kept the API extensions of LXD 5.0. The names of the later ones are made up. */
export function listExtensionNames(release: string): readonly string[] {
  if (release !== INCUS_6.release) return releaseTable.extensionNames(release);
  const kept = releaseTable.extensionNames('5.0.0');
  return Array.from({ length: INCUS_6.extensions }, (_, index) => kept[index] ?? `extension_${String(index)}`);
}
