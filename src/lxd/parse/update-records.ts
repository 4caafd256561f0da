/** Joins the records of `member/lib/pending-updates.sh` into the updates that a host lacks. */
import type { PendingPackage, UpdateObstacle } from '../../domain/observation/host-updates.ts';

/** Debian's syntax, which leaves no room for markup. A package of a foreign architecture has that after a colon. */
const RECORD = /^([a-z-]+) ([a-z0-9][a-z0-9+.:-]{0,150})((?: [0-9A-Za-z.+:~-]{1,150})*)$/;
/** The path of a source's URI may have a token, so only its host is kept. */
const FAILED_SOURCE = /^failed-source ([\w.-]{1,100}) [a-z0-9+]+:(?:\/\/([\w.:[\]-]{1,100}))?\S* (\S{1,100})/;

interface Version {
  readonly version: string;
  readonly isCandidate: boolean;
  readonly isPhased: boolean;
  readonly isSecurity: boolean;
  readonly isUnfetched: boolean;
}

interface Installation {
  /** Null for a new package. */
  readonly from: string | null;
  readonly version: string;
}

/** What a member has printed about one package. */
export interface PackageRecords {
  readonly name: string;
  /** The versions above the installed one, newest first. */
  readonly versions: Version[];
  /** The kinds of its records, such as `held`. */
  readonly kinds: Set<string>;
  allowed?: Installation;
  selected?: Installation & { readonly sha256: string };
}

/** Other lines, such as apt's warnings, are ignored. The packages keep the order of their first record. */
export function parseUpdateRecords(lines: readonly string[]): readonly PackageRecords[] {
  const packages = new Map<string, PackageRecords>();
  for (const line of lines) {
    const [, kind, name, rest = ''] = RECORD.exec(line) ?? [];
    if (kind === undefined || name === undefined) continue;
    const records = packages.get(name) ?? { name, versions: [], kinds: new Set() };
    packages.set(name, records);
    records.kinds.add(kind);
    const fields = rest.trimStart().split(' ');
    if (kind === 'version') records.versions.push(parseVersion(fields));
    if (kind === 'allowed') records.allowed = parseInstallation(fields);
    if (kind === 'selected') records.selected = { ...parseInstallation(fields), sha256: fields[2] ?? '' };
  }
  return [...packages.values()];
}

function parseVersion([version = '', , ...traits]: readonly string[]): Version {
  return {
    version,
    isCandidate: traits.includes('candidate'),
    isPhased: traits.includes('phased'),
    isSecurity: traits.includes('security'),
    isUnfetched: traits.includes('unfetched'),
  };
}

function parseInstallation([from = '', version = '']: readonly string[]): Installation {
  return { from: from === '-' ? null : from, version };
}

/** Names each source that could not be fetched, as in `vendor.list (apt.example.com stable)`. */
export function parseFailedSources(lines: readonly string[]): readonly string[] {
  const names = lines
    .filter((line) => line.startsWith('failed-source '))
    .map((line) => {
      const [, file, host = '', index = ''] = FAILED_SOURCE.exec(line) ?? [];
      const place = `${host} ${/^\w[\w.-]*/.exec(index)?.[0] ?? ''}`.trim();
      return place === '' ? (file ?? 'an unnamed source') : `${file} (${place})`;
    });
  return [...new Set(names)];
}

/** Splits a package's newer versions into those that an installation brings or passes, and those above it. */
export function splitVersions({
  versions,
  selected,
  allowed,
}: PackageRecords): Readonly<Record<'included' | 'remaining', readonly Version[]>> {
  const target = versions.findIndex(({ version }) => version === (selected ?? allowed)?.version);
  if (target === -1) return { included: [], remaining: versions };
  return { included: versions.slice(target), remaining: versions.slice(0, target) };
}

export function hasSecurityFix(versions: readonly Version[]): boolean {
  return versions.some(({ isSecurity }) => isSecurity);
}

/** Sorted by name. A package has two entries if apt would update it, but to a version below a security fix. */
export function listPendingPackages(all: readonly PackageRecords[]): readonly PendingPackage[] {
  const kernel = all.findLast(({ kinds, versions }) => kinds.has('unoffered') && hasSecurityFix(versions));
  const installed = all.filter(({ kinds, allowed }) => !kinds.has('unoffered') && allowed?.from !== null);
  const pending: readonly PendingPackage[] = [
    ...installed.flatMap(describePackage),
    ...(kernel === undefined ? [] : [{ name: kernel.name, isSecurity: true, obstacle: 'no-metapackage' } as const]),
  ];
  return pending.toSorted(compareNames);
}

/** Without a security fix, a version counts only if it is apt's candidate. A backport, for example, is no update. */
function describePackage(records: PackageRecords): readonly PendingPackage[] {
  const { name } = records;
  const { included, remaining } = splitVersions(records);
  const updates = included.length === 0 ? [] : [{ name, isSecurity: hasSecurityFix(included), obstacle: null }];
  const isSecurity = hasSecurityFix(remaining);
  const isLeftOut = isSecurity || (included.length === 0 && remaining.some(({ isCandidate }) => isCandidate));
  return isLeftOut ? [...updates, { name, isSecurity, obstacle: findObstacle(records, remaining) }] : updates;
}

function findObstacle({ kinds }: PackageRecords, remaining: readonly Version[]): UpdateObstacle {
  if (kinds.has('held')) return 'hold';
  const position = remaining.findIndex(({ isCandidate }) => isCandidate);
  const candidate = remaining[position];
  if (candidate === undefined || hasSecurityFix(remaining.slice(0, position))) return 'pin';
  if (kinds.has('cluster')) return 'cluster';
  if (kinds.has('possible')) return 'dependent';
  if (candidate.isUnfetched) return 'source';
  // apt ignores the phase of a version that includes a security fix.
  return candidate.isPhased && !hasSecurityFix(remaining) ? 'phase' : 'dependency';
}

export function compareNames(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name === b.name ? 0 : a.name < b.name ? -1 : 1;
}
