import { describe, expect, test } from 'vitest';
import { goodYaml, load, loadErrors, requireConfig } from './support.ts';

const LOGIN = 'key: ~/.ssh/lockstep, knownHosts: ~/.ssh/known_hosts';
const cluster = (members: string, ssh: string) => ({
  yaml: `clusters:\n  prod:\n    members: ${members}\n    ssh: {${ssh}}\n`,
});
const read = (members: string, ssh: string) => requireConfig(cluster(members, ssh)).clusters[0];
const listAdvice = (members: string, ssh: string) => load(cluster(members, ssh)).error.map(({ next }) => next);

describe('members', () => {
  test('uses a single word as both name and host', () => {
    expect(read('[m1, m2.example.net, {name: m3, host: 10.0.0.3}]', `user: ops, ${LOGIN}`).members).toEqual([
      { name: 'm1', host: 'm1', port: 22 },
      { name: 'm2.example.net', host: 'm2.example.net', port: 22 },
      { name: 'm3', host: '10.0.0.3', port: 22 },
    ]);
  });

  test('reports a duplicate and an invalid word', () => {
    expect(loadErrors(cluster('[m1, {name: m2, host: m1, port: 2}, ops@m3]', `user: ops, port: 2, ${LOGIN}`))).toEqual([
      '3 clusters.prod.members[2]: "ops@m3" is not a valid host.',
      '3 clusters.prod.members[1]: The host m1 with port 2 is already used on line 3.',
    ]);
  });

  test("warns about an address as a name, and about LXD's port", () => {
    const { warnings } = requireConfig(cluster('[10.0.0.1, {name: m2, host: m2, port: 8443}]', `user: ops, ${LOGIN}`));
    expect(warnings.map(({ where }) => where)).toEqual(['clusters.prod.members[0]', 'clusters.prod.members[1].port']);
  });

  test("prefers a member's port to the cluster's", () => {
    const { members } = read('[m1, {name: m2, host: m2, port: 22}]', `user: ops, port: 2222, ${LOGIN}`);
    expect(members.map(({ port }) => port)).toEqual([2222, 22]);
  });

  test('requires ssh.user unless every member has a user', () => {
    expect(read('[{name: m1, host: m1, user: root}]', LOGIN)).toMatchObject({
      members: [{ user: 'root' }],
      ssh: { user: null },
    });
    expect(loadErrors(cluster('[{name: m1, host: m1, user: root}, m2]', LOGIN))).toEqual([
      '4 clusters.prod.ssh: The required key user is missing.',
    ]);
  });

  test.each([
    ['https://10.77.0.1:8443', '10.77.0.1'],
    ['10.77.0.1:8443', '10.77.0.1'],
    ['https://[fd00::1]:9443/', '"fd00::1"'],
  ])("does not send SSH to the port of LXD's API in %s", (url, host) => {
    expect(listAdvice(`[{name: m1, host: "${url}"}]`, `user: ops, ${LOGIN}`)).toEqual([
      `Use host: ${host}, without the API port. Set port: only if sshd does not listen on port 22.`,
    ]);
  });
});

describe('ssh.access', () => {
  test.each(['read-only', 'restricted', 'shell'])('accepts %s', (access) => {
    expect(read('[m1]', `access: ${access}, user: ops, ${LOGIN}`).ssh.access).toBe(access);
  });

  test('does not fall back to shell for an invalid or empty value', () => {
    expect(listAdvice('[m1]', `access: readonly, user: ops, ${LOGIN}`)).toEqual([
      'Use one of: read-only, restricted, shell.',
    ]);
    expect(loadErrors({ yaml: goodYaml({ 10: '      access:' }) })).toEqual([
      '10 clusters.prod.ssh.access: access is empty.',
    ]);
  });
});

describe('ssh.client', () => {
  test('leaves everything that is not given to the OpenSSH configuration', () => {
    const { members, ssh } = read('[m1, {name: m2, host: m2, port: 22}]', 'client: openssh');
    expect(members.map(({ inheritsPort }) => inheritsPort)).toEqual([true, undefined]);
    expect(ssh).toMatchObject({ client: 'openssh', user: null, keyPath: null, inheritsKnownHosts: true, jump: null });
  });

  test.each(['"a, ops@b:2"', '[a, "ops@b:2"]'])('accepts the chain %s only with openssh', (jump) => {
    expect(read('[m1]', `client: openssh, jump: ${jump}`).ssh.jump).toBe('a,ops@b:2');
    expect(listAdvice('[m1]', `user: ops, ${LOGIN}, jump: ${jump}`)).toEqual(['Set ssh.client: openssh.']);
  });

  test.each(['config: ssh_config', `user: ops, ${LOGIN}, proxyCommand: nc`])('names the setting for {%s}', (ssh) => {
    expect(listAdvice('[m1]', ssh)).toEqual([expect.stringContaining('ssh.client: openssh')]);
  });

  test('resolves ssh.config, and requires a file that not everyone can write', () => {
    const input = cluster('[m1]', 'client: openssh, config: ssh_config');
    const files = { '/etc/lockstep/ssh_config': { text: '' } };
    expect(requireConfig({ ...input, files }).clusters[0].ssh.configPath).toBe('/etc/lockstep/ssh_config');
    const writers = { '/etc/lockstep/ssh_config': { everybody: true } };
    expect(loadErrors({ ...input, files, writers })).toEqual([
      expect.stringContaining('can modify /etc/lockstep/ssh_config'),
    ]);
    expect(loadErrors(input)).toEqual(['4 clusters.prod.ssh.config: /etc/lockstep/ssh_config does not exist.']);
  });

  test.each([
    ['["-oProxyCommand=x"]', ''],
    ['[m1]', 'user: "-oProxyCommand=x"'],
    ['[m1]', 'jump: "-oProxyCommand=x"'],
    ['[m1]', 'jump: "a,$(id)@b"'],
    ['[m1]', 'jump: "a,,b"'],
  ])('rejects a name that ssh would interpret: %s %s', (members, ssh) => {
    expect(loadErrors(cluster(members, `client: openssh, ${ssh}`))).toHaveLength(1);
  });
});
