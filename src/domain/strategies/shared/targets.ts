/** What the end of a run is held against: a count and a schema for each member, and the schema of the database. */
import type { Baseline, MemberTarget } from '../../plan/baseline.ts';
import type { PlannerView } from './view.ts';

export type PlannedTargets = Pick<Baseline, 'targets' | 'databaseSchema'>;

/** The database keeps its schema. */
export function atSchema(view: PlannerView, targets: readonly MemberTarget[]): PlannedTargets {
  return { targets, databaseSchema: view.rows?.databaseSchema ?? 0 };
}

/** Everybody has what the one binary has. */
export function equalTargets(view: PlannerView): PlannedTargets {
  return atSchema(view, commonTargets(view));
}

function commonTargets(view: PlannerView): readonly MemberTarget[] {
  return view.reached.flatMap(({ member, row }) =>
    row === null || view.binary === null
      ? []
      : [{ member, rowId: row.id, extensions: view.binary.extensions, schema: view.binary.schema }],
  );
}
