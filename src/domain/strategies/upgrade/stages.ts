/** The stages of an upgrade: everything is prepared everywhere first, then the members are installed batch by batch. */
import { backUp, runOf, type StageDraft } from '../shared/drafts.ts';
import { withHealing } from '../shared/healing.ts';
import { heldByChange, type Move } from '../shared/move.ts';
import { rowStages } from '../shared/move-stages.ts';
import type { PlannerView, ReachedMember } from '../shared/view.ts';
import { type Batch, batchesOf } from './order.ts';
import { losesHealing } from './preflight.ts';
import { requireStaged, requireStagedMove, toHold } from './target.ts';

/** Waits in s. Somebody's `lxc list` is over in a moment, their shell in an instance is not. */
const SESSION_S = 60;
const END_CHANGE_S = 420;
/** snapd stops LXD, for which an old daemon may need 320 s, copies and writes profiles; all of it on a busy host. */
const INSTALL_S = 900;
/** So long an installed member has to start answering steadily. */
const CHECK_S = 60;
/** The last one raises the schema and applies data patches before it serves. */
const READY_S = 600;
/** LXD retries an unavailable pool or network once a minute. */
const RESOURCES_S = 75;
const TIDY_S = 300;

export function stages(view: PlannerView): readonly StageDraft[] {
  const move = requireStagedMove(view);
  const run = runOf(view);
  const { channel } = view.input;
  const drafts = withHealing(view, [
    backUp(view, run, false),
    {
      members: heldByChange(move.moving),
      callFor: (member) => ({ kind: 'end-change', revision: requireStaged(member).revision, waitS: END_CHANGE_S }),
    },
    checkStaged(view.reached),
    {
      members: view.reached,
      callFor: (member) => ({
        kind: 'prepare-upgrade',
        member: member.member,
        revision: requireStaged(member).revision,
        ...(typeof channel === 'string' ? { channel } : {}),
      }),
    },
    { members: toHold(view), callFor: () => ({ kind: 'hold-refreshes' }) },
    ...installStages(batchesOf(view, move), move),
    ...rowStages(view, move, run, { kind: 'await-ready', waitS: READY_S, timed: true }),
    { members: view.reached, callFor: ({ member }) => ({ kind: 'check-resources', member, waitS: RESOURCES_S }) },
    {
      members: view.reached,
      callFor: (member) => ({ kind: 'tidy-upgrade', revision: requireStaged(member).revision, waitS: TIDY_S }),
      after: 'verify',
    },
  ]);
  const isRestoring = ({ members: [first], callFor }: StageDraft): boolean =>
    first !== undefined && callFor(first).kind === 'healing-back';
  return losesHealing(view) ? drafts.filter((draft) => !isRestoring(draft)) : drafts;
}

/** After the first batch, sessions are checked again on all others: one that is opened meanwhile would stop the upgrade further on. */
function installStages(batches: readonly Batch[], move: Move): readonly StageDraft[] {
  return batches.flatMap((members, at) => {
    const rest = batches.slice(at + 1).flat();
    return [
      install(members, move),
      {
        members: rest.length === 0 ? [] : members,
        callFor: (member) => ({ kind: 'check-upgraded', revision: requireStaged(member).revision, waitS: CHECK_S }),
      },
      checkStaged(at === 0 && rest.length > 1 ? rest : []),
    ];
  });
}

function checkStaged(members: readonly ReachedMember[]): StageDraft {
  return {
    members,
    callFor: (member) => {
      const { revision, sha256 } = requireStaged(member);
      return { kind: 'check-staged', revision, sha256, waitS: SESSION_S };
    },
  };
}

function install(members: Batch, { rowsNeed }: Move): StageDraft {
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
