/** Lockstep sends the previous release's program the same calls as its own. */
import { expect, test } from 'vitest';
import { findOlderProgram } from '../../src/lxd/older-programs.ts';
import { buildInstalledProgram, listProgramCommands } from '../../src/lxd/program.ts';
import { PREVIOUS_CODE, PREVIOUS_PROGRAM, PREVIOUS_RELEASE } from '../support/member/previous-program.ts';

/** Returns the code that defines a command's arguments, without comments. */
function readDefinition(program: string, command: string): string | undefined {
  const definition = new RegExp(`^define_${command.replaceAll('-', '_')}\\(\\) \\{(?: .*\\}$|\\n[^]*?^\\})`, 'm');
  return definition.exec(program)?.[0].replaceAll(/^\s*#.*\n/gm, '');
}

test('the previous program is accepted, and defines every command that it may run as the current one does', () => {
  const { release, faultySteps } = findOlderProgram(PREVIOUS_CODE);
  const current = buildInstalledProgram({ version: '1' });
  expect(release).toBe(PREVIOUS_RELEASE);
  expect(listProgramCommands()).toEqual(expect.arrayContaining([...faultySteps]));
  for (const command of listProgramCommands().filter((name) => !faultySteps.includes(name))) {
    expect(readDefinition(current, command), command).toBeDefined();
    expect(readDefinition(PREVIOUS_PROGRAM, command), command).toBe(readDefinition(current, command));
  }
});
