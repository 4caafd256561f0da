import { expect, test } from 'vitest';
import { formatSshCommand } from '../../src/text/ssh-command.ts';

const member = { host: '10.0.0.1', port: 22 };
const builtIn = { client: 'node-ssh', user: 'ops', keyPath: '/k', knownHostsPath: '/h', jump: null };
const openSsh = { client: 'openssh', user: null, keyPath: null, inheritsKnownHosts: true, jump: null };
const alias = { host: 'lxd1', port: 22, inheritsPort: true };
const FILES = '-F /dev/null -i /k -o IdentitiesOnly=yes -o UserKnownHostsFile=/h';

test.each([
  ['the built-in client', member, builtIn, `ssh ${FILES} ops@10.0.0.1`],
  ["a member's port and user", { ...member, port: 2231, user: 'root' }, builtIn, `ssh ${FILES} -p 2231 root@10.0.0.1`],
  ['an agent', member, { ...builtIn, keyPath: null }, 'ssh -F /dev/null -o UserKnownHostsFile=/h ops@10.0.0.1'],
  [
    'a jump host that needs the same key',
    member,
    { ...builtIn, jump: 'bastion:2222' },
    `ssh ${FILES} -o 'ProxyCommand=ssh -W "[%h]:%p" ${FILES} -p 2222 ops@bastion' ops@10.0.0.1`,
  ],
  ['an alias', alias, openSsh, 'ssh lxd1'],
  ['port 22 as an override', member, openSsh, 'ssh -p 22 10.0.0.1'],
  [
    'a chain and a configuration file',
    alias,
    { ...openSsh, configPath: '/etc/my config', jump: 'a,me@[fd00::1]:2' },
    "ssh -F '/etc/my config' -J 'a,me@[fd00::1]:2' lxd1",
  ],
  [
    'paths with spaces, quotes and percent signs',
    alias,
    { ...openSsh, keyPath: '/100%', knownHostsPath: "/it's here", inheritsKnownHosts: undefined },
    `ssh -o IdentityFile=/100%% -o IdentitiesOnly=yes -o 'UserKnownHostsFile="/it'"'"'s here"' lxd1`,
  ],
])('formats the ssh command for %s', (_name, host, ssh, expected) => {
  expect(formatSshCommand({ member: host, ssh })).toBe(expected);
});
