/**
 * Bringing members to one build: who is refreshed to which revision, and what the rows need afterwards. A refreshed daemon writes its
 * own row when it starts; before the upstream fix it can do so only when no other row is above it (lxd-facts §0, 10; §1).
 */
import type { NodeRow } from '../../observation/observation.ts';
import type { PatchParams } from '../../plan/step.ts';
import type { TargetSays } from '../../message-params/refusals/index.ts';
import { atSchema, type PlannedTargets } from './targets.ts';
import { ascending } from './patch.ts';
import { highestTarget, requestedTarget, type TargetBuild } from './target-build.ts';
import { approvedOrFirst, inPhase, type PlannerView, type ReachedMember } from './view.ts';

export interface Moving {
  readonly member: ReachedMember;
  readonly revision: string;
}

/**
 * `none`: starting is enough. `sql`: through a member that has that build and serves on. `patch`: everybody restarts, nobody can
 * pass the check. `stuck`: rows would have to be corrected and nobody could do it.
 */
type RowsNeed = 'none' | 'sql' | 'patch' | 'stuck';

export interface Move {
  readonly target: TargetBuild;
  readonly moving: readonly Moving[];
  /** Members for whose architecture no revision is known. */
  readonly lost: readonly ReachedMember[];
  readonly rowsNeed: RowsNeed;
  /** Rows above the target. */
  readonly above: readonly NodeRow[];
}

export type MoveAnswer =
  | { readonly kind: 'move'; readonly move: Move }
  | { readonly kind: 'unknown'; readonly reason: TargetSays };

/** To what was asked for, else to the highest build that a member has. */
export function moveOf(view: PlannerView): MoveAnswer {
  const to = view.input.to ?? null;
  const answer = to === null ? highestTarget(view) : requestedTarget(view, to);
  return answer.kind === 'unknown' ? answer : { kind: 'move', move: moveTo(view, answer.target) };
}

export function requireMove(view: PlannerView): Move {
  const answer = moveOf(view);
  if (answer.kind === 'unknown') throw new Error(`a move was planned without a target: ${answer.reason.of}`);
  return answer.move;
}

export function moveTo(view: PlannerView, target: TargetBuild): Move {
  const away = view.reached.filter((member) => !isOn(member, target));
  const moving = away.flatMap((member) => {
    const revision = target.revisions.get(member.architecture ?? '');
    return revision === undefined ? [] : [{ member, revision }];
  });
  const above = (view.rows?.rows ?? []).filter(
    (row) => (row.state === 'created' || row.state === 'evacuated') && row.apiExtensions > target.extensions,
  );
  return {
    target,
    moving,
    lost: away.filter((member) => !moving.some((one) => one.member === member)),
    rowsNeed: rowsNeedOf(view, target, moving, above),
    above,
  };
}

function isOn({ revision, architecture, installed }: ReachedMember, target: TargetBuild): boolean {
  return target.revisions.get(architecture ?? '') === revision && installed?.extensions === target.extensions;
}

/** The single row ahead is corrected by its own member's start: it writes its row before it compares. */
function rowsNeedOf(
  view: PlannerView,
  target: TargetBuild,
  moving: readonly Moving[],
  above: readonly NodeRow[],
): RowsNeed {
  if (above.length === 0 || target.hasFix === true) return 'none';
  if (above.length === 1 && moving.some(({ member }) => member.row?.id === above[0]?.id)) return 'none';
  if (stayingWriter(view, moving) !== null) return 'sql';
  const staying = inPhase(view, 'serving').filter((member) => !moving.some((one) => one.member === member));
  return staying.length === 0 ? 'patch' : 'stuck';
}

/**
 * Members to move whose change of the snap can't end: it waits for an LXD that waits for the others, and snapd takes no other change before.
 */
export function heldByChange(moving: readonly Moving[]): readonly ReachedMember[] {
  return moving
    .map(({ member }) => member)
    .filter(({ phase, facts }) => phase === 'waiting' && (facts.changes ?? []).some(({ status }) => HANGS.has(status)));
}

const HANGS: ReadonlySet<string> = new Set(['Doing', 'Abort']);

/** A member that keeps serving on the target and reads the live database. */
export function stayingWriter(view: PlannerView, moving: readonly Moving[]): ReachedMember | null {
  const able = inPhase(view, 'serving').filter(
    (member) => member.facts.nodes?.source === 'live' && !moving.some((one) => one.member === member),
  );
  return approvedOrFirst(view, 'run-sql', able);
}

export function movedRows({ target, above }: Move, lifetimeS: number): PatchParams {
  return {
    target: target.extensions,
    schema: target.schema,
    rowIds: ascending(above.map(({ id }) => id)),
    oldCounts: ascending(above.map(({ apiExtensions }) => apiExtensions)),
    lifetimeS,
  };
}

/** The build's schema is the database's as soon as a member with it has started. */
export function movedTargets(view: PlannerView, { target }: Move): PlannedTargets {
  const { targets, databaseSchema } = atSchema(
    view,
    view.reached.flatMap(({ member, row }) =>
      row === null ? [] : [{ member, rowId: row.id, extensions: target.extensions, schema: target.schema }],
    ),
  );
  return { targets, databaseSchema: Math.max(databaseSchema, target.schema) };
}
