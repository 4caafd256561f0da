/** The impact of a patch file: which rows it changes, and how to roll it back. */
import type { PlanEffects } from '../../plan/effects.ts';
import { parseReleaseVersion } from '../../observation/release.ts';
import type { IrreversibleParams, RollbackParams } from '../../message-params/plan.ts';
import { isDevmode } from './by-hand.ts';
import type { PlannerContext } from './view.ts';

export function buildPatchEffects(context: PlannerContext): Pick<PlanEffects, 'irreversible' | 'rollback'> {
  return { irreversible: listIrreversiblePatchChanges(context), rollback: buildPatchRollback(context) };
}

function listIrreversiblePatchChanges({ binary, stale }: PlannerContext): readonly IrreversibleParams[] {
  if (binary === null) throw new Error('a patch was planned without a common binary');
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
 * Returns a newer revision (one with more API extensions) that every member still retains, or null if there is no
 * common one.
 */
function findRetainedRevision(context: PlannerContext): string | null {
  const target = context.binary?.extensions ?? 0;
  const retained = context.reached.map(
    ({ facts }) => facts.binaries.find(({ extensions }) => (extensions ?? 0) > target)?.revision ?? null,
  );
  const first = retained[0] ?? null;
  return first !== null && retained.every((revision) => revision === first) ? first : null;
}
