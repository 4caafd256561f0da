import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import { tokenize } from '../../../src/app/parser/tokenize.ts';
import { ALL_COMMANDS, parseServiceRequest, SERVICE_COMMANDS } from '../../../src/cli/help/service-syntax.ts';

const parse = (name: string, ...args: string[]) =>
  parseServiceRequest(
    SERVICE_COMMANDS.find((command) => command.name === name),
    args,
  );

test('every chat command has a shell command, and no two share a name', () => {
  const names = ALL_COMMANDS.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(COMMANDS.map(({ name }) => name).filter((name) => !names.includes(name))).toEqual([
    'restore',
    'version',
    'help',
  ]);
  expect(SERVICE_COMMANDS.find(({ definition }) => definition.name === 'restore')?.name).toBe('restore-member');
});

describe('the arguments of a shell command', () => {
  test('become a chat command without the options of the shell', () => {
    expect(
      parse('reboot', '--as', 'ada', 'prod', 'm1', '--at', 'tue 02:00', '--wait', '--needed', '--data=d').value,
    ).toEqual({
      line: 'reboot prod m1 --needed --at "tue 02:00"',
      as: 'ada',
      config: undefined,
      data: 'd',
      followsRun: true,
    });
  });

  test.each(['a b', `it's "late" now`, '--dry-run', '"', 'a="b', '“curly” quotes', 'x" --break-glass "y'])(
    'keep %j as one value',
    (reason) => {
      const { line } = parse('restart', 'prod', `--reason=${reason}`).value;
      expect(tokenize(line).value.map(({ text }) => text)).toEqual(['restart', 'prod', '--reason', reason]);
    },
  );

  test.each([
    ['an empty member, which would mean all members', ['prod', '']],
    ['an empty time, which would mean now', ['prod', '--at=']],
    ['a value that cannot be quoted', ['prod', `--reason=a" "b' 'c" -x' -y`]],
    ['an unknown option', ['prod', '--neded']],
    ['an invalid name', ['prod', '--as', 'a b']],
  ])('are refused with %s', (_what, args) => {
    expect(parse('reboot', ...args).ok).toBe(false);
  });
});
