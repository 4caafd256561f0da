/** Messages for findings about storage pools, networks and LXD's own warnings. */
import type { UnavailableResource } from '../../domain/message-params/finding-params.ts';
import { formatReported } from './member-output.ts';
import { inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import type { FindingMessages, FindingText } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const RESOURCE_FINDING_MESSAGES: FindingMessages<'pool-unavailable' | 'network-unavailable' | 'lxd-warning'> = {
  'pool-unavailable': ({ members, says: { resources } }, pkg) =>
    formatUnavailable(members, resources, { noun: 'Storage pool', command: 'storage', advise: advisePool }, pkg),

  'network-unavailable': ({ members, says: { resources } }, pkg) =>
    formatUnavailable(members, resources, { noun: 'Network', command: 'network', advise: adviseNetwork }, pkg),

  'lxd-warning': ({ members, says: { type, entities, said } }, pkg) => {
    const names = listTruncated(members);
    const acknowledge = `To dismiss the warning, run ${pkg.client} warning acknowledge with its ID from ${pkg.client} warning list`;
    if (type === 'certificate-update-failed') {
      return {
        title: `${pkg.product} on ${names} could not update the cluster certificate: ${quoteOutput(said)}`,
        cause: `${pkg.product} has an open warning that a certificate update failed. It keeps the old certificate, which will still expire.`,
        act: `Fix that error, and repeat the update while all members are online, with the renew-certificate command or with ${pkg.client} cluster update-certificate NEW.crt NEW.key. ${acknowledge}. Then run`,
      };
    }
    const instances = entities.length === 0 ? 'an instance' : listTruncated(entities.map(formatReported));
    return {
      title: `${pkg.product} could not start ${instances} on ${names}: ${quoteOutput(said)}`,
      cause: `${pkg.product} has an open warning that it failed to start ${instances} automatically when it came online, and it does not try again.`,
      act: `Fix that error, and start ${inflect(Math.max(entities.length, 1), 'the instance', 'the instances')} with ${pkg.client} start. ${acknowledge}. Then run`,
    };
  },
};

interface ResourceWording {
  readonly noun: string;
  /** The `lxc` subcommand. */
  readonly command: string;
  /** What to check, as a clause that follows "On m1,". */
  readonly advise: (resource: UnavailableResource, pkg: Packaging) => string;
}

function formatUnavailable(
  members: readonly string[],
  resources: readonly UnavailableResource[],
  { noun, command, advise }: ResourceWording,
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const count = resources.length;
  const subject = `${noun}${inflect(count, '', 's')} ${listTruncated(resources.map(nameResource))}`;
  const said = resources.find((resource) => resource.said !== null)?.said ?? null;
  const retried = resources.filter(({ isErrored }) => !isErrored);
  const them = inflect(count, 'it', 'them');
  return {
    title: `${subject} ${inflect(count, 'is', 'are')} unavailable on ${names}${said === null ? '' : `: ${quoteOutput(said)}`}`,
    cause: joinSentences(
      `${pkg.product} is online on ${names}, but no instance that uses ${them} can start there.`,
      retried.length === 0
        ? `${pkg.product} failed to create ${them} and does not try again.`
        : `${pkg.product} retries every minute and continues by itself once the cause is fixed, so it needs no restart.`,
    ),
    act:
      retried.length === 0
        ? `Delete ${them} (${pkg.client} ${command} delete) and create ${them} again. Then run`
        : `On ${names}, ${[...new Set(retried.map((one) => advise(one, pkg)))].join(', and ')}. Wait a minute for ${pkg.product} to retry. Then run`,
  };
}

function nameResource({ name, project }: UnavailableResource): string {
  const label = name === '' ? '(name not logged)' : formatReported(name);
  return project === null || project === 'default' ? label : `${label} (project ${formatReported(project)})`;
}

/** Each hint is selected by the pool's driver or, if that was not measured, by the tool that the error names. */
const POOL_HINTS: readonly (readonly [RegExp, string])[] = [
  [
    /\bz(?:fs|pool)\b/i,
    'check that the ZFS module is loaded and the zpool can be imported (zfs version, zpool status, zpool import)',
  ],
  [/\bceph|\brbd\b|placeholder volume/i, 'check that Ceph is reachable and has the pool (ceph -s, ceph osd pool ls)'],
  [/\blvm\b|volume group|thin ?pool/i, 'check that the volume group is present and active (vgs, lvs)'],
];

export function advisePool(
  { driver, source, said }: Pick<UnavailableResource, 'driver' | 'source' | 'said'>,
  pkg: Packaging,
): string {
  const hint = POOL_HINTS.find(([pattern]) => pattern.test(driver ?? said ?? ''))?.[1];
  if (hint !== undefined) return hint;
  return source === null
    ? `restore the disk, directory or server behind the pool (${pkg.client} storage show names its source)`
    : `restore the pool's source, ${quoteOutput(source)}`;
}

function adviseNetwork({ said }: UnavailableResource, pkg: Packaging): string {
  if (/\bov[ns]\b|openvswitch/i.test(said ?? '')) {
    return `check that OVN and Open vSwitch are running and can reach the OVN database (ovs-vsctl show, ovn-nbctl show${pkg.hasSnapd ? '; with MicroOVN: snap services microovn' : ''})`;
  }
  if (/dnsmasq|address already in use/i.test(said ?? '')) {
    return "check whether another DNS or DHCP server holds the bridge's ports (ss -lnup)";
  }
  return "check that the network's parent interface or uplink exists and is up (ip -br link)";
}
