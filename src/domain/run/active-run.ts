/** What the advice needs to know about a cluster's open run. */
import type { ActiveRun } from '../plan/actions.ts';
import { isDowngrade } from '../plan/plan.ts';
import type { Run } from './run.ts';
import { listInterruptedMembers } from './steps.ts';

export function toActiveRun(run: Run): ActiveRun {
  const { id, strategy, state, plan, explanation } = run;
  const codes = state === 'paused' ? (explanation ?? []).map(({ code }) => code) : [];
  const needs = codes.includes('abort-and-plan') ? 'new-plan' : codes.includes('approve-again') ? 'approval' : null;
  return {
    id,
    strategy,
    isPaused: state === 'paused',
    interrupted: listInterruptedMembers(run),
    ...(isDowngrade(plan) && { isDowngrade: true }),
    ...(needs && { needs }),
  };
}
