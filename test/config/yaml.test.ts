import { describe, expect, test } from 'vitest';
import { loadErrors, goodYaml } from './support.ts';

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

  test('reports both an anchor and its alias, without follow-on errors', () => {
    const yaml = goodYaml({ 7: '      user: &u ubuntu', 10: '      jump: *u' });
    expect(loadErrors({ yaml })).toEqual([
      '7 : YAML anchors are not supported (&u).',
      '10 : YAML aliases are not supported (*u).',
    ]);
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
