/** Recognizes the simulator's cluster. No key of `clusters.yaml` can declare a real cluster simulated. */
import { join } from 'node:path';
import type { SshSettings } from '../domain/observation/cluster-config.ts';
import type { HostContext } from './ssh-rules.ts';

/** Whether the configuration is in a simulator's directory, and the cluster is reached with that simulator's keys. */
export function isSimulatorCluster({ keyPath, knownHostsPath }: SshSettings, { base, files }: HostContext): boolean {
  return (
    keyPath === join(base, 'keys', 'client') &&
    knownHostsPath === join(base, 'known_hosts') &&
    files.inspect(join(base, 'bin', 'snap')).kind === 'file'
  );
}
