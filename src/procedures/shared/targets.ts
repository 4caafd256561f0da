/**
 * Verification targets: the expected API extension count and schema of each member, and the expected database schema.
 */
import type { Baseline, MemberTarget } from '../../domain/plan/baseline.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import type { VerificationInput } from '../../domain/verification/types.ts';
import { verifyFinalState } from '../../domain/verification/index.ts';

export type PlannedTargets = Pick<Baseline, 'targets' | 'databaseSchema'>;

/** Builds verification targets for a plan that leaves the database schema unchanged. */
export function withCurrentSchema(context: PlannerContext, targets: readonly MemberTarget[]): PlannedTargets {
  return { targets, databaseSchema: context.rows?.databaseSchema ?? 0 };
}

/** Builds verification targets in which every member matches the LXD binary that all members have installed. */
export function buildCommonBinaryTargets(context: PlannerContext): PlannedTargets {
  return withCurrentSchema(context, listMemberTargets(context));
}

function listMemberTargets(context: PlannerContext): readonly MemberTarget[] {
  return context.reached.flatMap(({ member, row }) =>
    row === null || context.binary === null
      ? []
      : [{ member, rowId: row.id, extensions: context.binary.extensions, schema: context.binary.schema }],
  );
}

/** Builds verification targets in which each of these members keeps the LXD binary that it has installed. */
export function buildInstalledTargets(context: PlannerContext, members: readonly ReachedMember[]): PlannedTargets {
  const targets = members.flatMap(({ member, row, installed }) =>
    row === null || installed === null
      ? []
      : [{ member, rowId: row.id, extensions: installed.extensions, schema: installed.schema ?? row.schema }],
  );
  return withCurrentSchema(context, targets);
}

/** The rules that `recover` and `upgrade` have in common. They leave no daemon running, and verify the whole cluster. */
export const STRATEGY_DEFAULTS = {
  details: () => null,
  startedMembers: ({ reached }: PlannerContext) => reached,
  verify: (input: VerificationInput) => verifyFinalState(input).unmet,
};
