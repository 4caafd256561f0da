/** Member parameters and synonyms, tested with commands of their own. */
import { describe, expect, test } from 'vitest';
import { complete } from '../../src/adapters/console/complete.ts';
import { argument, defineCommand, option, requiredArgument } from '../../src/app/parser/command-definition.ts';
import { parseFields } from '../../src/app/parser/parse-fields.ts';
import { parseLine } from '../../src/app/parser/parse.ts';
import { unprefixedCommand } from '../../src/domain/common/rich-text.ts';

const shared = { summary: '', examples: [], handle: () => Promise.resolve() };
const cluster = requiredArgument({ kind: 'cluster' }, '');
const commands = [
  defineCommand({
    ...shared,
    name: 'logs',
    role: 'operate',
    params: { cluster, member: requiredArgument({ kind: 'member' }, '') },
    isReadOnly: () => true,
    synonyms: ['journal', 'snap logs lxd'],
  }),
  defineCommand({
    ...shared,
    name: 'restart',
    role: 'operate',
    params: {
      cluster,
      members: argument({ kind: 'members' }, ''),
      reason: option({ kind: 'text', placeholder: '' }, ''),
    },
    synonyms: ['reload'],
  }),
];
const members: Record<string, readonly string[]> = { prod: ['m1', 'm2', 'm3'], lab: ['m1', 'n2'] };
const clusters = Object.keys(members);
const hints = { listMembers: (name: string) => members[name] ?? [] };

describe('a member argument', () => {
  test.each([
    ['logs m2', { cluster: 'prod', member: 'm2' }],
    ['logs lab m1', { cluster: 'lab', member: 'm1' }],
    ['logs M1 on lab?', { cluster: 'lab', member: 'm1' }],
    ['logs prod/m1', { cluster: 'prod', member: 'm1' }],
    ['snap logs lxd n2', { cluster: 'lab', member: 'n2' }],
    ['restart prod', { cluster: 'prod', members: null }],
    ['restart prod m1 m2', { cluster: 'prod', members: ['m1', 'm2'] }],
    ['restart prod m1, m2', { cluster: 'prod', members: ['m1', 'm2'] }],
    ['restart prod: m2', { cluster: 'prod', members: ['m2'] }],
    ['restart prod --members m2', { cluster: 'prod', members: ['m2'] }],
    ['logs prod m2,', { cluster: 'prod', member: 'm2' }],
    ['restart lxd on m1,m2 and m2', { cluster: 'prod', members: ['m1', 'm2'] }],
  ])('%j is accepted', (line, values) => {
    expect(parseLine(line, commands, clusters, hints)).toMatchObject({ ok: true, value: { values } });
  });

  test.each([
    ['logs m1', 'logs prod m1'],
    ['logs m2 m3', 'logs prod m2'],
    ['logs lab m2', 'status lab'],
    ['logs prdo m2', 'status prod'],
    ['restart m2 n2', 'status prod'],
    ['restart prod m9', 'status prod'],
    ['reload m2 --reason "it hangs"', 'restart prod m2 --reason "it hangs"'],
  ])('%j is refused with %j', (line, next) => {
    expect(parseLine(line, commands, clusters, hints)).toMatchObject({ error: { next: unprefixedCommand(next) } });
  });

  test.each([',', ',,', 'm1,', ',m2', 'm1,,m2', 'm1 ,m2', '/', ':', '""', '" "', '"m1 "', '", "', ', --reason x'])(
    'restart prod %s is refused, and no restart is suggested',
    (list) => {
      expect(parseLine(`restart prod ${list}`, commands, clusters, hints)).toMatchObject({
        error: { code: 'empty', next: unprefixedCommand('help restart') },
      });
    },
  );

  test.each([
    'restart prod/',
    'restart prod,',
    'restart prod --members',
    'restart prod --members=',
    'restart prod --members --reason x',
    'reload prod ,',
  ])('%j does not select all members', (line) => {
    expect(parseLine(line, commands, clusters, hints).ok).toBe(false);
  });

  test.each([',', 'm1,', ',m2', 'm1, ,m2', 'and'])('%j is refused as a field', (list) => {
    expect(parseFields('restart', { cluster: 'prod', members: list }, commands, clusters, hints).ok).toBe(false);
  });

  test('is accepted as a field, without its cluster', () => {
    expect(parseFields('restart', { members: 'm2, m3' }, commands, clusters, hints)).toMatchObject({
      value: { values: { cluster: 'prod', members: ['m2', 'm3'] } },
    });
  });

  test.each([
    ['logs m', ['m1 ', 'm2 ', 'm3 ']],
    ['logs lab ', ['m1 ', 'n2 ']],
    ['logs m2 ', []],
    ['restart prod m1 ', ['m2 ', 'm3 ']],
  ])('is completed after %j', (line, expected) => {
    expect(complete(line, { commands, clusters, members })[0]).toEqual(expected);
  });
});
