/** Whether a cluster uses Ceph and OVN, and which members have heard from them. */
import type { MemberObservation } from '../observation/observation.ts';
import type { OvnQuorum } from '../observation/service-facts.ts';

type Host = Pick<MemberObservation, 'facts'>;

export const OVN_DATABASES = ['northbound', 'southbound'] as const;

/** `unknown` if no clustered member has read the list of storage pools. */
export function getCephUse(hosts: readonly Host[]): 'used' | 'unused' | 'unknown' {
  const lists = hosts.flatMap(({ facts }) => (facts?.pools == null || facts.clustered === false ? [] : [facts.pools]));
  if (lists.length === 0) return 'unknown';
  return lists.flat().some(({ driver }) => driver?.startsWith('ceph') === true) ? 'used' : 'unused';
}

export function hasCephAnswer({ facts }: Host): boolean {
  return facts?.ceph?.kind === 'answered';
}

/** Ceph's client is expensive, so only this many members run it: of those with a key, or else of the others. */
const MAX_READERS_WITH_KEY = 2;
const MAX_READERS_WITHOUT_KEY = 4;

/** Chooses the members to ask about Ceph, if the database leader has had no answer. */
export function selectCephReaders<T extends Host>(hosts: readonly T[]): readonly T[] {
  if (getCephUse(hosts) !== 'used' || hosts.some(hasCephAnswer)) return [];
  const withKey = hosts.filter(({ facts }) => facts?.ceph?.kind === 'not-asked' && facts.ceph.hasKey);
  if (withKey.length > 0) return withKey.slice(0, MAX_READERS_WITH_KEY);
  return hosts.filter(({ facts }) => facts?.ceph?.kind === 'not-asked').slice(0, MAX_READERS_WITHOUT_KEY);
}

export function hasOvnAnswer({ facts }: Host, database: OvnQuorum['name']): boolean {
  return facts?.ovnServers?.[database] === 'answered' || facts?.ovn?.some(({ name }) => name === database) === true;
}

export function isOvnUninstalled(hosts: readonly Host[], database: OvnQuorum['name']): boolean {
  return hosts.every(({ facts }) => facts?.ovnServers?.[database] === 'not-installed');
}
