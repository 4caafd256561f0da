/**
 * What a person can type where this version of Lockstep has no strategy of its own, with the numbers of this cluster. Whether it applies
 * is decided by the caller.
 */
import { namesOf } from '../../diagnosis/text.ts';
import type { ByHand, Refresh } from '../../message-params/by-hand.ts';
import { groupBy, highestBuild, homeTrack, isAstray, type Build } from './builds.ts';
import { latentRows, liveStatements, requireWriter } from './live-rows.ts';
import { inPhase, type PlannerView, type ReachedMember } from './view.ts';

export function isDevmode(members: readonly ReachedMember[]): boolean {
  return members.some(({ facts }) => facts.snap?.devmode === true);
}

/** Bring every member that is lower to the highest build: always allowed by LXD, and it needs no SQL. */
export function rollForwardByHand(view: PlannerView): ByHand | null {
  const highest = highestBuild(view);
  if (highest === null) return null;
  const home = homeTrack(view);
  const astray = view.reached.filter((member) => isAstray(view, member, home));
  // Only what is ahead on another track goes back: taking the others there would convert the database for good.
  if (astray.length > 0) return { of: 'roll-back', ...refreshed(astray, highest) };
  const lower = view.reached.filter(({ installed }) => (installed?.extensions ?? 0) < highest.extensions);
  return lower.length === 0 ? null : { of: 'roll-forward', ...refreshed(lower, highest) };
}

function refreshed(members: readonly ReachedMember[], { version, revisions }: Build) {
  const refreshes = groupBy(members, ({ architecture }) => architecture ?? '').map(
    ([architecture, group]): Refresh => ({
      members: namesOf(group),
      revision: revisions.get(architecture) ?? null,
      architecture: architecture === '' ? null : architecture,
      isDevmode: isDevmode(group),
    }),
  );
  return { members: namesOf(members), version, refreshes };
}

/** The statements of `sql-live`, through the same member. Throws where nobody serves who reads the live database. */
export function sqlByHand(view: PlannerView): ByHand {
  const { member } = requireWriter(view);
  return { of: 'sql', member, isFirst: latentRows(view).length > 0, statements: liveStatements(view, 0) };
}

/** Where somebody serves, a dead member is removed by LXD itself. */
export function removeDeadByHand(view: PlannerView): ByHand | null {
  const serving = inPhase(view, 'serving')[0];
  const unreached = view.members.filter(({ facts }) => facts === null);
  const [only] = unreached;
  if (serving === undefined || only === undefined || unreached.length > 1) return null;
  return { of: 'remove-dead', dead: only.member, serving: serving.member };
}

export function startByHand(view: PlannerView): ByHand | null {
  const stopped = inPhase(view, 'stopped');
  if (stopped.length === 0) return null;
  const isReset = stopped.some(({ facts }) => facts.unit?.activeState === 'failed');
  return { of: 'start', members: namesOf(stopped), isReset };
}
