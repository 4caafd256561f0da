import { findTrack } from '../observation/release.ts';
import type { ReachableMember, DiagnosisContext } from './situation.ts';

/**
 * Returns the API extensions that a build with `higherCount` extensions has and the binary of `older` lacks, or an
 * empty list if either list is unknown. Names read from members take precedence over the release table. Extension lists
 * are append-only only within an LTS series, so this is a set difference rather than a slice.
 */
export function listMissingExtensions(
  context: DiagnosisContext,
  older: ReachableMember,
  higherCount: number,
): readonly string[] {
  const installedNames = older.installed?.names ?? null;
  if (installedNames === null || installedNames.length === 0) return [];
  const wantedNames = findExtensionsByCount(context, older, higherCount);
  const installedSet = new Set(installedNames);
  return wantedNames.filter((name) => !installedSet.has(name));
}

function findExtensionsByCount(context: DiagnosisContext, older: ReachableMember, count: number): readonly string[] {
  const schema = older.installed?.schema ?? null;
  for (const node of context.reached) {
    if (node.installed?.extensions === count && node.installed.names !== null) return node.installed.names;
    const api = node.facts.api?.extensions;
    if (api?.length === count) return api;
    const retained = node.facts.binaries.find((one) => one.extensions === count && one.names?.length === count);
    if (retained?.names) return retained.names;
  }
  const series = older.version === null ? null : (findTrack(context.releases, older.version)?.series ?? null);
  const release = context.releases.releases.find(
    (one) => one.extensions === count && one.series === series && (schema === null || one.schema === schema),
  );
  return release === undefined ? [] : context.releases.extensionNames(release.version);
}
