/** Bringing members to one build: all of them side by side, then what the rows need. */
import type { RunId } from '../../common/ids.ts';
import {
  awaitConsumed,
  backUp,
  liveSql,
  READY_AFTER_START_S,
  READY_S,
  removePatch,
  runOf,
  SQL_LIFE_S,
  writePatch,
  type StageDraft,
} from './drafts.ts';
import { healingInFile, withHealing } from './healing.ts';
import { heldByChange, movedRows, stayingWriter, type Move } from './move.ts';
import type { PlannerView, ReachedMember } from './view.ts';
import type { StepCall } from '../../plan/step.ts';

/** Waits in s. A command like `lxc list` is over in a moment; somebody's shell in an instance is not. */
const ASK_SNAPD_S = 60;
/** snapd puts the revision of before back, for which it stops LXD: up to 320 s for a daemon that does not end by itself. */
const END_CHANGE_S = 420;
/** The unit's own stop may take 320 s, and snapd may have to download first. */
const REFRESH_S = 900;
const PATCH_LIFE_S = 300;

export function moveStages(view: PlannerView, move: Move, { hold = false } = {}): readonly StageDraft[] {
  const run = runOf(view);
  const unheld = view.reached.filter(({ facts }) => hold && facts.snap?.held === false);
  const moving = move.moving.map(({ member }) => member);
  return withHealing(view, [
    backUp(view, run, false),
    {
      members: heldByChange(move.moving),
      callFor: (member) => ({ kind: 'end-change', revision: revisionFor(move, member), waitS: END_CHANGE_S }),
    },
    {
      members: moving,
      callFor: (member) => ({ kind: 'ask-snapd', revision: revisionFor(move, member), waitS: ASK_SNAPD_S }),
    },
    { members: unheld, callFor: () => ({ kind: 'hold-refreshes' }) },
    {
      members: moving,
      callFor: (member) => ({ kind: 'refresh', revision: revisionFor(move, member), waitS: REFRESH_S }),
    },
    ...rowStages(view, move, run),
  ]);
}

/** What the rows need once all have the build, until every member is ready. A timed wait begins right after the patch is written. */
export function rowStages(
  view: PlannerView,
  move: Move,
  run: RunId,
  wait: Extract<StepCall, { readonly kind: 'await-ready' }> = {
    kind: 'await-ready',
    waitS: move.rowsNeed === 'patch' ? READY_S : READY_AFTER_START_S,
  },
): readonly StageDraft[] {
  const ready: StageDraft = { members: view.reached, callFor: () => wait };
  const writer = stayingWriter(view, move.moving);
  if (move.rowsNeed === 'sql' && writer !== null) {
    return [liveSql(writer, run, [movedRows(move, SQL_LIFE_S)]), ready];
  }
  if (move.rowsNeed !== 'patch') return [ready];
  // Every member crash-loops at this point, so each gets the patch.
  return [
    {
      members: view.reached,
      callFor: (member) => ({ kind: 'check-refreshed', revision: revisionFor(move, member) }),
    },
    writePatch(view.reached, run, {
      ...movedRows(move, PATCH_LIFE_S),
      ...healingInFile(view),
    }),
    awaitConsumed(wait.timed === true ? [] : view.reached),
    ready,
    removePatch(view, run),
  ];
}

function revisionFor({ target }: Move, { member, architecture }: ReachedMember): string {
  const revision = target.revisions.get(architecture ?? '');
  if (revision === undefined) throw new Error(`no revision for the architecture of ${member}`);
  return revision;
}
