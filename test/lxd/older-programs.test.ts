/** Lockstep sends the programs of earlier releases the same calls as its own. */
import { expect, test } from 'vitest';
import { findOlderProgram } from '../../src/lxd/older-programs.ts';
import { buildInstalledProgram, listProgramCommands } from '../../src/lxd/program.ts';
import { readCodeHash, readReleasedProgram } from '../support/member/previous-program.ts';

/** Returns the code that defines a command's arguments, without comments. */
function readDefinition(program: string, command: string): string | undefined {
  const definition = new RegExp(`^define_${command.replaceAll('-', '_')}\\(\\) \\{(?: .*\\}$|\\n[^]*?^\\})`, 'm');
  return definition.exec(program)?.[0].replaceAll(/^\s*#.*\n/gm, '');
}

test.for(['0.5.0', '0.6.0'])(
  'the program of %s defines every command that it may run as the current one does',
  (version) => {
    const previous = readReleasedProgram(version);
    const { release, faultySteps } = findOlderProgram(readCodeHash(previous));
    const current = buildInstalledProgram({ version: '1' });
    expect(release).toBe(version);
    expect(listProgramCommands()).toEqual(expect.arrayContaining([...faultySteps]));
    for (const command of listProgramCommands().filter((name) => !faultySteps.includes(name))) {
      expect(readDefinition(current, command), command).toBeDefined();
      expect(readDefinition(previous, command), command).toBe(readDefinition(current, command));
    }
  },
);
