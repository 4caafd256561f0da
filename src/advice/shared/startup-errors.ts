/** Explains known LXD startup errors that are unrelated to version skew, in clauses that follow "LXD fails to start:". */
import type { BuildDifference, FailureLine } from '../../domain/finding/shared-params.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { formatReported, inflect, joinSentences, listTruncated, quoteOutput } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';

export function getStartupErrors(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    patch_sql_failed: 'a patch file in its database directory contains SQL that fails',
    patch_apply_failed: 'one of its built-in patches fails',
    local_buckets: 'this release does not support storage buckets on local storage',
    upgrade_path: 'its database is too old for this release',
    recovery_patch_conflict: 'both a patch file and a recovery tarball are present',
    schema_update_failed:
      'the database schema migration fails and is rolled back on every attempt. ' +
      'This happens when the database contains data that the migration does not expect',
    tool_missing:
      'a required storage tool is missing or incompatible with the running kernel. ' +
      'The ZFS tools must match the version of the ZFS kernel module',
    bind_failed:
      'it cannot bind to its address, because the network was not up yet, the address is gone or another process is using it',
    lookup_failed:
      'the hostname in its own address does not resolve, as after the host was renamed or while DNS is down',
    local_db_damaged:
      'its local database, local.db, is corrupt. Unlike the cluster database, it is not replicated to other members',
    key_pair_invalid:
      'a certificate file is empty or does not belong to its key, as when only one file of the pair was replaced',
    confined:
      'the snapd launcher fails before it runs LXD. An AppArmor profile or a mount namespace is missing or outdated after a refresh',
    base_missing: 'the base snap that LXD requires is not installed, so LXD is never launched',
    already_running: `another ${pkg.product} is already running there, either an old process that did not exit or one from another package`,
    out_of_memory: 'the host is out of memory, which ends the process',
    illegal_instruction: 'this build uses an instruction that the CPU of that host does not support',
    not_spawned: `systemd cannot run the command of its unit, so ${pkg.product} is never launched`,
    database_locked:
      'its database was locked by another writer. When members start at the same time, one can lose this race and then succeed on its next start',
    engine_error: 'its database engine aborts the transaction before any versions are compared',
    no_space: 'the disk is full',
  };
}

const UNKNOWN_ERROR =
  'the quoted line is the innermost error from its latest start. Lockstep does not recognize this error, and it does not mention versions';

/** `hosts` is the number of members with this crash. */
export function explainCrash(frame: string | null, hosts: number): string {
  const verdict =
    hosts > 1 ? 'The same crash on several hosts is almost certainly' : 'Unless something shows damage, a crash is';
  return `the daemon crashes${frame === null ? '' : ` in ${formatReported(frame)}`}. ${verdict} a bug in this release`;
}

const CHANGES = { refresh: 'was refreshed', package: 'had its package updated', boot: 'was booted' } as const;

/** Says what changed before a failure, and how the member differs from those that work. */
export function formatCircumstances(member: string, { changed, differs }: FailureLine): string | null {
  const agoMs = Math.max(1, Math.round((changed?.agoMs ?? 0) / 60_000)) * 60_000;
  const text = joinSentences(
    changed === undefined
      ? null
      : `${member}${changed.isAlone ? ' alone' : ''} ${CHANGES[changed.what]} ${formatDuration(agoMs)} ago.`,
    differs === undefined ? null : formatDifference(member, differs),
  );
  return text === '' ? null : text;
}

export function formatDifference(member: string, { own, working, members }: BuildDifference): string {
  return `${member} has ${quoteOutput(own)}, and ${listTruncated(members)} ${inflect(members.length, 'works', 'work')} with ${quoteOutput(working)}.`;
}

export function explainStartupError({ pattern, tool, pools, frame }: FailureLine, pkg: Packaging, hosts = 1): string {
  if (pattern === 'aborted') return explainCrash(frame ?? null, hosts);
  if (pools !== undefined && tool === null) {
    const names = listTruncated(pools.map(({ name }) => formatReported(name)));
    const said = pools.find((pool) => pool.said !== null)?.said ?? null;
    return `this start needs every storage pool, and ${names} ${inflect(pools.length, 'is', 'are')} unavailable there${said === null ? '' : ` (${quoteOutput(said)})`}`;
  }
  // Only the ZFS tools must match the kernel.
  if (tool !== null && !/^z(?:pool|fs)$/.test(tool)) return 'a required storage tool is missing';
  return getStartupErrors(pkg)[pattern] ?? UNKNOWN_ERROR;
}
