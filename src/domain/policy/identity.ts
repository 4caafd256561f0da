/**
 * Decides whether two accounts belong to one person or to two. Two accounts on one platform are two people. Across
 * platforms, only `people` in the configuration can tell.
 */
import {
  getPlatform,
  type Person,
  type Platform,
  PLATFORMS,
  SCHEDULE_PRINCIPAL,
  toPrincipal,
} from '../common/person.ts';
import type { ClusterConfig } from '../observation/cluster-config.ts';
import type { MissingLink } from '../timeline/access-params.ts';

/** Everyone with sudo can act as root or as the service's user. */
export const SHARED_ACCOUNTS: readonly string[] = ['console:root', 'console:lockstep'];

/**
 * Returns a person's canonical principal: the first of their linked accounts in the configuration. A person with linked
 * Slack and Discord accounts therefore counts once. Roles are still granted per account.
 */
export function getCanonicalPrincipal(cluster: ClusterConfig, principal: string): string {
  return findLinkedAccounts(cluster, principal)?.[0] ?? principal;
}

export function isSamePerson(cluster: ClusterConfig, principal: string | null, person: Person): boolean {
  return (
    principal !== null &&
    getCanonicalPrincipal(cluster, principal) === getCanonicalPrincipal(cluster, toPrincipal(person))
  );
}

/**
 * Whether the accounts may belong to one person, although nothing links them. An entry under `people` that omits a
 * platform says nothing about it: the person may still have an account there.
 */
export function lacksLink(cluster: ClusterConfig, first: string, second: string): boolean {
  if (first === second || first === SCHEDULE_PRINCIPAL) return false;
  if ([first, second].every((account) => findLinkedAccounts(cluster, account) !== undefined)) return false;
  const platforms = listKnownPlatforms(cluster, first);
  return !listKnownPlatforms(cluster, second).some((platform) => platforms.includes(platform));
}

/** Whether the account says nothing about who uses it. Listing it under `people` gives it an owner. */
export function isUnownedAccount(cluster: ClusterConfig, account: string): boolean {
  return isShared(cluster, account) && findLinkedAccounts(cluster, account) === undefined;
}

function isShared(cluster: ClusterConfig, account: string): boolean {
  return cluster.isSimulated !== true && SHARED_ACCOUNTS.includes(account);
}

/**
 * Says what `people` lacks before all these principals can be told from the account, or returns null.
 */
export function findMissingLink(
  cluster: ClusterConfig,
  account: string,
  principals: readonly string[],
): MissingLink | null {
  const unlinked = principals
    .flatMap((principal) => listPossibleAccounts(cluster, principal))
    .filter((other) => lacksLink(cluster, account, other))
    .map(getPlatform);
  const platforms = PLATFORMS.filter(
    (platform) => unlinked.includes(platform) && (platform !== 'console' || cluster.approvals.console),
  );
  if (platforms.length === 0) return null;
  const accounts = findLinkedAccounts(cluster, account) ?? [account];
  const known = listKnownPlatforms(cluster, account);
  const unknown = platforms.filter((platform) => !known.includes(platform));
  return { accounts, platforms, unknown, isShared: known.length === 0 };
}

function findLinkedAccounts(cluster: ClusterConfig, account: string): readonly string[] | undefined {
  return cluster.people?.find((linked) => linked.includes(account));
}

/** Lists the platforms on which the owner's personal account is known. The owner of root can also have a login. */
function listKnownPlatforms(cluster: ClusterConfig, account: string): readonly (Platform | undefined)[] {
  const accounts = findLinkedAccounts(cluster, account) ?? [account];
  return accounts.filter((each) => !isShared(cluster, each)).map(getPlatform);
}

/** The wildcard, a group and a shared account each stand for users who are not listed under `people`. */
function listPossibleAccounts(cluster: ClusterConfig, principal: string): readonly string[] {
  if (isUnownedAccount(cluster, principal)) return ['console:*'];
  if (principal !== '*') return [principal];
  const used = PLATFORMS.filter((platform) => platform === 'console' || cluster.channels[platform] !== null);
  return used.map((platform) => `${platform}:*`);
}

/** Names that differ only in case or punctuation are taken for one person's. */
export function foldName(name: string): string {
  return name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[\s.'_-]/g, '');
}
