/**
 * The one table of what to do about each kind of finding. It is total, so a new kind does not compile until it has a
 * step, and with its action the needs in `step-needs.ts`. No rule looks at the order, which `remediation-list.ts` decides.
 */
import type { FindingKind, FindingData } from '../../domain/finding/finding-kinds.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { listTruncated } from '../../text/grammar.ts';
import { type StepDraft, type StepRules, draftManual } from './step-drafts.ts';
import { ACCESS_STEPS } from './steps/access.ts';
import { DAEMON_STEPS } from './steps/daemon.ts';
import { DATABASE_STEPS, withoutUnsafeStart } from './steps/database.ts';
import { HOST_STEPS } from './steps/host.ts';
import { INSTANCE_STEPS } from './steps/instances.ts';
import { MEMBERSHIP_STEPS } from './steps/membership.ts';
import { PACKAGING_STEPS } from './steps/packaging.ts';
import { SCHEMA_STEPS } from './steps/schema.ts';
import { STORAGE_STEPS } from './steps/storage.ts';
import { VERSION_STEPS } from './steps/versions.ts';

const STEP_RULES: StepRules<FindingKind> = {
  'in-step': ({ members, says }) =>
    says.stopped === undefined
      ? []
      : draftManual('investigate', members, 'Find out whether these instances were stopped on purpose'),
  ...ACCESS_STEPS,
  ...HOST_STEPS,
  ...STORAGE_STEPS,
  ...PACKAGING_STEPS,
  ...DAEMON_STEPS,
  ...MEMBERSHIP_STEPS,
  ...INSTANCE_STEPS,
  ...DATABASE_STEPS,
  ...VERSION_STEPS,
  ...SCHEMA_STEPS,
};

export function draftFindingSteps<K extends FindingKind>(
  context: PlannerContext,
  finding: FindingData<K>,
): readonly StepDraft[] {
  const subject = { ...finding, names: listTruncated(finding.members), product: context.pkg.product };
  return [STEP_RULES[finding.kind](subject, context)].flat().map((draft) => withoutUnsafeStart(context, draft));
}
