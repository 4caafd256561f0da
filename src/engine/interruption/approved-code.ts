/** An approval covers the code that runs on the members, so a run can continue only if this Lockstep can send that code. */
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { Run } from '../../domain/run/run.ts';
import { parseCall } from '../../lxd/call.ts';
import { getPlannedCode } from '../../lxd/compile.ts';
import { findOlderProgram } from '../../lxd/older-programs.ts';
import type { AdmissionDenial } from '../outcome.ts';
import type { RunContext } from '../run-context.ts';

/** Returns null if the run's steps can be sent as they were approved. Contacts no member. */
export function checkApprovedCode(context: RunContext, run: Run): AdmissionDenial | null {
  const blocker = findBlocker(context, run);
  return blocker === null ? null : { kind: 'denied', why: [blocker], remedy: 'new-plan' };
}

function findBlocker({ deps, cluster }: RunContext, { plan, compiled, codeVersion: by }: Run): RunEvent | null {
  const { access } = cluster.ssh;
  const calls = compiled.map(({ text }) => parseCall(text));
  // With shell access, Lockstep sends its own code.
  const older = (plan.olderPrograms ?? []).filter(({ code }) => access !== 'shell' && findOlderProgram(code));
  const hasOtherCode = compiled.some(({ member }, index) => {
    const call = calls[index];
    return call != null && call.args['code'] !== getPlannedCode({ olderPrograms: older }, member);
  });
  if (hasOtherCode) return { code: 'other-code', by, now: deps.codeVersion };
  // A script of Lockstep 0.1 contains its own code, but only a shell can run it.
  return calls.includes(null) && access !== 'shell' ? { code: 'needs-shell', by, access } : null;
}
