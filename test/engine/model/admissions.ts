/**
 * Invariant: a mutating step is sent only if the admission check has passed since the lease was last acquired. The
 * check is restated here from the events alone. It requires a probe and valid approvals, and for a new lease also an
 * open maintenance window and a new approval.
 */
import type { Run } from '../../../src/domain/run/run.ts';
import { STEP_TABLE } from '../../../src/domain/plan/step-table.ts';
import type { Event } from './events.ts';

interface Approval {
  readonly by: string;
  readonly isBreakGlass: boolean;
}

interface AdmissionState {
  /** Why the run may not send a step at this point, or null after an admission. */
  blocked: string | null;
  isLeaseNew: boolean;
  isProbed: boolean;
  /** Approvals given since the last admission or database restore. */
  fresh: Approval[];
  readonly renewals: Approval[];
}

interface Rules {
  readonly required: number;
  readonly approvers: readonly string[];
  readonly breakGlass: readonly string[];
}

export function checkAdmissions(events: readonly Event[], rules: Rules): readonly string[] {
  const admissionsByRun = new Map<string, AdmissionState>();
  const problems: string[] = [];
  let config = { approvers: rules.approvers, isWindowOpen: true };

  function checkAdmission(run: Run, from: string | null, admission: AdmissionState): readonly string[] {
    const original = run.approvals.map(({ by, reason }) => ({ by, isBreakGlass: reason !== null }));
    // No new approval is needed if the process crashed while recording the outcome, because no step is left to send.
    const needsNew = admission.isLeaseNew && !(from === 'running' && run.steps.every(({ state }) => state === 'done'));
    const approvals = needsNew && from !== 'approved' ? admission.fresh : [...original, ...admission.renewals];
    const isBreakGlass = approvals.some(
      ({ by, isBreakGlass: usedBreakGlass }) => usedBreakGlass && rules.breakGlass.includes(by),
    );
    const validApprovers = new Set(
      approvals.map(({ by }) => by).filter((by) => config.approvers.includes(by) && by !== run.requestedBy),
    );
    return [
      ...(admission.isProbed ? [] : ['without a probe']),
      ...(isBreakGlass || validApprovers.size >= rules.required ? [] : [`with ${validApprovers.size} valid approvals`]),
      ...(!needsNew || isBreakGlass || config.isWindowOpen ? [] : ['outside the window']),
    ].map((problem) => `${run.id} went from ${from} to running ${problem}`);
  }

  for (const event of events) {
    const admission = 'run' in event ? admissionsByRun.get(event.run) : undefined;
    if (event.kind === 'config') config = event;
    if (event.kind === 'probe' && event.by === 'engine')
      for (const one of admissionsByRun.values()) one.isProbed = true;
    if (event.kind === 'process')
      for (const one of admissionsByRun.values()) Object.assign(one, { blocked: 'a restart', isProbed: false });
    if (event.kind === 'restored')
      for (const one of admissionsByRun.values()) Object.assign(one, { isLeaseNew: true, fresh: [] });
    if (event.kind === 'state' && event.from === null) {
      admissionsByRun.set(event.run, {
        blocked: 'the draft',
        isLeaseNew: true,
        isProbed: false,
        fresh: [],
        renewals: [],
      });
    }
    if (admission === undefined) continue;
    if (event.kind === 'acquired')
      Object.assign(admission, { blocked: 'the lease was acquired', isLeaseNew: true, isProbed: false });
    if (event.kind === 'reapproved') for (const list of [admission.fresh, admission.renewals]) list.push(event);
    if (event.kind === 'state' && event.to !== 'running')
      Object.assign(admission, { blocked: `it became ${event.to}`, isProbed: false });
    if (event.kind === 'state' && event.to === 'running') {
      problems.push(...checkAdmission(event.after, event.from, admission));
      Object.assign(admission, { blocked: null, isLeaseNew: false, fresh: [] });
    }
    if (event.kind === 'exec' && admission.blocked !== null && isMutating(event.step)) {
      problems.push(`${event.run}: ${event.step} was sent without an admission since ${admission.blocked}`);
    }
  }
  return problems;
}

/**
 * Returns true for a step that needs an admission. Read-only steps and the removal of the run's own patch file are
 * always allowed.
 */
function isMutating(step: string): boolean {
  const [kind] = step.split('@');
  return kind !== 'remove-patch' && STEP_TABLE[kind].effect !== 'read';
}
