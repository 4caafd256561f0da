/**
 * Injects everyday faults into a healthy lab, for the tests that follow Lockstep's advice. Each injector returns once
 * the cluster shows the fault, as read on the members.
 */
import type { Fault, ManualRepair } from '../../support/contract/follow-advice.ts';
import { DATABASE, type Machines } from './machines.ts';
import { areCrashLooping, areListedAs, isDaemonReady, journalContains } from './state.ts';

interface FaultSite {
  readonly lab: Machines;
  /** The member that gets the fault. */
  readonly member: string;
  /** A member that stays online. */
  readonly witness: string;
  /** Removes the member from Lockstep's configuration. */
  readonly unconfigure: () => void;
}

type Injector = (site: FaultSite) => Promise<readonly ManualRepair[]>;

const LXD_DIR = '/var/snap/lxd/common/lxd';
const POOL_SOURCE = '/var/snap/lxd/common/pool';
const FIREWALL = `table inet fault {
  chain input { type filter hook input priority 0; iifname lo accept; tcp dport 8443 drop; tcp sport 8443 drop; }
}`;

function waitUntilOffline({ lab, member, witness }: FaultSite): Promise<void> {
  return lab.waitUntil(`${member} is OFFLINE`, () => areListedAs(lab, witness, [member], 'OFFLINE'));
}

function waitForJournal({ lab, member }: FaultSite, text: string): Promise<void> {
  return lab.waitUntil(`${member} has logged "${text}"`, () => journalContains(lab, member, text));
}

function repairWith({ lab, member }: FaultSite, action: ManualRepair['action'], command: string): ManualRepair {
  return { action, member, perform: async () => void (await lab.must(member, command)) };
}

/** Changes the member's files while LXD is stopped. Unlike `snap start`, systemctl leaves no snapd change behind. */
async function whileStopped({ lab, member }: FaultSite, change: () => Promise<unknown>): Promise<void> {
  await lab.must(member, 'snap stop lxd');
  await change();
  await lab.must(member, 'systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service');
}

function getClusterAddress({ lab, member }: Pick<FaultSite, 'lab' | 'member'>): string {
  return `${lab.place.net}.${member.slice(1)}/24`;
}

export const INJECTORS: Readonly<Record<Fault, Injector>> = {
  async 'removed member that returns'(site) {
    const { lab, member, witness } = site;
    await whileStopped(site, () => lab.must(witness, `lxc cluster remove ${member} --force --yes`));
    await waitForJournal(site, 'expected status code 101 got 403');
    return [{ action: 'retire-member', member, perform: site.unconfigure }];
  },
  async 'evacuated member that is stopped'({ lab, member }) {
    await lab.must(member, `lxc cluster evacuate ${member} --force && snap stop lxd`);
    return [];
  },
  async 'missing pool directory'(site) {
    const { lab, member, witness } = site;
    for (const { name } of lab.members) {
      await lab.must(
        name,
        `mkdir ${POOL_SOURCE} && lxc storage create data dir source=${POOL_SOURCE} --target ${name}`,
      );
    }
    await lab.must(witness, 'lxc storage create data dir');
    const unmount = `! mountpoint -q ${LXD_DIR}/storage-pools/data || umount ${LXD_DIR}/storage-pools/data`;
    await whileStopped(site, () => lab.must(member, `{ ${unmount}; } && mv ${POOL_SOURCE} ${POOL_SOURCE}.lost`));
    await waitForJournal(site, 'Failed mounting storage pool');
    await lab.waitUntil(`${member} is ready`, () => isDaemonReady(lab, member));
    return [repairWith(site, 'fix-storage-pool', `mv ${POOL_SOURCE}.lost ${POOL_SOURCE}`)];
  },
  async 'wrong certificate'(site) {
    const replace = `cd ${LXD_DIR} && cp server.crt cluster.crt && cp server.key cluster.key`;
    await whileStopped(site, () => site.lab.must(site.member, replace));
    await waitForJournal(site, 'x509: certificate');
    await waitUntilOffline(site);
    return [];
  },
  async 'damaged raft segment'(site) {
    const { lab, member } = site;
    // LXD discards a damaged last segment by itself, so damage the first of several.
    const damage = `set -- ${DATABASE}/global/0*-0* && [ $# -gt 1 ] && printf damaged | dd of="$1" bs=1 seek=24 conv=notrunc`;
    // Each stop closes a segment, and a new member has none yet.
    await whileStopped(site, () => Promise.resolve());
    await lab.must(member, 'lxd waitready --timeout 60');
    await whileStopped(site, () => lab.must(member, damage));
    await lab.waitUntil(`${member} is crash-looping`, () => areCrashLooping(lab, [member], 'checksum mismatch'));
    await waitUntilOffline(site);
    return [];
  },
  async 'full disk'(site) {
    await site.lab.fillDisk(site.member, 0);
    await waitUntilOffline(site);
    return [repairWith(site, 'free-disk-space', 'rm /var/snap/filler')];
  },
  async firewall(site) {
    await site.lab.must(site.member, `echo '${FIREWALL}' | nft -f -`);
    await waitUntilOffline(site);
    return [repairWith(site, 'open-cluster-port', 'nft delete table inet fault')];
  },
  async 'lost address'(site) {
    await site.lab.must(site.member, `ip address del ${getClusterAddress(site)} dev eth0`);
    await waitUntilOffline(site);
    return [repairWith(site, 'restore-address', `ip address add ${getClusterAddress(site)} dev eth0`)];
  },
  async 'stopped daemon'(site) {
    await site.lab.must(site.member, 'snap stop lxd');
    await waitUntilOffline(site);
    return [];
  },
  async 'frozen daemon'(site) {
    await site.lab.must(site.member, 'kill -STOP "$(cat /var/snap/lxd/common/lxd.pid)"');
    await waitUntilOffline(site);
    return [];
  },
};

/** Undoes the faults that are in a member's network namespace, which a reset of the lab does not restore. */
export async function restoreNetworks(lab: Machines): Promise<void> {
  for (const { name: member } of lab.members) {
    await lab.must(member, `nft flush ruleset && ip address replace ${getClusterAddress({ lab, member })} dev eth0`);
  }
}
