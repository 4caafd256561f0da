/** Formats the effects of a plan in full, for an approver to read in the Details view. */
import { joinSentences } from '../../text/grammar.ts';
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import { DAY_MS } from '../../domain/time/units.ts';
import { formatShutdownWait } from './shutdown.ts';
import { formatPlanWarning } from './warnings.ts';
import { getMessages } from '../../procedures/index.ts';
import type { EffectsText } from '../../procedures/procedure.ts';

export interface PlanText extends EffectsText {
  /** Notes on locking and backup retention, which apply to every run. Empty for plans that were stored without them. */
  readonly around: readonly string[];
}

export function formatPlan(plan: Plan): PlanText {
  const effects = getMessages(readProcedure(plan)).formatEffects?.(plan) ?? formatDescribedEffects(plan);
  const warnings = plan.warnings.map((one) => (typeof one === 'string' ? one : formatPlanWarning(plan, one)));
  return {
    ...effects,
    outage: joinSentences(effects.outage, formatShutdownWait(plan)),
    warnings: [...effects.warnings, ...warnings],
    around: formatLockAndBackupNotes(plan),
  };
}

function formatDescribedEffects(plan: Plan): EffectsText {
  const procedure = readProcedure(plan);
  const {
    downtime,
    instances,
    rollback,
    warnings = [],
    details = [],
  } = getMessages(procedure).describe(plan, procedure);
  return { outage: downtime, instances, irreversible: [], rollback, warnings: [...warnings, ...details] };
}

function formatLockAndBackupNotes({ around = [] }: Plan): readonly string[] {
  if (!('keep' in around)) return around;
  return [
    'During the run, a lock file on each member keeps other Lockstep installations out. The lock is removed when the run ends. If the run pauses, the lock stays until it expires.',
    `After a successful run, this installation removes its backups of finished runs that are older than ${Math.round(around.olderThanMs / DAY_MS)} days, but always keeps the newest ${around.keep}.`,
  ];
}
