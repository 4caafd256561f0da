import { expect, test } from 'vitest';
import { type InstanceContents, judgeContents, judgeInstances, type Power } from './users-judge.ts';

test.each<[string, Power[], string[], string[], string[]]>([
  ['runs as it should', ['running'], ['m1'], ['m1'], []],
  ['may be stopped after a failed request', ['running', 'stopped'], ['m1'], [], []],
  ['is deleted', ['absent'], [], [], []],
  ['has lost its record', ['stopped'], [], [], ['lost']],
  ['was left stopped', ['running'], ['m1'], [], ['wrong-state']],
  ['was started after its stop', ['stopped'], ['m1'], ['m1'], ['wrong-state']],
  ['is back after its deletion', ['absent'], ['m1'], [], ['wrong-state']],
  ['runs on another member than recorded', ['running'], ['m1'], ['m2'], ['runs-without-record']],
  ['runs on two members', ['running'], ['m1'], ['m1', 'm2'], ['runs-twice', 'runs-without-record']],
])('an instance that %s', (_, allowed, recordedOn, runningOn, kinds) => {
  const records = recordedOn.map((member) => ({ name: 'web', member }));
  const processes = runningOn.map((member) => ({ name: 'web', member, pid: 100 }));
  expect(judgeInstances(new Map([['web', allowed]]), records, processes).map(({ kind }) => kind)).toEqual(kinds);
});

test('a record that no user has made is reported', () => {
  const violations = judgeInstances(new Map(), [{ name: 'lxd-move-of-1', member: 'm1' }], []);
  expect(violations).toMatchObject([{ kind: 'wrong-state', instance: 'lxd-move-of-1' }]);
});

test.each<[string, Partial<InstanceContents>, string[]]>([
  ['is as its user left it', {}, []],
  ['has lost its description', { description: '' }, ['changed']],
  ['has lost a setting', { config: {} }, ['changed']],
  ['has a further setting', { config: { 'user.owner': 'ada', 'cluster.evacuate': 'stop' } }, ['changed']],
  ['has lost its file', { hasData: false }, ['lost']],
])('the contents of an instance that %s', (_, difference, kinds) => {
  const contents = { config: { 'user.owner': 'ada' }, hasData: true };
  const expectations = new Map([['web', { ...contents, descriptions: ['Shop'] }]]);
  const found = { name: 'web', description: 'Shop', ...contents, ...difference };
  expect(judgeContents(expectations, [found]).map(({ kind }) => kind)).toEqual(kinds);
});
