/** What findings and setup messages both say about `lockstep-member`. */
import type { Packaging } from '../domain/observation/packaging.ts';
import { listTruncated } from './grammar.ts';

export const PROGRAM_PATH = '/usr/local/bin/lockstep-member';

/** Says what the program of Lockstep 0.3.0 on these members does to the daemons that it connects to. */
export function formatProbeHarm(members: readonly string[], { product }: Packaging): string {
  return `The probe of Lockstep 0.3.0 on ${listTruncated(members)} can make ${product} on any member use a whole CPU core until it is restarted.`;
}
