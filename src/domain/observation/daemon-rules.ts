/** What each product and version does. `test/suites/qualification/forecast` compares the rules for moves with real daemons. */
import type { Packaging } from './packaging.ts';
import { isAtLeast, parseReleaseVersion } from './release.ts';

const LXD_MODES = ['auto', 'stop', 'migrate', 'live-migrate'];
const CEPH_DRIVERS = ['ceph', 'cephfs', 'cephobject'];
export const LOCAL_DRIVERS = ['dir', 'btrfs', 'lvm', 'zfs'];
/** The local drivers from which Incus can copy a running container, as `refresh-migrate` requires. */
export const REFRESHABLE_DRIVERS = ['btrfs', 'zfs'];

const PRODUCTS = {
  LXD: { modes: LXD_MODES, remoteDrivers: [...CEPH_DRIVERS, 'powerflex', 'powerstore', 'pure', 'alletra'] },
  Incus: {
    modes: [...LXD_MODES, 'force-stop', 'stateful-stop', 'refresh-migrate'],
    remoteDrivers: [...CEPH_DRIVERS, 'lvmcluster', 'linstor', 'truenas'],
  },
};

/** The first release with each behavior. An earlier entry is a backport, and covers only its own LTS series. */
const FIRST_RELEASES = {
  /** Before, the check whether a disk without a pool can move dereferences a nil pointer, which ends the daemon. */
  survivesDiskWithoutPool: { LXD: ['6.8'], Incus: ['6.0.2', '6.3'] },
  /** Before, a move from a local pool ends with an API request to delete the original. */
  movesDeleteProtected: { LXD: ['5.0.3', '5.13'], Incus: ['0'] },
  movesNicByParentBridge: { LXD: ['5.0.3', '5.17'], Incus: ['0'] },
  movesNicOnPhysicalNetwork: { LXD: [], Incus: ['6.0.6', '6.22'] },
  movesGeneratedDisk: { LXD: [], Incus: ['6.0.2', '6.3'] },
  /** A stopped instance with `boot.autostart` is started after its move even if it would have moved live. */
  startsAfterAnyMove: { LXD: [], Incus: ['6.0.4', '6.11'] },
  /** An evacuation fails on an instance without a target, until the daemon learns to stop every such instance. */
  failsWithoutTarget: { LXD: [], Incus: ['6.0.3', '6.7'] },
  stopsWithoutTarget: { LXD: [], Incus: ['7.0.2', '7.4'] },
  obeysProjectGroups: { LXD: ['5.21.3', '6.2'], Incus: ['7.0.1', '7.2'] },
  /** LXD 5.21.5 and 6.6 read `volatile.cluster.group` too, but expect an `@` that they do not write. */
  obeysInstanceGroup: { LXD: [], Incus: ['0'] },
  obeysGroupScheduler: { LXD: [], Incus: ['7.0.1', '7.2'] },
  /** Before, only an instance on Ceph can be moved away from an offline member. */
  rescuesOnAnyDriver: { LXD: ['5.21.3', '6.2'], Incus: ['0'] },
  /** The daemon rejects an evacuation, in any mode, until all of the member's pools and networks have started. */
  needsResourcesToEvacuate: { LXD: ['5.21.4', '6.5'], Incus: [] },
  /** Before, the daemon rejects the restore of a member that a failed evacuation has put back in service. */
  restoresMemberInService: { LXD: ['5.0.14', '5.21.12', '6.10.5'], Incus: ['6.0.6', '6.22'] },
  evacuationEndsVote: { LXD: ['6.9'], Incus: [] },
  /** Before, a daemon that gets SIGTERM waits `core.shutdown_timeout` for its operations and sessions. */
  cutsOffOperations: { LXD: ['5.21.4', '6.4'], Incus: [] },
  /** Before, the daemon's figure for a thin pool adds the used share of its metadata to that of its data. */
  reportsThinDataAlone: { LXD: ['6.9'], Incus: ['6.0.3', '6.8'] },
  /** Members compare the cluster certificate byte for byte, so its expiry affects only clients (lxc/incus#2509). */
  ignoresClusterCertificateDates: { LXD: [], Incus: ['6.0.6', '6.17'] },
  linksClusters: { LXD: ['6.8'], Incus: [] },
};

export interface DaemonRules {
  readonly modes: readonly string[];
  readonly remoteDrivers: readonly string[];
  /** False if the version is unknown. */
  has(behavior: keyof typeof FIRST_RELEASES): boolean;
}

/** Debian 13 packages a snapshot from just before LXD 5.0.3, whose daemon still reports 5.0.2. */
export function getDaemonRules({ product }: Packaging, running: string | null, installed: string | null): DaemonRules {
  const version = running === '5.0.2' && installed?.startsWith('5.0.2+git') === true ? '5.0.3' : (running ?? installed);
  // A package's version can begin with an epoch.
  const release = parseReleaseVersion(version ?? '');
  const covers = (first: string, index: number, all: readonly string[]): boolean =>
    isAtLeast(version, first) && (index === all.length - 1 || release?.startsWith(first.replace(/\d+$/, '')) === true);
  return { ...PRODUCTS[product], has: (behavior) => FIRST_RELEASES[behavior][product].some(covers) };
}
