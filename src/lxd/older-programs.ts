/**
 * The member programs of earlier releases that this Lockstep can still send steps to. The arguments of every step that is
 * not listed must be the same as in the current program. A step that a program does not have counts as faulty.
 */
import type { OlderProgram } from '../domain/observation/observation.ts';

const OLDER_PROGRAMS: ReadonlyMap<string, OlderProgram> = new Map([
  [
    '35376978c3aab932ccaf37ccc80dc4f9ecfc1f68ebe2bfcbe1f63c5f84f1a3f6',
    // It takes a logind that does not answer for one without inhibitors.
    { release: '0.5.0', faultySteps: ['reboot', 'delete-pending-row'] },
  ],
  [
    '5580be4cf40c987d4acfb8adc684433f19963b2fff89321169655e59bc98dd8f',
    { release: '0.6.0', faultySteps: ['delete-pending-row'] },
  ],
]);

export function findOlderProgram(codeHash: string): OlderProgram | undefined {
  return OLDER_PROGRAMS.get(codeHash);
}
