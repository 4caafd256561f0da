/** Parses the records that `stage-updates` and `tidy-updates` print before their result. */
import type { PendingPackage, RemainingUpdates } from '../../domain/observation/host-updates.ts';
import type { HostUpdates, LeftOutPackage, StagedPackage } from '../../domain/plan/operations/host-updates.ts';
import { decodeText, splitLines } from './bytes.ts';
import {
  compareNames,
  hasSecurityFix,
  listPendingPackages,
  type PackageRecords,
  parseFailedSources,
  parseUpdateRecords,
  splitVersions,
} from './update-records.ts';

/** `values` are those of the result line. Returns null unless every package that they count could be read. */
export function parseStagedUpdates(
  stdout: Uint8Array,
  values: Readonly<Record<string, string>>,
): Omit<HostUpdates, 'member'> | null {
  const lines = splitLines(decodeText(stdout));
  const records = parseUpdateRecords(lines);
  const listNames = (kind: string): readonly string[] =>
    records.filter(({ kinds }) => kinds.has(kind)).map(({ name }) => name);
  const loaded = new Set(listNames('loaded'));
  const packages = records.flatMap((each) => describeSelected(each, loaded)).toSorted(compareNames);
  if (String(packages.length) !== values['packages']) return null;
  const selected = new Set(packages.map(({ name }) => name));
  const kinds = new Map(records.map((each) => [each.name, each.kinds]));
  const leftOut = listPendingPackages(records)
    .filter(({ name, obstacle }) => obstacle !== null || !selected.has(name))
    .map((pending) => describeLeftOut(pending, kinds.get(pending.name) ?? new Set(), values));
  const failedSources = parseFailedSources(lines);
  // A host that gets none of the packages in `--only` is left alone.
  const restarts = values['only'] === 'yes' && packages.length === 0 ? [] : listNames('restart').toSorted();
  const [removals, unmatchedNames] = [listNames('removed').toSorted(), listNames('unmatched')];
  return {
    packages,
    leftOut,
    hasSecuritySource: values['security-sources'] !== '0',
    ...(failedSources.length > 0 && { failedSources }),
    ...(restarts.length > 0 && { restarts }),
    ...(removals.length > 0 && { removals }),
    ...(unmatchedNames.length > 0 && { unmatchedNames }),
  };
}

function describeSelected(records: PackageRecords, loaded: ReadonlySet<string>): readonly StagedPackage[] {
  const { name, selected } = records;
  if (selected === undefined || !/^[0-9a-f]{64}$/.test(selected.sha256)) return [];
  const isSecurity = hasSecurityFix(splitVersions(records).included);
  return [{ name, ...selected, isSecurity, isLoaded: loaded.has(name.replace(/:.*/, '')) }];
}

/** A package without an obstacle was excluded by the request, or dropped because the installer would not install it. */
function describeLeftOut(
  pending: PendingPackage,
  kinds: ReadonlySet<string>,
  values: Readonly<Record<string, string>>,
): LeftOutPackage {
  const { name, isSecurity } = pending;
  if (kinds.has('excepted')) return { name, isSecurity, reason: 'excepted' };
  if (values['only'] === 'yes' && !kinds.has('named')) return { name, isSecurity, reason: 'not-named' };
  if (kinds.has('blocked')) return { name, isSecurity, reason: 'needs-excepted' };
  if (pending.obstacle === null && !isSecurity && values['security'] === 'yes')
    return { name, isSecurity, reason: 'not-security' };
  const obstacle = pending.obstacle ?? 'dependency';
  const reason = obstacle === 'cluster' || obstacle === 'dependent' ? obstacle : 'held';
  return { name, isSecurity, reason, obstacle };
}

export function parseRemainingUpdates(stdout: Uint8Array): RemainingUpdates {
  const lines = splitLines(decodeText(stdout));
  return { updates: listPendingPackages(parseUpdateRecords(lines)), failedSources: parseFailedSources(lines) };
}
