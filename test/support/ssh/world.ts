/**
 * The common setup of SSH transport tests: a temporary directory with a client key and known_hosts, and targets that
 * use them.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SshClient, SshSettings } from '../../../src/domain/observation/cluster-config.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { SshTarget } from '../../../src/ports/transport.ts';
import { type TestKey, generateTestKey } from './keys.ts';

export interface SshWorld {
  readonly directory: string;
  readonly clientKey: TestKey;
  readonly keyPath: string;
  readonly knownHostsPath: string;
  readonly writeKnownHosts: (text: string) => void;
  /** Writes a file with mode 0600 to the directory and returns its path. */
  readonly writeFile: (name: string, text: string) => string;
  target(address: TargetAddress, ssh?: Partial<SshSettings>): SshTarget;
  remove(): void;
}

interface TargetAddress {
  readonly host?: string;
  readonly port: number;
  readonly name?: string;
}

export function createSshWorld(client: SshClient = 'node-ssh'): SshWorld {
  const directory = mkdtempSync(join(tmpdir(), 'lockstep-ssh-'));
  const clientKey = generateTestKey();
  const writeFile = (name: string, text: string): string => {
    const path = join(directory, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  };
  const keyPath = writeFile('id_ed25519', clientKey.privateText);
  const knownHostsPath = writeFile('known_hosts', '');
  const configPath = writeFile('ssh_config', '');
  return {
    directory,
    clientKey,
    keyPath,
    knownHostsPath,
    writeFile,
    writeKnownHosts: (text) => writeFileSync(knownHostsPath, text),
    target: (address, ssh = {}) => ({
      cluster: 'test',
      member: { name: requireMemberName(address.name ?? 'm1'), host: address.host ?? '127.0.0.1', port: address.port },
      ssh: {
        client,
        // An empty file keeps the machine's OpenSSH configuration out of the tests.
        ...(client === 'openssh' ? { configPath } : {}),
        user: 'ubuntu',
        keyPath,
        agent: false,
        knownHostsPath,
        sudo: false,
        jump: null,
        timeoutMs: 10_000,
        ...ssh,
      },
    }),
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}
