/** Chooses the SSH client that the members of a new cluster need. */
import { createHostKeyScanner } from '../../adapters/ssh/host-keys.ts';
import { checkHostKey } from '../../adapters/ssh/known-hosts.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import type { SshClient, SshSettings } from '../../domain/observation/cluster-config.ts';
import type { DiscoveredMember } from './discovery.ts';
import { findKeyEntries, type Route } from './routes.ts';
import { needsOpenSsh } from './ssh-config.ts';

const SCAN_SETTINGS: SshSettings = {
  client: 'node-ssh',
  access: 'read-only',
  user: null,
  keyPath: null,
  agent: false,
  knownHostsPath: '/dev/null',
  sudo: false,
  jump: null,
  timeoutMs: 10_000,
};

/**
 * Prefers the built-in client. It is tried on every member that was reached, and fails on host certificates and on
 * algorithms that it lacks.
 */
export async function chooseClient(
  members: readonly DiscoveredMember[],
  knownHostsLines: readonly string[],
): Promise<SshClient> {
  if (members.some(({ route }) => route !== null && needsOpenSsh(route))) return 'openssh';
  const scanner = createHostKeyScanner({ timers: createTimers() });
  const canConnect = async ({ hostName, port, keyName }: Route): Promise<boolean> => {
    const entries = findKeyEntries(Buffer.from(knownHostsLines.join('\n')), keyName);
    const isKnown = (key: Buffer): boolean => checkHostKey(entries, key).kind === 'known';
    const scan = await scanner.scan({ label: hostName, host: hostName, port, ssh: SCAN_SETTINGS }, isKnown);
    return scan.kind === 'scanned' && scan.keys.some(({ key }) => isKnown(key));
  };
  try {
    const results = await Promise.all(
      members.flatMap(({ route, shell }) => (route !== null && shell.ok ? [canConnect(route)] : [])),
    );
    return results.includes(false) ? 'openssh' : 'node-ssh';
  } finally {
    scanner.close();
  }
}
