/** What a person has to know of a patch file: which rows it changes, and the way back. */
import type { PlanEffects } from '../../plan/effects.ts';
import { releaseOf } from '../../observation/release.ts';
import type { LastingSays, RollbackSays } from '../../message-params/plan.ts';
import { isDevmode } from './by-hand.ts';
import type { PlannerView } from './view.ts';

export function patchEffects(view: PlannerView): Pick<PlanEffects, 'irreversible' | 'rollback'> {
  return { irreversible: irreversibleOf(view), rollback: rollbackOf(view) };
}

function irreversibleOf({ binary, stale }: PlannerView): readonly LastingSays[] {
  if (binary === null) throw new Error('a patch was planned without a common binary');
  const { version, extensions } = binary;
  return [
    {
      code: 'rows',
      rows: stale.map(({ name }) => name),
      from: [...new Set(stale.map(({ apiExtensions }) => apiExtensions))],
      to: extensions,
    },
    { code: 'data', to: { version: releaseOf(version) ?? version, extensions } },
  ];
}

function rollbackOf(view: PlannerView): RollbackSays {
  return { code: 'forward', revision: keptRevision(view), isDevmode: isDevmode(view.reached) };
}

/** A revision with more extensions that every member still keeps; null where they differ. */
function keptRevision(view: PlannerView): string | null {
  const target = view.binary?.extensions ?? 0;
  const kept = view.reached.map(
    ({ facts }) => facts.binaries.find(({ extensions }) => (extensions ?? 0) > target)?.revision ?? null,
  );
  const first = kept[0] ?? null;
  return first !== null && kept.every((revision) => revision === first) ? first : null;
}
