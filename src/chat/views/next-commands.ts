/** Chooses the commands to suggest after `status` and `explain`, based on the first step of the remediation list. */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import { formatNextCommand } from '../../domain/remediation/next-command.ts';
import type { ActiveRun } from '../../domain/plan/actions.ts';
import type { Triage } from '../../domain/remediation/triage.ts';

type Advice = Pick<Triage, 'findings' | 'remediation'>;

/** Suggests `members` and `timeline` for a healthy cluster, and otherwise `explain` next to the command for the first step. */
export function commandsAfterStatus(cluster: string, advice: Advice, run: ActiveRun | null = null): readonly string[] {
  if (run?.waitsFor?.kind === 'approval' && (run.waitsFor.isDeferred !== true || isAllClear(advice)))
    return [`runs ${run.id}`, `explain ${cluster}`];
  if (isAllClear(advice)) return [`members ${cluster}`, `timeline ${cluster}`];
  const next = findStepCommand(cluster, advice);
  const explain = `explain ${cluster}`;
  if (next !== null) return [next, explain];
  return advice.remediation[0]?.isOptional === false ? [explain, `status ${cluster}`] : [explain];
}

export function commandsAfterExplanation(
  cluster: string,
  advice: Advice,
  run: ActiveRun | null = null,
): readonly string[] {
  if (run?.isPaused === true) return [findStepCommand(cluster, advice) ?? `runs ${run.id}`];
  return [isAllClear(advice) ? `timeline ${cluster}` : (findStepCommand(cluster, advice) ?? `status ${cluster}`)];
}

function isAllClear({ findings: [worst] }: Advice): boolean {
  return worst === undefined || isHealthyKind(worst.kind);
}

/** Returns the command that performs the first step or, if that takes a person, shows its cause. */
function findStepCommand(cluster: string, { remediation: [first] }: Advice): string | null {
  if (first === undefined || first.isOptional) return null;
  const { lockstep } = first;
  if (lockstep.role === 'open-run') return `runs ${lockstep.run.id}`;
  if (first.action === 'fix-access' || first.action === 'reach-host') return 'doctor';
  if (first.action === 'fix-startup-failure' && first.members[0] !== undefined)
    return `logs ${cluster} ${first.members[0]}`;
  return lockstep.role === 'performs' ? formatNextCommand(lockstep.command) : null;
}
