/**
 * The order of an upgrade: everything is prepared everywhere first; then one member changes alone, which shows on it that instances keep
 * running while the others serve; then all others at once, so that nobody serves for no longer than one change takes.
 */
import { backUp, runOf, type StageDraft } from '../shared/drafts.ts';
import { withHealing } from '../shared/healing.ts';
import { heldByChange, type Move } from '../shared/move.ts';
import { rowStages } from '../shared/move-stages.ts';
import { approvedOrFirst, inPhase, type PlannerView, type ReachedMember } from '../shared/view.ts';
import { requireStaged, requireStagedMove } from './target.ts';

/** Waits in s. Somebody's `lxc list` is over in a moment, their shell in an instance is not. */
const SESSION_S = 60;
const END_CHANGE_S = 420;
/** snapd stops LXD, for which an old daemon may need 320 s, copies and writes profiles; all of it on a busy host. */
const INSTALL_S = 900;
/** So long the first one has to go on answering. */
const CHECK_S = 60;
/** The last one raises the schema and applies data patches before it serves. */
const READY_S = 600;
const TIDY_S = 300;

export function stages(view: PlannerView): readonly StageDraft[] {
  const move = requireStagedMove(view);
  const run = runOf(view);
  const moving = move.moving.map(({ member }) => member);
  const first = firstAlone(view, move);
  const lower = moving.some(({ installed }) => (installed?.extensions ?? 0) > move.target.extensions);
  const { channel } = view.input;
  return withHealing(view, [
    backUp(view, run, false),
    {
      members: heldByChange(move.moving),
      callFor: (member) => ({ kind: 'end-change', revision: requireStaged(member).revision, waitS: END_CHANGE_S }),
    },
    {
      members: view.reached,
      callFor: (member) => {
        const { revision, sha256 } = requireStaged(member);
        return { kind: 'check-staged', revision, sha256, waitS: SESSION_S };
      },
    },
    {
      members: view.reached.filter(({ facts }) => lower && facts.snap?.held === false),
      callFor: () => ({ kind: 'hold-refreshes' }),
    },
    {
      members: view.reached,
      callFor: (member) => ({
        kind: 'prepare-upgrade',
        revision: requireStaged(member).revision,
        ...(typeof channel === 'string' ? { channel } : {}),
      }),
    },
    install(first, move),
    {
      members: first,
      callFor: (member) => ({ kind: 'check-upgraded', revision: requireStaged(member).revision, waitS: CHECK_S }),
    },
    install(
      moving.filter((member) => !first.includes(member)),
      move,
    ),
    ...rowStages(view, move, run, READY_S),
    {
      members: view.reached,
      callFor: (member) => ({ kind: 'tidy-upgrade', revision: requireStaged(member).revision, waitS: TIDY_S }),
      after: 'verify',
    },
  ]);
}

function install(members: readonly ReachedMember[], { rowsNeed }: Move): StageDraft {
  return {
    members,
    callFor: (member) => ({
      kind: 'install-staged',
      revision: requireStaged(member).revision,
      waitS: INSTALL_S,
      ...(rowsNeed === 'patch' ? { settles: true } : {}),
    }),
  };
}

/**
 * Not the one that leads the database, where that is known: it would hand over first. Nobody where one is there already, where a member
 * alone makes the cluster, and where LXD is to fail until its rows are corrected.
 */
function firstAlone(view: PlannerView, { moving, rowsNeed }: Move): readonly ReachedMember[] {
  const serving = inPhase(view, 'serving');
  if (rowsNeed === 'patch' || moving.length < 2 || moving.length < view.reached.length) return [];
  const leaders = view.reached.flatMap(
    ({ facts }) => facts.clusterList?.flatMap(({ name, isLeader }) => (isLeader === true ? [name] : [])) ?? [],
  );
  const others = serving.filter(({ member }) => !leaders.includes(member));
  // Who leads may change while the plan waits for its approval; that is no reason to ask for another one.
  const able = view.input.approved === undefined && others.length > 0 ? others : serving;
  const first = approvedOrFirst(view, 'install-staged', able);
  return first === null ? [] : [first];
}
