/** Describes the packages that the hosts have staged or left out. Hosts with the same text share a sentence. */
import type { HostUpdates, LeftOutPackage, StagedPackage } from '../../domain/plan/operations/host-updates.ts';
import { joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import { groupHosts } from './host-groups.ts';
import { formatMissingReason, listMissing, listMissingFixes, listSourceWarnings } from './missing-messages.ts';

const MAX_COUNT_GROUPS = 3;

/** As in `22 packages (20 security) on each of m1 and m2; 3 packages (3 security) on m3`. */
export function formatCounts(updates: readonly HostUpdates[]): string {
  const countSecurity = ({ packages }: HostUpdates): number => packages.filter(({ isSecurity }) => isSecurity).length;
  const groups = groupHosts(updates, (host) =>
    host.packages.length === 0
      ? 'nothing'
      : `${plural(host.packages.length, 'package')} (${countSecurity(host)} security)`,
  );
  if (groups.length <= MAX_COUNT_GROUPS)
    return groups
      .toSorted((a, b) => Number(a.text === 'nothing') - Number(b.text === 'nothing'))
      .map(({ members, text }) => {
        const each = members.length > 1 && text !== 'nothing' ? 'each of ' : '';
        return `${text} on ${each}${listTruncated(members)}`;
      })
      .join('; ');
  const counts = updates.map(({ packages }) => packages.length);
  const security = Math.max(...updates.map(countSecurity));
  return `${Math.min(...counts)} to ${Math.max(...counts)} packages (up to ${security} security) on each of ${updates.length} members`;
}

/** Each security update has its hosts and its reason. So have the others on a card without Details. */
export function listLeftOutWarnings(
  updates: readonly HostUpdates[],
  product: string,
  { hasDetails }: { readonly hasDetails: boolean },
): readonly string[] {
  const installed = new Set(updates.flatMap(({ packages }) => packages.map(({ name }) => name)));
  const all = updates.flatMap(({ member, leftOut }) =>
    leftOut.map((each) => ({ ...each, label: installed.has(each.name) ? `${each.name} on ${member}` : each.name })),
  );
  const listNames = (matches: (each: LeftOutPackage) => boolean): readonly string[] => [
    ...new Set(all.filter(matches).map(({ label }) => label)),
  ];
  const excluded = listNames(({ isSecurity, reason }) => !isSecurity && isUnrequested({ reason })).length;
  const others = [
    ...(hasDetails ? listNames(isOtherKeptBack) : []),
    ...(excluded === 0 ? [] : [plural(excluded, 'non-security update')]),
  ];
  const rest = joinSentences(
    others.length === 0 ? null : `Left out: ${listTruncated(others)}.`,
    all.some(({ name, reason }) => reason !== 'not-named' && /^(?:incus|lxd)(?:-|$)/.test(name))
      ? `Use "upgrade" for ${product}.`
      : null,
  );
  return [
    ...listMissingFixes(updates.map(({ member, leftOut }) => ({ member, missing: leftOut }))),
    ...listSourceWarnings(updates),
    ...(hasDetails ? [] : listLeftOutReasons(updates)),
    ...(rest === '' ? [] : [rest]),
  ];
}

function isOtherKeptBack({ isSecurity, reason }: LeftOutPackage): boolean {
  return !isSecurity && !isUnrequested({ reason });
}

/** There can be many of these, so a card only counts those without a security fix. */
export function isUnrequested({ reason }: Pick<LeftOutPackage, 'reason'>): boolean {
  return reason === 'not-security' || reason === 'not-named';
}

export function listLeftOutReasons(updates: readonly HostUpdates[]): readonly string[] {
  const hosts = updates.map(({ member, leftOut }) => ({ member, missing: leftOut.filter(isOtherKeptBack) }));
  return listMissing(hosts).map((line) => `Left out ${line}.`);
}

/** Details has room for this many versions. The attached file has all. */
const MAX_LISTED = 40;

export function listPackageParagraphs(updates: readonly HostUpdates[]): readonly string[] {
  const formatList = ({ packages }: HostUpdates): string => {
    const listed = packages.slice(0, MAX_LISTED).map(({ name, version }) => `${name} ${version}`);
    return listAll(packages.length > MAX_LISTED ? [...listed, `${packages.length - MAX_LISTED} more`] : listed);
  };
  const groups = groupHosts(
    updates.filter(({ packages }) => packages.length > 0),
    formatList,
  );
  const isComplete = groups.length <= MAX_COUNT_GROUPS;
  return [
    ...groups
      .slice(0, MAX_COUNT_GROUPS)
      .map(({ members, text }) => `To install on ${listTruncated(members)}: ${text}.`),
    ...(isComplete ? [] : ['The attached file has the packages of the other members.']),
  ];
}

/** Lists every package with its versions and its hash, and everything that is removed or left out. */
export function formatPackageFile(updates: readonly HostUpdates[]): string {
  const formatHost = ({ packages, removals = [], leftOut }: HostUpdates): string =>
    [
      ...removals.map((name) => `remove    ${name}`),
      ...packages.map(formatPackageLine),
      ...leftOut.map(formatLeftOutLine),
    ].join('\n') || 'nothing is pending';
  return groupHosts(updates, formatHost)
    .map(({ members, text }) => `${members.join(', ')}:\n${text}\n`)
    .join('\n');
}

function formatPackageLine({ name, from, version, sha256, isSecurity }: StagedPackage): string {
  return `install   ${name} ${from ?? '(new)'} -> ${version}${isSecurity ? ' [security]' : ''} sha256:${sha256}`;
}

function formatLeftOutLine(leftOut: LeftOutPackage): string {
  return `left out  ${leftOut.name}${leftOut.isSecurity ? ' [security]' : ''}: ${formatMissingReason(leftOut)}`;
}
