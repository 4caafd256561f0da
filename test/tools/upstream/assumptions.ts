/** Compares Lockstep's log patterns and evacuation modes with what a daemon contains. */
import patternData from '../../../src/lxd/data/log-patterns.json' with { type: 'json' };

/**
 * The daemons' own messages that the diagnosis depends on. Each entry lists the patterns for one message, of which a
 * daemon must have one. The other patterns are for systemd, snapd, libraries, the client, or a few releases.
 */
export const DAEMON_MESSAGES: readonly (readonly string[])[] = [
  ['behind_fatal', 'misaligned_wait_new'],
  ['ahead_wait_old', 'misaligned_wait_new'],
  ...[
    'address_mismatch',
    'already_running',
    'auto_update',
    'cli_tx',
    'connecting_global_db',
    'daemon_start_failed',
    'dqlite_attempt',
    'dqlite_start_failed',
    'global_db_failed',
    'heartbeat_failed',
    'inconsistent',
    'local_db_damaged',
    'network_unavailable',
    'no_leader',
    'out_of_date',
    'patch_apply_failed',
    'patch_sql_failed',
    'pool_unavailable',
    'schema_too_new',
    'schema_update_failed',
    'time_skew',
    'transaction_timeout',
  ].map((id) => [id]),
];

/** For a message that the daemon composes at run time, the part of its pattern that is one string in the binary. */
export const CONSTANT_PARTS: Readonly<Record<string, RegExp>> = {
  cli_tx: /Failed (?:to begin|beginning) transaction: /,
  connecting_global_db: /Failed connecting to global database/,
  dqlite_attempt: /no known leader/,
  local_db_damaged: /(?:[Ee]rror creating database|(?:to open|opening) (?:local|node) database)/,
  network_unavailable: /Failed (?:initializing|to bring up) network/,
  patch_apply_failed: /Failed applying patch /,
  patch_sql_failed: /failed (?:to execute|executing) queries from /,
  pool_unavailable: /Failed (?:mounting|loading) storage pool/,
  schema_too_new: /' is more recent than expected '/,
  schema_update_failed: /[Ff]ail(?:ed|ure)(?: to apply| applying) update /,
};

/** Lists the patterns whose words are not in the text of the daemon's binary. */
export function listMissingMessages(daemonText: string, product: string): readonly string[] {
  const applicable = patternData.patterns.filter((one) => (one.product ?? product) === product);
  return DAEMON_MESSAGES.flatMap((ids) => {
    const patterns = applicable.filter(({ id }) => ids.includes(id));
    const isFound = patterns.some(({ id, re }) => (CONSTANT_PARTS[id] ?? new RegExp(re)).test(daemonText));
    return isFound ? [] : patterns.map(({ id }) => id);
  });
}

/** Reads the values of `cluster.evacuate` from the list in its description in `/1.0/metadata/configuration`. */
export function parseEvacuationModes(metadata): readonly string[] {
  const keys = Object.values(metadata.configs.instance).flatMap((group) => group.keys);
  const description = keys.find((key) => 'cluster.evacuate' in key)?.['cluster.evacuate'].longdesc ?? '';
  return [...description.matchAll(/^ *[-*] +`([\w-]+)`/gm)].map(([, mode]) => mode);
}
