/**
 * The member programs of earlier releases that this Lockstep can still send steps to. The arguments of every step that is
 * not listed must be the same as in the current program.
 */
import type { OlderProgram } from '../domain/observation/observation.ts';

const OLDER_PROGRAMS: ReadonlyMap<string, OlderProgram> = new Map([
  [
    '35376978c3aab932ccaf37ccc80dc4f9ecfc1f68ebe2bfcbe1f63c5f84f1a3f6',
    // It takes a logind that does not answer for one without inhibitors.
    { release: '0.5.0', faultySteps: ['reboot'] },
  ],
]);

export function findOlderProgram(codeHash: string): OlderProgram | undefined {
  return OLDER_PROGRAMS.get(codeHash);
}
