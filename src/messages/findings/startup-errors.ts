/** Explanations and fixes for known LXD startup errors that are unrelated to version skew. */
import type { FailureLine, UnavailableResource } from '../../domain/message-params/finding-params.ts';
import { inflect, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatReported } from './member-output.ts';
import { advisePool } from './resources.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

interface StartupErrorText {
  /** A clause that completes "LXD fails to start on m1:". */
  readonly reason: string;
  /** What the operator should do on the host, without a final period. */
  readonly action: string;
}

function formatBackUpFirst(pkg: Packaging): string {
  return `First back up ${pkg.dataDir}/database on that member`;
}

function getStartupErrors(pkg: Packaging): Readonly<Record<string, StartupErrorText>> {
  return {
    patch_sql_failed: {
      reason: 'a patch file in its database directory contains SQL that fails',
      action: 'Fix or move the file named in the error',
    },
    patch_apply_failed: {
      reason: 'one of its built-in patches fails',
      action: `${formatBackUpFirst(pkg)}. Fix the problem named in the error`,
    },
    local_buckets: {
      reason: 'this release does not support storage buckets on local storage',
      action: 'Go back to the previous release and move the buckets',
    },
    upgrade_path: {
      reason: 'its database is too old for this release',
      action: 'Install LXD 4.0 first and upgrade from there',
    },
    recovery_patch_conflict: {
      reason: 'both a patch file and a recovery tarball are present',
      action: 'Keep only the file that belongs to the most recent recovery',
    },
    schema_update_failed: {
      reason:
        'the database schema migration fails and is rolled back on every attempt. ' +
        'This happens when the database contains data that the migration does not expect',
      action: `${formatBackUpFirst(pkg)}. Search ${pkg.product}'s issue tracker for the error to find the known fix for that data`,
    },
    tool_missing: {
      reason:
        'a required storage tool is missing or incompatible with the running kernel. ' +
        'The ZFS tools must match the version of the ZFS kernel module',
      action:
        'Check `zfs version` and `uname -r`, and update or reboot the host so that the ZFS tools match the kernel module',
    },
    bind_failed: {
      reason:
        'it cannot bind to its address, because the network was not up yet, the address is gone or another process is using it',
      action:
        'Check that the host has that address (ip address) and that no other process is listening on it (ss -ltnp)',
    },
    lookup_failed: {
      reason: 'the hostname in its own address does not resolve, as after the host was renamed or while DNS is down',
      action: "Add that name with the host's cluster address to /etc/hosts, or fix DNS",
    },
    local_db_damaged: {
      reason:
        'its local database, local.db, is corrupt. Unlike the cluster database, it is not replicated to other members',
      action: `${formatBackUpFirst(pkg)}. Restore local.db from a backup. Without one, remove the member from the cluster and join it again`,
    },
    key_pair_invalid: {
      reason:
        'a certificate file is empty or does not belong to its key, as when only one file of the pair was replaced',
      action: `In ${pkg.dataDir}, copy both cluster.crt and cluster.key from an online member. If server.crt or server.key is affected, restore that pair from a backup`,
    },
    aborted: {
      reason:
        'the process aborts on an unexpected internal state. The database engine does this when it cannot read its files',
      action: `${formatBackUpFirst(pkg)}. Do not install this release on any other member. Search ${pkg.product}'s issue tracker for the error`,
    },
    confined: {
      reason:
        'the snapd launcher fails before it runs LXD. An AppArmor profile or a mount namespace is missing or outdated after a refresh',
      action:
        'Reload the AppArmor profiles and restart snapd: sudo systemctl restart snapd.apparmor.service snapd.service. If that does not help, reboot the host',
    },
    base_missing: {
      reason: 'the base snap that LXD requires is not installed, so LXD is never launched',
      action: 'Install the base snap named in the error with sudo snap install',
    },
    already_running: {
      reason: `another ${pkg.product} is already running there, either an old process that did not exit or an ${pkg.product} from another package`,
      action: `Identify the other process (ps -C ${pkg.process} -o pid,lstart,args). It may have running instances, so do not kill it until you know what it is`,
    },
    out_of_memory: {
      reason: 'the host is out of memory and the kernel kills the process',
      action: 'Find out what is using the memory (free -h, systemd-cgtop) and free some',
    },
    illegal_instruction: {
      reason: 'this build uses an instruction that the CPU of that host does not support',
      action:
        'Compare its CPU with those of the other members (lscpu). Do not install this release on any member with the same CPU',
    },
    not_spawned: {
      reason: 'systemd cannot run the snapd launcher, so LXD is never launched',
      action: 'Check that snapd is installed and working there (snap version)',
    },
    database_locked: {
      reason:
        'its database was locked by another writer. When members start at the same time, one can lose this race and then succeed on its next start',
      action: `Check again in a minute. If the error persists, find out which process has the database open (sudo lsof +D ${pkg.dataDir}/database)`,
    },
    engine_error: {
      reason: 'its database engine aborts the transaction before any versions are compared',
      action:
        'Check the disk and the database leader: a leader restart causes this error once, while a corrupt file causes it every time',
    },
    no_space: {
      reason: 'the disk is full',
      action: `Free up space on the filesystem that contains ${pkg.commonDir}`,
    },
  };
}

const UNKNOWN_ERROR: StartupErrorText = {
  reason:
    'the quoted line is the innermost error from its latest start. Lockstep does not recognize this error, and it does not mention versions',
  action: 'Fix the problem named in the error',
};

/** For a missing storage tool other than ZFS. Only the ZFS tools must match the kernel. */
const MISSING_TOOL_ERROR: StartupErrorText = {
  reason: 'a required storage tool is missing',
  action: 'Install the package that provides the tool on that host',
};

/** The releases in which a built-in patch no longer needs every storage pool. */
const POOL_PATCH_FIXES: Readonly<Record<string, string>> = { storage_zfs_remove_local_bucket_datasets: '6.9' };

function explainRequiredPools(pools: readonly UnavailableResource[], error: string, pkg: Packaging): StartupErrorText {
  const names = listTruncated(pools.map(({ name }) => formatReported(name)));
  const said = pools.find((pool) => pool.said !== null)?.said ?? null;
  const fix = Object.entries(POOL_PATCH_FIXES).find(([patch]) => error.includes(patch))?.[1];
  return {
    reason: `this start needs every storage pool, and ${names} ${inflect(pools.length, 'is', 'are')} unavailable there${said === null ? '' : ` (${quoteOutput(said)})`}`,
    action:
      `Bring ${inflect(pools.length, 'pool', 'pools')} ${names} back: ${advisePool({ driver: null, source: null, said: said ?? error }, pkg)}. ${pkg.product}'s next start then succeeds. ` +
      `If the pool is gone for good, all members need a release that starts without it${fix === undefined ? '' : ` (${fix} or later)`}`,
  };
}

export function explainStartupError({ pattern, tool, pools, said }: FailureLine, pkg: Packaging): StartupErrorText {
  if (pools !== undefined && tool === null) return explainRequiredPools(pools, said, pkg);
  return tool === null || /^z(?:pool|fs)$/.test(tool)
    ? (getStartupErrors(pkg)[pattern] ?? UNKNOWN_ERROR)
    : MISSING_TOOL_ERROR;
}
