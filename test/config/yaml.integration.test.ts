import { describe, expect, test } from 'vitest';
import { loadErrors, goodYaml, requireConfig } from './support.ts';

describe('invalid YAML', () => {
  test.each<[string, string, string]>([
    ['an empty file', '', '1 : The file is empty.'],
    ['a file with only comments', '# nothing\n', '1 : The file is empty.'],
    ['a list at the top', '- 1\n', '1 : The top level of the file must be a map.'],
    ['a string at the top', 'hello\n', '1 : The top level of the file must be a map.'],
    ['clusters without a value', 'clusters:\n', '1 : The required key clusters is missing.'],
    ['no cluster', 'clusters: {}\n', '1 clusters: No clusters are defined.'],
    ['clusters as a list', 'clusters:\n  - prod\n', '1 clusters: Expected a map, but found a list.'],
    [
      'a second document',
      `${goodYaml()}---\na: 1\n`,
      '17 : A second YAML document starts here, but only one is supported.',
    ],
    ['a tab as indentation', goodYaml({ 7: '\t\tuser: ubuntu' }), '7 : YAML does not allow tabs for indentation.'],
    ['a tag', goodYaml({ 7: '      user: !!str ubuntu' }), '7 : YAML tags are not supported (tag:yaml.org,2002:str).'],
  ])('reports %s at its line', (_name, yaml, expected) => {
    expect(loadErrors({ yaml })).toContain(expected);
  });

  test('reports several syntax errors at once', () => {
    const errors = loadErrors({ yaml: goodYaml({ 7: '      user: @ubuntu', 10: '      timeout: `10s' }) });
    expect(errors.map((error) => error.split(' ')[0])).toEqual(['7', '10']);
  });

  test('reports mistakes above a syntax error, and no spurious ones below it', () => {
    const errors = loadErrors({ yaml: goodYaml({ 7: '      usr: ubuntu', 12: '      operators: [console:alice' }) });
    expect(errors[0]).toBe('7 clusters.prod.ssh.usr: Unknown key "usr".');
    expect(errors.slice(1).every((error) => error.includes('Invalid YAML'))).toBe(true);
    expect(errors.length).toBeGreaterThan(1);
  });

  test('reports extremely deep nesting as an error instead of crashing', () => {
    expect(loadErrors({ yaml: '['.repeat(100_000) })).not.toEqual([]);
    expect(loadErrors({ yaml: '{a: '.repeat(20_000) })).not.toEqual([]);
  });
});

describe('anchors, aliases and merge keys', () => {
  const SHARED = 'x-ssh: &ssh {user: ops, key: ~/.ssh/lockstep, knownHosts: ~/.ssh/known_hosts, jump: bastion}\n';
  const withSsh = (ssh: string, shared = '') => ({
    yaml: `${SHARED}${shared}clusters:\n  prod:\n    members: [m1]\n    ssh: ${ssh}\n`,
  });

  test('share values between clusters', () => {
    const yaml = `${goodYaml({ 2: '  prod: &prod', 12: '      operators: &team [console:alice]' })}  lab: {<<: *prod, members: [l1], roles: {approvers: *team}}\n`;
    const [prod, lab] = requireConfig({ yaml }).clusters;
    expect(lab).toMatchObject({
      ssh: prod.ssh,
      members: [{ name: 'l1' }],
      roles: { operators: [], approvers: ['console:alice'] },
    });
  });

  test("prefer a map's own keys, and then the earlier merged map", () => {
    const input = withSsh(
      '{user: me, <<: [*more, *ssh], jump: null}',
      'x-more: &more {<<: *ssh, user: other, sudo: true}\n',
    );
    expect(requireConfig(input).clusters[0].ssh).toMatchObject({
      user: 'me',
      sudo: true,
      jump: null,
      keyPath: '/home/op/.ssh/lockstep',
    });
  });

  test('report an error in a shared value at its definition, with the path of its use', () => {
    expect(loadErrors(withSsh('{<<: [*ssh, *bad]}', 'x-bad: &bad {usr: x}\n'))).toEqual([
      '2 clusters.prod.ssh.usr: Unknown key "usr".',
    ]);
  });

  test('do not hide an empty key that restricts access', () => {
    expect(loadErrors(withSsh('{<<: [*ssh, *empty]}', 'x-empty: &empty {access: }\n'))).toEqual([
      '2 clusters.prod.ssh.access: access is empty.',
    ]);
  });

  test.each([
    ['{<<: *shh}', '5 : The alias "*shh" has no anchor above it.'],
    ['&self {<<: *self}', '5 : The alias "*self" is inside the value that it refers to.'],
    ['{<<: [*ssh, text]}', '5 clusters.prod.ssh: The merge key << requires a map or a list of maps.'],
  ])('report only the cause for %s', (ssh, error) => {
    expect(loadErrors(withSsh(ssh))).toEqual([error]);
  });

  test.each([
    ['lists', (index: number) => `[${Array(9).fill(`*a${index}`).join(', ')}]`, 30],
    ['merges', (index: number) => `{<<: [${Array(9).fill(`*a${index}`).join(', ')}]}`, 30],
    ['a long chain of merges', (index: number) => `{<<: *a${index}}`, 10_000],
  ])('refuse a bomb of %s', (_name, nest, depth) => {
    const levels = Array.from({ length: depth }, (_, index) => `x-${index + 1}: &a${index + 1} ${nest(index)}\n`);
    expect(loadErrors(withSsh(`*a${depth}`, `x-0: &a0 {sudo: true}\n${levels.join('')}`))).toEqual([
      expect.stringContaining('With its aliases expanded, the file is larger than 1 MiB.'),
    ]);
  });
});
