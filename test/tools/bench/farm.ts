/**
 * Starts N real `sshd` servers on loopback and writes the files that the OpenSSH client needs to reach them by name.
 * HOME is set to a scratch directory, because a slow shell profile of the current user would dominate every
 * measurement.
 */
import { writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { DEFAULT_USER } from '../../../src/cli/member-setup/settings.ts';
import type { AccessMode } from '../../../src/domain/observation/cluster-config.ts';
import { type Sshd, startSshd } from '../../support/ssh/sshd.ts';
import { type SshWorld, createSshWorld } from '../../support/ssh/world.ts';
import { installMember } from './installed-member.ts';

export interface Farm {
  readonly world: SshWorld;
  readonly access: AccessMode;
  readonly user: string;
  readonly hosts: readonly { readonly name: string; readonly server: Sshd }[];
  readonly names: readonly string[];
  /** Paths of two ssh_config files: one without and one with persistent connections. */
  readonly coldConfig: string;
  readonly keptConfig: string;
  close(): Promise<void>;
}

export interface FarmOptions {
  /** Defaults to `shell`, in which the current user logs in. The other modes require root. */
  readonly access?: AccessMode;
}

export async function startFarm(count: number, { access = 'shell' }: FarmOptions = {}): Promise<Farm> {
  const world = createSshWorld();
  const member = access === 'shell' ? null : await installMember(access, world.clientKey);
  const user = member === null ? userInfo().username : DEFAULT_USER;
  const config = [
    `SetEnv HOME=${world.directory} LOCKSTEP_ROOT=${world.directory}`,
    // Only the key file that the setup wrote has the forced command.
    ...(member === null ? [] : ['AuthorizedKeysFile .ssh/authorized_keys', `AllowUsers ${user}`]),
  ];
  const hosts: { readonly name: string; readonly server: Sshd }[] = [];
  for (let index = 1; index <= count; index += 1) {
    hosts.push({
      name: `n${index}`,
      server: await startSshd({ authorizedKeys: [world.clientKey], config, within: member?.within ?? [] }),
    });
  }
  world.writeKnownHosts(hosts.map(({ server }) => server.knownHostsText()).join(''));
  const common = [
    `  User ${user}`,
    `  IdentityFile ${world.keyPath}`,
    '  IdentitiesOnly yes',
    `  UserKnownHostsFile ${world.knownHostsPath}`,
    '  GlobalKnownHostsFile /dev/null',
    '  StrictHostKeyChecking yes',
    '  LogLevel ERROR',
  ];
  const write = (name: string, extra: readonly string[]): string => {
    const blocks = hosts.map(
      ({ name: host, server }) => `Host ${host}\n  HostName ${server.host}\n  Port ${server.port}\n`,
    );
    const path = join(world.directory, name);
    writeFileSync(path, `${blocks.join('')}Host *\n${[...common, ...extra].join('\n')}\n`);
    return path;
  };
  return {
    world,
    access,
    user,
    hosts,
    names: hosts.map(({ name }) => name),
    coldConfig: write('cold_config', []),
    keptConfig: write('kept_config', [
      '  ControlMaster auto',
      `  ControlPath ${join(world.directory, 'cm-%n')}`,
      '  ControlPersist 600',
    ]),
    close: async () => {
      for (const { server } of hosts) await server.close();
      await member?.close();
      world.remove();
    },
  };
}
