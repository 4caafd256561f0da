/**
 * Plan effects that several strategies share: the impact on instances, common warnings, and the row changes and
 * rollback of a patch file. These are structured values, which `effect-messages.ts` formats.
 */
import type { Finding } from '../../domain/finding/finding.ts';
import type {
  InstanceImpactParams,
  PlanWarningParams,
  IrreversibleParams,
  RollbackParams,
} from '../../domain/plan/plan-params.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import type { PlanEffects } from '../../domain/plan/effects.ts';
import { isDevmode } from './manual-commands.ts';
import { buildHealingWarnings } from './healing.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import { memberNames } from '../../domain/common/ids.ts';

export function listRunningInstanceCounts(
  context: PlannerContext,
): Extract<InstanceImpactParams, { readonly code: 'kept' }>['running'] {
  return context.reached.map(({ member, instances }) => ({ member, count: instances }));
}

export function buildUntouchedInstances(context: PlannerContext): InstanceImpactParams {
  return { code: 'untouched', running: listRunningInstanceCounts(context), dead: null };
}

interface WarningOptions {
  /** LXD is stopped while its database is backed up. */
  readonly isStopped?: boolean;
  /** The members stay on their installed LXD. */
  readonly keepsVersion?: boolean;
  /** Members on which the plan sets a refresh hold and leaves it in place. */
  readonly heldFromNow?: readonly ReachedMember[];
}

export function buildCommonWarnings(
  context: PlannerContext,
  { isStopped = false, keepsVersion = false, heldFromNow = [] }: WarningOptions = {},
): readonly PlanWarningParams[] {
  const unheld = context.reached.filter((member) => member.facts.snap?.held === false && !heldFromNow.includes(member));
  const members = memberNames(unheld);
  const downgrade = keepsVersion ? findUnheldDowngrade(context.input.diagnosis.findings) : null;
  const holdWarning: PlanWarningParams =
    downgrade === null ? { code: 'unheld', members } : { code: 'downgrade-unheld', members, at: downgrade.at };
  return [
    { code: 'starts' },
    ...(unheld.length === 0 ? [] : [holdWarning]),
    { code: 'lower-refreshes' },
    ...buildHealingWarnings(context),
    ...(isStopped ? [] : [{ code: 'evidence-only' } as const]),
  ];
}

function findUnheldDowngrade(findings: readonly Finding[]): { readonly at: number | null } | null {
  const [says] = findings.flatMap((one) =>
    one.kind === 'auto-refresh-not-held' && one.says.of === 'downgraded' ? one.says : [],
  );
  return says ?? null;
}

export function buildPatchEffects(context: PlannerContext): Pick<PlanEffects, 'irreversible' | 'rollback'> {
  return { irreversible: listIrreversiblePatchChanges(context), rollback: buildPatchRollback(context) };
}

function listIrreversiblePatchChanges({ binary, stale }: PlannerContext): readonly IrreversibleParams[] {
  if (binary === null) throw new Error('patch was planned without a common binary');
  const { version, extensions } = binary;
  return [
    {
      code: 'rows',
      rows: stale.map(({ name }) => name),
      from: [...new Set(stale.map(({ apiExtensions }) => apiExtensions))],
      to: extensions,
    },
    { code: 'data', to: { version: parseReleaseVersion(version) ?? version, extensions } },
  ];
}

function buildPatchRollback(context: PlannerContext): RollbackParams {
  return { code: 'forward', revision: findRetainedRevision(context), isDevmode: isDevmode(context.reached) };
}

/**
 * Returns a snap revision with more API extensions than the installed binary that every member still retains, or null
 * if there is no common one.
 */
function findRetainedRevision(context: PlannerContext): string | null {
  const target = context.binary?.extensions ?? 0;
  const retained = context.reached.map(
    ({ facts }) => facts.binaries.find(({ extensions }) => (extensions ?? 0) > target)?.revision ?? null,
  );
  const first = retained[0] ?? null;
  return first !== null && retained.every((revision) => revision === first) ? first : null;
}
