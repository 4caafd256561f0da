/** Recognizes the version of the member program whose probe can harm a member. */
import type { ProgramFacts } from '../../observation/observation.ts';

/** The code hash of the program of Lockstep 0.3.0, whose TLS test sends a daemon into an endless loop. */
const HARMFUL_PROGRAM = 'a205fcd61cac3ea0c80edcad14686dec8f4b25539755e12a64a451b13414d38b';

export function hasHarmfulProbe(program: ProgramFacts | undefined): boolean {
  return program?.code === HARMFUL_PROGRAM;
}
