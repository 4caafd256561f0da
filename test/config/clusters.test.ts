import { describe, expect, test } from 'vitest';
import { loadErrors, goodYaml, load, PRIVATE_KEY, requireConfig } from './support.ts';

/** Returns the errors that result from replacing the given lines of the valid file. */
function errorsWithLines(lines: Readonly<Record<number, string>>): readonly string[] {
  return loadErrors({ yaml: goodYaml(lines) });
}

describe('clusters.yaml', () => {
  test('loads a valid file and applies defaults for omitted keys', () => {
    const [cluster] = requireConfig({ yaml: goodYaml({ 10: '', 14: '', 15: '', 16: '' }) }).clusters;
    expect(cluster).toMatchObject({
      description: null,
      channels: { slack: null, discord: null },
      roles: { operators: ['console:alice'], approvers: ['console:bob'] },
      approvals: { required: 1, allowRequester: false, expiresMs: 900_000, console: true, breakGlass: [] },
      changeWindow: null,
      backups: { keep: 5, olderThanMs: 2_592_000_000 },
      watchEveryMs: null,
    });
    expect(cluster?.ssh).toMatchObject({ sudo: false, jump: null, timeoutMs: 10_000, agent: false });
  });

  test('allows guests only if guests is set', () => {
    expect(requireConfig({ yaml: goodYaml({ 16: '    guests: true' }) }).clusters[0]?.guests).toBe(true);
    expect(requireConfig({ yaml: goodYaml() }).clusters[0]?.guests).toBeUndefined();
  });

  test('accepts in notify only users and groups that a chat can mention', () => {
    const yaml = goodYaml({ 16: '    notify: [slack:group:S01ONCALL, "discord:role:42"]' });
    expect(requireConfig({ yaml }).clusters[0]?.notify).toEqual(['slack:group:S01ONCALL', 'discord:role:42']);
    expect(errorsWithLines({ 16: '    notify: ["*", console:bob]' })).toEqual([
      `16 clusters.prod.notify[0]: "*" cannot be mentioned in chat.`,
      `16 clusters.prod.notify[1]: "console:bob" cannot be mentioned in chat.`,
    ]);
  });

  test('lets everyone view and no one make changes if roles is omitted', () => {
    const [cluster] = requireConfig({ yaml: goodYaml({ 11: '', 12: '', 13: '' }) }).clusters;
    expect(cluster?.roles).toEqual({ operators: [], approvers: [] });
  });

  test('reports five separate mistakes, each at its line', () => {
    const errors = errorsWithLines({
      4: '      - {name: m1, host: 10.0.0.1, prot: 22}',
      7: '      user: [ubuntu]',
      10: '      timeout: 10',
      12: '      operators: [alice]',
      15: '      required: 0',
    });
    expect(errors).toEqual([
      '4 clusters.prod.members[0].prot: Unknown key "prot".',
      '7 clusters.prod.ssh.user: Expected a string, but found a list.',
      '10 clusters.prod.ssh.timeout: "10" has no unit: use 10s, 10m, 10h or 10d.',
      '12 clusters.prod.roles.operators[0]: "alice" is not a valid user, group or role.',
      '15 clusters.prod.approvals.required: Expected an integer from 1 to 10, but found 0.',
    ]);
  });

  test('suggests the closest key for an unknown key', () => {
    const result = load({ yaml: goodYaml({ 9: '      knownhost: ~/.ssh/known_hosts' }) });
    expect(result.ok ? [] : result.error.map(({ line, next }) => [line, next])).toEqual([
      [6, expect.stringContaining('Add knownHosts:')],
      [9, 'Did you mean knownHosts?'],
    ]);
  });

  test.each<[string, Record<number, string>, string]>([
    ['a missing section', { 3: '', 4: '', 5: '' }, '2 clusters.prod: The required key members is missing.'],
    ['an empty value', { 7: '      user:' }, '6 clusters.prod.ssh: The required key user is missing.'],
    ['a string instead of a map', { 16: '    watch: 60s' }, '16 clusters.prod.watch: Expected a map, but found "60s".'],
    [
      'a string instead of a list',
      { 12: '      operators: console:alice' },
      '12 clusters.prod.roles.operators: Expected a list, but found "console:alice".',
    ],
    ['an empty item', { 5: '      -' }, '3 clusters.prod.members[1]: This list item is empty.'],
    ['a duplicate key', { 8: '      user: root' }, '8 clusters.prod.ssh.user: This is already defined on line 7.'],
    [
      'a duration without a unit',
      { 16: '    watch: {every: 60}' },
      '16 clusters.prod.watch.every: "60" has no unit: use 60s, 60m, 60h or 60d.',
    ],
    [
      'a duration that is too short',
      { 16: '    watch: {every: 1s}' },
      '16 clusters.prod.watch.every: 1s is not between 10s and 1d.',
    ],
    [
      'an invalid boolean',
      { 10: '      sudo: perhaps' },
      '10 clusters.prod.ssh.sudo: Expected a boolean, but found "perhaps".',
    ],
    [
      'a port out of range',
      { 4: '      - {name: m1, host: a, port: 65536}' },
      '4 clusters.prod.members[0].port: Expected an integer from 1 to 65535, but found 65536.',
    ],
    [
      'a port in the host',
      { 4: '      - {name: m1, host: "10.0.0.1:22"}' },
      '4 clusters.prod.members[0].host: "10.0.0.1:22" is not a valid host.',
    ],
    [
      'a user in the host',
      { 4: '      - {name: m1, host: root@a}' },
      '4 clusters.prod.members[0].host: "root@a" is not a valid host.',
    ],
    [
      'a host that looks like an SSH option',
      { 4: '      - {name: m1, host: -oProxyCommand=x}' },
      '4 clusters.prod.members[0].host: "-oProxyCommand=x" is not a valid host.',
    ],
    [
      'a member name that LXD reserves',
      { 4: '      - {name: none, host: a}' },
      '4 clusters.prod.members[0].name: "none" is not a valid member name.',
    ],
    [
      'a duplicate member',
      { 5: '      - {name: m1, host: 10.0.0.2}' },
      '5 clusters.prod.members[1]: The name m1 is already used on line 4.',
    ],
    [
      'a duplicate address',
      { 5: '      - {name: m2, host: 10.0.0.1}' },
      '5 clusters.prod.members[1]: The host 10.0.0.1 with port 22 is already used on line 4.',
    ],
    ['missing SSH credentials', { 8: '' }, '6 clusters.prod.ssh: No SSH key or agent is configured.'],
    [
      'an unreachable SSH agent',
      { 8: '      agent: true' },
      '8 clusters.prod.ssh.agent: Cannot connect to ssh-agent: SSH_AUTH_SOCK is not set.',
    ],
    [
      'a path in the home directory of another user',
      { 8: '      key: ~bob/key' },
      `8 clusters.prod.ssh.key: The path "~bob/key" refers to another user's home directory.`,
    ],
    ['a bad jump host', { 10: '      jump: "a b"' }, '10 clusters.prod.ssh.jump: "a b" is not a valid jump host.'],
    [
      'more approvals than approvers',
      { 15: '      required: 2' },
      '15 clusters.prod.approvals.required: 2 approvals are required, but only 1 approver is configured.',
    ],
    [
      'more approvals for an operation than approvers',
      { 15: '      operations: { reboot: { required: 2 } }' },
      '15 clusters.prod.approvals.operations.reboot.required: 2 approvals are required, but only 1 approver is configured.',
    ],
    [
      'a bad break-glass principal',
      { 15: '      breakGlass: [bob]' },
      '15 clusters.prod.approvals.breakGlass[0]: "bob" is not a valid user, group or role.',
    ],
    [
      'a bad day',
      { 16: '    changeWindow: {days: [someday], from: "01:00", to: "02:00"}' },
      '16 clusters.prod.changeWindow.days[0]: "someday" is not a valid day of the week.',
    ],
    [
      'a bad time of day',
      { 16: '    changeWindow: {from: "25:00", to: "02:00"}' },
      '16 clusters.prod.changeWindow.from: "25:00" is not a valid time of day.',
    ],
    [
      'a bad time zone',
      { 16: '    changeWindow: {from: "01:00", to: "02:00", timezone: Mars/Base}' },
      '16 clusters.prod.changeWindow.timezone: "Mars/Base" is not a valid time zone.',
    ],
    [
      'a backup count of zero',
      { 16: '    backups: {keep: 0}' },
      '16 clusters.prod.backups.keep: Expected an integer from 1 to 1000, but found 0.',
    ],
    [
      'a backup retention period that is too short',
      { 16: '    backups: {keep: 5, olderThan: 10s}' },
      '16 clusters.prod.backups.olderThan: 10s is not between 1d and 3650d.',
    ],
    [
      'a misspelled backup setting',
      { 16: '    backups: {olderThen: 30d}' },
      '16 clusters.prod.backups.olderThen: Unknown key "olderThen".',
    ],
    [
      'a channel name instead of an id',
      { 16: '    channels: {slack: "#ops"}' },
      '16 clusters.prod.channels.slack: "#ops" is not a valid Slack channel ID.',
    ],
    ['a cluster name with a slash', { 2: '  a/b:' }, '2 clusters.a/b: "a/b" is not a valid cluster name.'],
    ['a second top-level key', { 1: 'cluster: {}\nclusters:' }, '1 cluster: Unknown key "cluster".'],
    [
      'control characters',
      { 7: '      user: "a\\u001bb"' },
      '7 clusters.prod.ssh.user: This value is empty or contains control characters.',
    ],
  ])('reports %s at its line', (_name, lines, expected) => {
    expect(errorsWithLines(lines)).toContain(expected);
  });

  test('reports a duplicate cluster with both line numbers', () => {
    expect(loadErrors({ yaml: `${goodYaml()}  prod: {}\n` })).toEqual([
      '17 clusters.prod: This is already defined on line 2.',
    ]);
  });

  test('accepts a number, a name, an IPv4 address or an IPv6 address as a host', () => {
    const hosts = ['10', '10.5', 'node-1.example.net', '10.0.0.1', '"::1"', '"[fd00::2]"', 'fe80::1%eth0'];
    const expected = ['10', '10.5', 'node-1.example.net', '10.0.0.1', '::1', 'fd00::2', 'fe80::1%eth0'];
    const items = hosts.map((host, index) => `      - {name: n${index}, host: ${host}}`).join('\n');
    const [cluster] = requireConfig({ yaml: goodYaml({ 4: items, 5: '' }) }).clusters;
    expect(cluster?.members.map((member) => member.host)).toEqual(expected);
  });

  test('keeps every digit of a numeric id', () => {
    const yaml = goodYaml({ 16: '    channels: {discord: 112233445566778899}' });
    expect(requireConfig({ yaml }).clusters[0]?.channels.discord).toBe('112233445566778899');
  });

  test('resolves relative paths against the directory of the file', () => {
    const files = { '/etc/lockstep/keys/k': { text: PRIVATE_KEY }, '/etc/known': { text: '' } };
    const yaml = goodYaml({ 8: '      key: keys/k', 9: '      knownHosts: ../known' });
    const ssh = requireConfig({ yaml, files }).clusters[0]?.ssh;
    expect(ssh).toMatchObject({ keyPath: '/etc/lockstep/keys/k', knownHostsPath: '/etc/known' });
  });

  test('accepts a reachable SSH agent instead of a key', () => {
    const config = requireConfig({ yaml: goodYaml({ 8: '      agent: true' }), env: { SSH_AUTH_SOCK: '/run/agent' } });
    expect(config.clusters[0]?.ssh).toMatchObject({ agent: true, keyPath: null });
    expect(config.agentSocket).toBe('/run/agent');
  });

  test('warns if everyone is an operator', () => {
    const config = requireConfig({ yaml: goodYaml({ 12: '      operators: ["*"]' }) });
    expect(config.warnings.map(({ line, where }) => [line, where])).toEqual([[12, 'clusters.prod.roles.operators']]);
  });

  test('links the accounts of one person under people', () => {
    const yaml = `people:\n  alice: [slack:U01ALICE, discord:77, console:alice]\n${goodYaml()}`;
    expect(requireConfig({ yaml }).clusters[0]?.people).toEqual([['slack:U01ALICE', 'discord:77', 'console:alice']]);
  });

  test('ignores spaces around the colon of an account under people, as it does in roles', () => {
    const yaml = `people:\n  alice: ["slack: U01ALICE", console :alice]\n${goodYaml()}`;
    expect(requireConfig({ yaml }).clusters[0]?.people).toEqual([['slack:U01ALICE', 'console:alice']]);
    expect(loadErrors({ yaml: `people: {all: ["discord: role: 42"]}\n${goodYaml()}` })).toEqual([
      '1 people.all[0]: "discord: role: 42" does not identify a single user.',
    ]);
  });

  test('keeps reporting other errors after an invalid value', () => {
    const yaml = goodYaml({
      5: '      - {name: m1, host: 10.0.0.2}',
      10: '      timeout: soon',
      15: '      required: 2',
      16: '    channels: {slack: C0123456789}',
    });
    const writers = { '/home/op/.ssh/known_hosts': { everybody: true } };
    expect(load({ yaml, writers }).error.map(({ file, where }) => where || file)).toEqual([
      '/home/op/.ssh/known_hosts',
      'clusters.prod.members[1]',
      'clusters.prod.ssh.timeout',
      'clusters.prod.approvals.required',
      'clusters.prod.channels',
    ]);
  });

  test.each(['__proto__', 'constructor'])('treats %s like any other unknown key', (key) => {
    expect(loadErrors({ yaml: goodYaml({ 16: `    ${key}: {guests: true}` }) })).toEqual([
      `16 clusters.prod.${key}: Unknown key "${key}".`,
    ]);
  });

  test('refuses a group under people, and an account that is linked to two people', () => {
    const yaml = `people:\n  alice: [slack:U01ALICE, discord:role:42]\n  bob: [slack:U01ALICE]\n${goodYaml()}`;
    expect(loadErrors({ yaml })).toEqual([
      '2 people.alice[1]: "discord:role:42" does not identify a single user.',
      '3 people.bob: slack:U01ALICE is listed for both "alice" and "bob".',
    ]);
  });

  test('keeps records forever unless a retention period is set', () => {
    expect(requireConfig({ yaml: goodYaml() }).keep).toEqual({ runsMs: null, exportsMs: null });
    const keep = (value: string) => ({ yaml: `keep: ${value}\n${goodYaml()}` });
    expect(requireConfig(keep('{runs: 400d, exports: 90d}')).keep).toEqual({
      runsMs: 400 * 86_400_000,
      exportsMs: 90 * 86_400_000,
    });
    expect(requireConfig(keep('{exports: 2w}')).keep).toMatchObject({ runsMs: null, exportsMs: 1_209_600_000 });
    expect(loadErrors(keep('{runs: 7d, exports: 90}'))).toEqual([
      expect.stringMatching(/^1 keep\.runs: .*7d/),
      expect.stringMatching(/^1 keep\.exports: .*90/),
    ]);
  });

  test('reads approval rules per operation, and rejects an unknown operation or a rule without approval', () => {
    const withRules = (rules: string) => ({ yaml: goodYaml({ 15: `      operations: ${rules}` }) });
    expect(requireConfig(withRules('{ restart: { allowRequester: true } }')).clusters[0]?.approvals).toMatchObject({
      allowRequester: false,
      operations: { restart: { allowRequester: true } },
    });
    expect(loadErrors(withRules('{ restrat: { required: 1 } }'))).toEqual([expect.stringContaining('restrat')]);
    expect(loadErrors(withRules('{ restart: { required: 0 } }'))).toEqual([
      expect.stringContaining('restart.required'),
    ]);
  });

  test('accepts two required approvals if the approvers include a group', () => {
    const yaml = goodYaml({ 13: '      approvers: [slack:group:S01ONCALL]', 15: '      required: 2' });
    expect(requireConfig({ yaml }).clusters[0]?.approvals.required).toBe(2);
  });
});
