/** The structure of the member program: its includes, its names, and the declarations that Lockstep relies on. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { STEP_TABLE } from '../../src/domain/plan/step-table.ts';
import { buildCall, formatCall, parseCall } from '../../src/lxd/call.ts';
import { buildCallScript, buildInstalledProgram, listProgramCommands } from '../../src/lxd/program.ts';

const PROGRAM = buildInstalledProgram({ version: '1.2.3' });
const listDefinitions = (script: string) =>
  [...script.matchAll(/^(?:([a-z_0-9]+)\(\)|([A-Z_]+)=)/gm)].map(([, name, constant]) => name ?? constant);

function readDeclaration(command: string) {
  const pattern = new RegExp(`^define_${command.replaceAll('-', '_')}\\(\\) \\{\\n +describe (\\S+) (\\S+)$`, 'm');
  const [, group, effect] = pattern.exec(PROGRAM);
  return { group, effect };
}

test('defines every function and constant once', () => {
  const names = listDefinitions(PROGRAM).filter((name) => !['PATH', 'LC_ALL'].includes(name));
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test.each(listProgramCommands())('the script for %s is valid and includes everything that it uses', (command) => {
  const script = buildCallScript(buildCall(command));
  expect(spawnSync('sh', ['-n'], { input: script, encoding: 'utf8' })).toMatchObject({ status: 0, stderr: '' });
  const words = new Set(script.match(/[\w-]+/g));
  const defined = new Set(listDefinitions(script));
  const missing = listDefinitions(PROGRAM).filter((name) => words.has(name) && !defined.has(name));
  expect(missing.filter((name) => name !== 'LOCKSTEP_ROOT')).toEqual([]);
});

test.each(Object.entries(STEP_TABLE))('%s declares the group and effect that the planner assumes', (kind, type) => {
  const change = type.bypassesLock ? 'unlocked-change' : 'change';
  expect(readDeclaration(kind)).toEqual({
    group: STEP_TABLE[kind].group,
    effect: type.effect === 'read' ? 'read' : change,
  });
});

test('a read-only member allows no change', () => {
  const allowed = listProgramCommands().filter((command) => readDeclaration(command).group === 'none');
  expect(allowed.filter((command) => readDeclaration(command).effect !== 'read')).toEqual([]);
});

test('a call survives formatting, and text that needs quoting cannot become one', () => {
  const call = buildCall('write-patch', { rows: [1, 2], none: [], absent: undefined, target: 387 });
  expect(formatCall(call)).toBe('lockstep-member write-patch rows=1,2 target=387');
  expect(parseCall(formatCall(call))).toEqual(call);
  for (const value of ['', 'a b', 'a\n', "'", '$x', '*', '~'])
    expect(() => buildCall('start', { value }), value).toThrow(/invalid/);
  for (const text of ['sh -c id', 'lockstep-member start a=1 a=2', 'lockstep-member start a', 'lockstep-member'])
    expect(parseCall(text), text).toBeNull();
});
