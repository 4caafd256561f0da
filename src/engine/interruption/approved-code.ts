/** An approval covers the code that runs on the members, so a run can continue only if this Lockstep can send that code. */
import type { Run } from '../../domain/run/run.ts';
import { parseCall } from '../../lxd/call.ts';
import { getCodeHash } from '../../lxd/program.ts';
import type { AdmissionDenial } from '../outcome.ts';
import type { RunContext } from '../run-context.ts';

/** Returns null if the run's steps can be sent as they were approved. Contacts no member. */
export function checkApprovedCode({ deps }: RunContext, { compiled, codeVersion }: Run): AdmissionDenial | null {
  if (compiled.every(({ text }) => parseCall(text)?.args['code'] === getCodeHash())) return null;
  return { kind: 'denied', why: [{ code: 'other-code', by: codeVersion, now: deps.codeVersion }], remedy: 'new-plan' };
}
